/** Passes a secret through a whole cluster, and checks that it appears only in the tasks that use it. */
import { type Dirent, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const value = "unmistakable-7fa1c3";
const scratch = scratchDir("secrets");
const dir = `${scratch.path}/var`;

let up: Program;
let url: Record<"master" | "agent" | "marathon", string>;
let flags: string[];
let cliOutput = "";

beforeAll(async () => {
  const ports = await freePorts(3);
  const [master, agent, marathon] = ports.map((port) => `http://127.0.0.1:${port}`);
  url = { master: master!, agent: agent!, marathon: marathon! };
  flags = ["--dir", dir, "--master-port", `${ports[0]}`, "--agent-port", `${ports[1]}`, "--marathon-port", `${ports[2]}`];
  await begin();
});

afterAll(async () => {
  await up.stop();
  await runProgram("mesolite", ["down", "--dir", dir]);
  scratch.remove();
});

async function begin(): Promise<void> {
  up = start("mesolite", ["up", ...flags, "--", `--record=${dir}/recording`, "--marathon.logging_level=debug"]);
  await up.waitForOutput("Ctrl-C ends it");
}

async function mesolite(...args: readonly string[]): Promise<string> {
  const { status, output } = await runProgram("mesolite", [...args, "--marathon", url.marathon, "--master", url.master]);
  cliOutput += output;
  return `${status} ${output}`;
}

/** The tasks print `same` if the variable and the file have the same value, and then keep running. */
const isSame = 'test "$DB" = "$(cat keys/db)"';
const cmd = `${isSame} && echo same; sleep 1000`;
const secrets = { db: { source: "shop/db" } };
const env = { DB: { secret: "db" } };
const size = { cpus: 0.1, mem: 32 };
const volumes = [{ containerPath: "keys/db", secret: "db" }];
const healthChecks = [{ protocol: "COMMAND", command: { value: isSame }, intervalSeconds: 1, delaySeconds: 0 }];
const web = { id: "/web", cmd, ...size, env, secrets, container: { type: "MESOS", volumes }, healthChecks };
const podContainer = { name: "c", exec: { command: { shell: cmd } }, resources: size, environment: env };
const pod = {
  id: "/pod",
  secrets,
  containers: [{ ...podContainer, volumeMounts: [{ name: "key", mountPath: "keys/db" }] }],
  volumes: [{ name: "key", secret: "db" }],
};
const job = { id: "job", run: { cmd, ...size, env, secrets, volumes } };

/** A recursive `readdirSync` would follow the links to each latest run in Node.js 26. */
function entriesBelow(directory: string): Dirent[] {
  const entries = readdirSync(directory, { withFileTypes: true });
  return entries.flatMap((entry) => (entry.isDirectory() ? [entry, ...entriesBelow(join(directory, entry.name))] : [entry]));
}

function filesWithValue(): string[] {
  const files = entriesBelow(dir).filter((entry) => entry.isFile());
  const paths = files.map((file) => join(file.parentPath, file.name));
  const forms = [value, Buffer.from(value).toString("base64").slice(0, 20)];
  return paths.filter((path) => existsSync(path) && forms.some((form) => readFileSync(path).includes(form)));
}

function processesWith(file: "cmdline" | "environ"): string[] {
  return readdirSync("/proc").filter((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    try {
      return readFileSync(`/proc/${pid}/${file}`).includes(value);
    } catch {
      return false; // The process has exited.
    }
  });
}

const isHealthy = async (): Promise<boolean> =>
  (await json<{ app: { tasksHealthy: number } }>(`${url.marathon}/v2/apps/web`)).app.tasksHealthy === 1;

test("apps, pods and jobs wait for a secret and then run with it", async () => {
  for (const [path, body] of Object.entries({ "/v2/apps": web, "/v2/pods": pod, "/v1/jobs": job }))
    await json(`${url.marathon}${path}`, { method: "POST", body });
  await json(`${url.marathon}/v1/jobs/job/runs`, { method: "POST", body: {} });
  expect(await mesolite("explain", "web")).toContain("mesolite secret set shop/db");
  writeFileSync(`${scratch.path}/value`, `${value}\n`);
  expect(await mesolite("secret", "set", "shop/db", `${scratch.path}/value`)).toBe("0 Secret shop/db created\n");
  for (const name of ["web", "pod", "job"]) {
    await eventually(`${name} has its secret`, async () => (await mesolite("logs", name)).includes("same"));
  }
  await eventually("the health check has the secret too", isHealthy);
  expect(await mesolite("secret", "list")).toMatch(/shop\/db .* \/web, \/pod, job/);
});

test("a custom executor gets the secret in its environment", async () => {
  const executor = `${scratch.path}/executor`;
  writeFileSync(executor, '#!/bin/sh\ntest -n "$DB" && echo given\n');
  await json(`${url.marathon}/v2/apps`, { method: "POST", body: { id: "/own", cmd: "x", ...size, env, secrets, executor } });
  const outputs = () => entriesBelow(dir).filter((entry) => entry.isFile() && entry.name === "stdout");
  await eventually("the executor got the secret", () =>
    outputs().some((file) => readFileSync(join(file.parentPath, file.name), "utf8") === "given\n"),
  );
  await json(`${url.marathon}/v2/apps/own`, { method: "DELETE" });
});

test("the value is not exposed anywhere else", async () => {
  const calls = {
    master: ["GET_STATE", "GET_TASKS", "GET_FLAGS"],
    agent: ["GET_STATE", "GET_CONTAINERS", "GET_EXECUTORS"],
  } as const;
  const responses: unknown[] = [cliOutput, up.output()];
  for (const [daemon, types] of Object.entries(calls)) {
    const where = url[daemon as keyof typeof calls];
    for (const type of types) responses.push(await json(`${where}/api/v1`, { method: "POST", body: { type } }));
    responses.push(await json(`${where}/state`), await json(`${where}/flags`));
  }
  responses.push(await json(`${url.agent}/containers`), await json(`${url.master}/tasks`));
  const paths = ["apps", "apps/web", "apps/web/explain", "pods/::status", "queue", "info", "events/recent", "groups", "secrets"];
  for (const path of paths) responses.push(await json(`${url.marathon}/v2/${path}`));
  const text = JSON.stringify(responses);
  expect(text).toContain("shop/db");
  expect(text).not.toContain(value);
  expect(text).not.toContain(Buffer.from(value).toString("base64").slice(0, 20));
  expect(processesWith("cmdline")).toEqual([]);
  expect(processesWith("environ").length).toBeGreaterThanOrEqual(3);
  const files = filesWithValue();
  expect(files).toHaveLength(3);
  expect(files.every((path) => path.includes("/run/secrets-"))).toBe(true);
  const links = entriesBelow(dir).filter((entry) => entry.name === "db");
  expect(links).toHaveLength(3);
  for (const { parentPath } of links) {
    expect((await fetch(`${url.agent}/files/browse?path=${parentPath}`)).status).toBe(200);
    expect((await fetch(`${url.agent}/files/read?path=${parentPath}/db&offset=0`)).ok).toBe(false);
  }
});

test("health checks still get the secret after a cluster restart, and it is deleted with the task", async () => {
  await up.stop();
  await begin();
  await eventually("the app is healthy again", isHealthy);
  for (const path of ["apps/web", "pods/pod"]) await fetch(`${url.marathon}/v2/${path}`, { method: "DELETE" });
  await fetch(`${url.marathon}/v1/jobs/job?stopCurrentJobRuns=true`, { method: "DELETE" });
  await eventually("no file contains the secret", () => filesWithValue().length === 0);
  expect(await mesolite("secret", "remove", "shop/db")).toMatch(/^0 Secret shop\/db removed\n.*secret restore shop\/db/);
  expect(await mesolite("secret", "history")).toMatch(/shop\/db .* deleted/);
  expect(await mesolite("secret", "restore", "shop/db")).toMatch(/^0 shop\/db has the value of /);
  expect(await mesolite("secret", "destroy", "shop/db")).toMatch(/^0 Destroyed /);
  await eventually("no process has the secret", () => processesWith("environ").length === 0);
});
