// Tests the command that runs in an app instance before it is killed, using `mesolite up`.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("before-kill");
const dir = `${scratch.path}/var`;
let up: Program;
let apps = "";
let env: Record<string, string> = {};
let ports: readonly string[] = [];

async function startUp(): Promise<void> {
  up = start("mesolite", ["up", "--dir", dir, ...ports]);
  await up.waitForOutput("Ctrl-C ends it");
}

beforeAll(async () => {
  const [master = 0, agent = 0, port = 0] = await freePorts(3);
  apps = `http://127.0.0.1:${port}/v2/apps`;
  env = { MESOLITE_MASTER: `127.0.0.1:${master}`, MESOLITE_MARATHON: `127.0.0.1:${port}` };
  ports = ["--master-port", `${master}`, "--agent-port", `${agent}`, "--marathon-port", `${port}`];
  await startUp();
});

afterAll(async () => {
  await up.stop();
  await runProgram("mesolite", ["down", "--dir", dir]);
  scratch.remove();
});

/** Returns the lines that the app and its command have written, in order. */
const noted = (id: string): string => (existsSync(`${scratch.path}/${id}`) ? readFileSync(`${scratch.path}/${id}`, "utf8") : "");

async function notes(id: string, wanted: RegExp): Promise<void> {
  await eventually(
    () => `${id} writes ${wanted}; so far: ${noted(id)}`,
    () => wanted.test(noted(id)),
  );
}

async function run(id: string, beforeKill: object): Promise<void> {
  const file = `${scratch.path}/${id}`;
  const cmd = `trap 'echo ended >> ${file}; exit 0' TERM; echo $PORT0 > ${file}; while :; do sleep 0.1; done`;
  const app = { id, cmd, cpus: 0.01, mem: 32, beforeKill };
  expect((await fetch(apps, { method: "POST", body: JSON.stringify(app) })).status).toBe(201);
  await notes(id, /^\d+\n/);
  await eventually(`${id} runs`, async () => {
    const { app: now } = await json<{ app: { tasksRunning: number; deployments: unknown[] } }>(`${apps}/${id}`);
    return now.tasksRunning === 1 && now.deployments.length === 0;
  });
}

async function scaleToNone(id: string): Promise<void> {
  const answer = await fetch(`${apps}/${id}`, { method: "PUT", body: JSON.stringify({ instances: 0 }) });
  expect(answer.status).toBe(200);
}

test("the command runs before the kill, gets the instance's environment and logs to the sandbox", async () => {
  await run("web", { cmd: `echo left $PORT0 >> ${scratch.path}/web; echo I take my leave; exit 3` });
  await scaleToNone("web");
  await notes("web", /^(\d+)\nleft \1\nended\n$/);
  const problem = "Its command before the kill failed: it failed with exit status 3; its output is in the sandbox";
  await eventually("explain reports the failure", async () =>
    (await runProgram("mesolite", ["explain", "/web"], { env })).output.includes(problem),
  );
  expect((await runProgram("mesolite", ["logs", "/web"], { env })).output).toMatch(/I take my leave/);
});

test("the command completes even if the whole cluster restarts while it runs", async () => {
  const [file, go] = [`${scratch.path}/slow`, `${scratch.path}/go`];
  const cmd = `echo leaving >> ${file}; while [ ! -e ${go} ]; do sleep 0.1; done; echo left >> ${file}`;
  await run("slow", { cmd, timeoutSeconds: 600 });
  await scaleToNone("slow");
  await notes("slow", /leaving\n$/);
  await up.stop();
  await startUp();
  await notes("slow", /leaving\nleaving\n$/);
  writeFileSync(go, "");
  await notes("slow", /leaving\nleft\nended\n$/);
});
