/** Tests the CLI and other clients, with and without credentials, against a cluster that requires authentication. */
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";
import { type Cluster, startCluster } from "../ui/cluster.ts";

const scratch = scratchDir("locked");
const [secrets, key, app] = [`${scratch.path}/secrets`, `${scratch.path}/key`, `${scratch.path}/app.json`];
let cluster: Cluster;
/** The environment of an authorized user, by authentication method. */
const logins: Record<"password" | "token", Record<string, string>> = {
  password: { MESOLITE_PRINCIPAL: "ann", MESOLITE_SECRET: "s3cret" },
  token: {},
};

beforeAll(async () => {
  writeFileSync(secrets, "ann s3cret\n", { mode: 0o600 });
  writeFileSync(key, randomBytes(32), { mode: 0o600 });
  logins.token["MESOLITE_TOKEN"] = (await runProgram("mesolite", ["token", "ann", "--key", key])).output.trim();
  writeFileSync(app, JSON.stringify({ id: "/web", cmd: "echo the shop is open; exec sleep 1000", cpus: 0.1, mem: 32 }));
  const realms = ["readonly", "readwrite", "frameworks"].map((realm) => `--authenticate_http_${realm}`);
  cluster = await startCluster([
    "--",
    `--credentials=${secrets}`,
    `--http_token_keys=${key}`,
    `--audit_log=${scratch.path}/audit`,
    ...realms,
  ]);
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  scratch.remove();
});

/** @param login the credentials; omit them for an unauthenticated request */
function run(program: string, args: readonly string[], login = {}): Promise<{ status: number | null; output: string }> {
  return runProgram(program, args, {
    env: { MESOLITE_MASTER: cluster.masterUrl, MESOLITE_MARATHON: cluster.marathonUrl, ...login },
  });
}

test.each(["password", "token"] as const)(
  "a client with a %s can launch and list tasks, read their logs and exec into them",
  async (loginKind) => {
    const login = logins[loginKind];
    expect((await run("mesolite", ["apply", app], login)).output).toContain("/web runs at");
    expect((await run("mesolite", ["ps"], login)).output).toMatch(/\/web .* running/);
    expect((await run("mesolite", ["logs", "/web"], login)).output).toContain("the shop is open");
    expect(await run("mesolite", ["exec", "/web", "--", "sh", "-c", "echo inside; exit 3"], login)).toEqual({
      status: 3,
      output: "inside\n",
    });
    const master = `--master=${new URL(cluster.masterUrl).host}`;
    const once = ["--name=once", "--command=true"];
    expect((await run("mesos-execute", [master, ...once], login)).status).toBe(0);
    const typed = loginKind === "token" ? [`--token=${login["MESOLITE_TOKEN"]}`] : ["--principal=ann", "--secret=s3cret"];
    expect((await run("mesos-execute", [master, ...once, ...typed])).status).toBe(0);
    expect((await run("mesos-ps", [master], login)).output).toContain("marathon");
  },
);

test("a token gives access to a task's terminal and files through the master, also from a browser", async () => {
  const token = logins.token["MESOLITE_TOKEN"] ?? "";
  const { tasks } = (await (await requestMaster("/tasks", `Bearer ${token}`)).json()) as {
    tasks: { id: string; state: string; framework_id: string; slave_id: string }[];
  };
  const web = tasks.find(({ state }) => state === "TASK_RUNNING");
  const stdoutPath = `/frameworks/${web?.framework_id}/executors/${web?.id}/runs/latest/stdout`;
  for (const login of [`Bearer ${token}`, `Basic ${btoa(`:${token}`)}`]) {
    const file = await requestMaster(
      `/agents/${web?.slave_id}/files/read?offset=0&path=${encodeURIComponent(stdoutPath)}`,
      login,
    );
    expect(await file.text()).toContain("the shop is open");
    const terminal = await requestMaster(`/terminals?framework_id=${web?.framework_id}&task_id=${web?.id}`, login, "POST");
    expect([terminal.status, terminal.headers.get("mesolite-terminal")]).toEqual([200, expect.any(String)]);
    await terminal.body?.cancel();
  }
});

function requestMaster(path: string, authorization: string, method = "GET"): Promise<Response> {
  return fetch(cluster.masterUrl + path, { method, headers: { Authorization: authorization } });
}

test("the audit log names the token's principal, and no file contains the token", () => {
  const token = logins.token["MESOLITE_TOKEN"] ?? "";
  expect(readFileSync(`${scratch.path}/audit`, "utf8")).toMatch(/"by":"ann","did":"POST \/terminals","status":200/);
  for (const directory of [scratch.path, cluster.dir]) {
    const found = spawnSync("grep", ["-rlF", token, directory], { encoding: "utf8" });
    expect(found.stdout).toBe("");
  }
});

const wrong = { MESOLITE_PRINCIPAL: "ann", MESOLITE_SECRET: "wrong" };

test.each([
  ["a client without credentials", {}, "requires valid credentials[^\n]* MESOLITE_PRINCIPAL and MESOLITE_SECRET"],
  ["a wrong password", wrong, "requires valid credentials[^\n]* MESOLITE_PRINCIPAL and MESOLITE_SECRET"],
  [
    "a wrong token",
    { MESOLITE_TOKEN: "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm4ifQ.x" },
    "rejected the token: The token is not signed",
  ],
])("%s gets a one-line error that says what is missing", async (_, login, expectedError) => {
  const master = `--master=${new URL(cluster.masterUrl).host}`;
  for (const [program, ...args] of [
    ["mesolite", "ps"],
    ["mesolite", "apply", app],
    ["mesos-execute", master, "--name=x", "--command=true"],
    ["mesos-ps", master],
  ] as const) {
    const { status, output } = await run(program, args, login);
    expect([program, status]).toEqual([program, 1]);
    expect(output).toMatch(new RegExp(`^[^\n]* ${expectedError}[^\n]*\n$`));
  }
});
