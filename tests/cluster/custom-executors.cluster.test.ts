// Tests custom executors as real processes that an agent starts and that survive its restart.
import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { task } from "@mesolite/sdk";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { eventually } from "../support/eventually.ts";
import { TestFramework } from "../support/framework.ts";
import { json } from "../support/http.ts";
import { repository, runProgram } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

let cluster: TestCluster;
let framework: TestFramework;

const scratch = scratchDir("executor-key");
const key = `${scratch.path}/key`;

beforeAll(async () => {
  writeFileSync(key, randomBytes(32), { mode: 0o600 });
  writeFileSync(`${scratch.path}/operators`, "ann s3cret", { mode: 0o600 });
  const flags = [
    "--executor_registration_timeout=10secs",
    "--executor_reregistration_timeout=15secs",
    "--http_executor_domain_sockets",
    "--authenticate_http_executors",
    `--jwt_secret_key=${key}`,
    "--authenticate_http_readwrite",
    `--http_credentials=${scratch.path}/operators`,
  ];
  cluster = await startCluster("custom-executors", flags);
  framework = await TestFramework.start(cluster.masterAddress, "custom-executors");
});

afterAll(async () => {
  await framework?.end();
  await cluster?.stop();
  scratch.remove();
});

/** An executor that uses the v1 API. Each task runs until the file named in its data exists. */
function sdkExecutor(): string {
  const path = `${cluster.directory}/executor.mjs`;
  writeFileSync(
    path,
    `import { existsSync } from "node:fs";
     import { setTimeout as sleep } from "node:timers/promises";
     import { runExecutor } from ${JSON.stringify(`${repository}/dist/sdk.js`)};
     runExecutor({
       async launch(task) { while (!existsSync(task.text)) await sleep(50, undefined, { signal: task.signal }); },
       message: (data, executor) => executor.send(data),
     });`,
  );
  return path;
}

const node = process.execPath;
const executors: [string, () => string][] = [
  ["the SDK's executor, over the agent's unix socket", () => `${node} ${sdkExecutor()}`],
  ["the SDK's executor, over HTTP", () => `env -u MESOS_DOMAIN_SOCKET ${node} ${sdkExecutor()}`],
  ["an old driver, over libprocess", () => `${node} ${repository}/tests/support/old-executor.mjs`],
];

describe.each(executors)("%s", (_name, command) => {
  const executor = () => ({ id: `e${executors.findIndex((one) => one[1] === command)}`, command: command() });

  test("runs several tasks in one process and survives an agent restart", async () => {
    const [first = "", second = "", third = ""] = ["a", "b", "c"].map((name) => `${cluster.directory}/${executor().id}.${name}`);
    const a = await framework.launch({ name: "a", executor: executor(), data: first });
    const b = await framework.launch({ name: "b", executor: executor(), data: second });
    await framework.reaches(a, "TASK_RUNNING");
    const running = await framework.reaches(b, "TASK_RUNNING");
    const containers = await json<{ executor_id: string }[]>(`http://${cluster.agentAddress}/containers`);
    expect(containers.filter((one) => one.executor_id === executor().id)).toHaveLength(1);

    cluster.killAgent();
    writeFileSync(first, "");
    await cluster.startAgent();
    await framework.reaches(a, "TASK_FINISHED");
    expect(framework.states(b)).toEqual(["TASK_RUNNING"]);

    const c = await framework.launch({ name: "c", executor: executor(), data: third });
    await framework.reaches(c, "TASK_RUNNING");
    await framework.kill(c);
    await framework.reaches(c, "TASK_KILLED");
    const agentId = running.agent_id ?? { value: "" };
    await framework.scheduler.message(agentId, { value: executor().id }, new TextEncoder().encode("hello"));
    await eventually("the executor responds", () => framework.messages.includes("hello"));
    writeFileSync(second, "");
    await framework.reaches(b, "TASK_FINISHED");
  });
});

/** An executor that launches a nested container, over HTTP or the agent's socket, and reports the agent's responses. */
function nestingExecutor(): string {
  const path = `${cluster.directory}/nesting.mjs`;
  writeFileSync(
    path,
    `import { request } from "node:http";
     import { runExecutor } from ${JSON.stringify(`${repository}/dist/sdk.js`)};
     const [host, port] = process.env.MESOS_AGENT_ENDPOINT.split(":");
     const token = "Bearer " + process.env.MESOS_EXECUTOR_AUTHENTICATION_TOKEN;
     const ways = { http: { host, port }, socket: { socketPath: process.env.MESOS_DOMAIN_SOCKET } };
     const ask = (way, call, Authorization = token) => new Promise((resolve, reject) => {
       const headers = { "Content-Type": "application/json", Accept: "application/json", Authorization };
       request({ ...ways[way], method: "POST", path: "/slave(1)/api/v1", headers }, (answer) => {
         let text = "";
         answer.on("data", (chunk) => (text += chunk)).on("end", () => resolve([answer.statusCode, text]));
       }).on("error", reject).end(JSON.stringify(call));
     });
     runExecutor({
       async launch(task, { info }) {
         const container_id = { value: "inner-" + task.text, parent: info.container_id };
         const launch_nested_container = { container_id, command: { value: "exit 7" } };
         return { data: JSON.stringify([
           await ask(task.text, { type: "LAUNCH_NESTED_CONTAINER", launch_nested_container }),
           await ask(task.text, { type: "WAIT_NESTED_CONTAINER", wait_nested_container: { container_id } }),
           await ask(task.text, { type: "GET_STATE" }),
           await ask(task.text, { type: "GET_HEALTH" }, "Bearer no.no.no"),
         ]) };
       },
     });`,
  );
  return `${node} ${path}`;
}

test.each(["http", "socket"])("an executor launches nested containers with its token, over %s", async (way) => {
  const id = await framework.launch({ name: way, executor: { id: "nesting", command: nestingExecutor() }, data: way });
  const { data } = await framework.reaches(id, "TASK_FINISHED");
  expect(JSON.parse(new TextDecoder().decode(data))).toEqual([
    [200, ""],
    [200, expect.stringContaining('"exit_status":1792')],
    [403, expect.stringContaining("An executor may only manage containers nested in its own")],
    [401, expect.stringMatching(/^The token is not a valid JSON Web Token: /)],
  ]);
});

const beginOfTokens = Buffer.from('{"alg":"HS256"').toString("base64url").slice(0, -1);

test("the token is disclosed only to the executor", async () => {
  const texts = await Promise.all(
    ["state", "flags", "containers"].map(async (path) => (await fetch(`http://${cluster.agentAddress}/${path}`)).text()),
  );
  expect([...texts, cluster.agent.output(), cluster.master.output()].join("")).not.toContain(beginOfTokens);
  const found = spawnSync("grep", ["-rl", beginOfTokens, cluster.directory], { encoding: "utf8" });
  const launchScripts = /^.*\/run\/.*\n/gm; // Only the agent's user can read these, like everything else in a task's environment.
  expect(found.stdout.replace(launchScripts, "")).toBe("");
});

describe("a faulty executor", () => {
  const bad: [string, string, RegExp][] = [
    ["is not there", "/no/such/program", /status 127/],
    ["ends before it has said anything", "exit 3", /status 3/],
    ["never says anything", "sleep 1000", /did not subscribe within 10 s/],
  ];

  test.each(bad)("%s: its task fails and reports the reason", async (_name, command, message) => {
    const id = await framework.launch({ name: "bad", executor: { id: "bad", command }, data: "" });
    const failed = await framework.reaches(id, "TASK_FAILED");
    expect(failed.message).toMatch(message);
    await eventually("the agent has removed the executor", async () => {
      const containers = await json<{ executor_id: string }[]>(`http://${cluster.agentAddress}/containers`);
      return !containers.some((one) => one.executor_id === "bad");
    });
  });
});

describe("a task group", () => {
  const resources = [
    { name: "cpus", type: "SCALAR", scalar: { value: 0.1 } },
    { name: "mem", type: "SCALAR", scalar: { value: 32 } },
    { name: "disk", type: "SCALAR", scalar: { value: 32 } },
  ] as const;

  test("survives an agent restart, and is killed entirely when one of its tasks fails", async () => {
    const executor = { type: "DEFAULT", executor_id: { value: "group" }, resources } as const;
    const go = `${cluster.directory}/go`;
    const commands = [`while [ ! -e ${go} ]; do sleep 0.1; done; exit 7`, "sleep 1000", "sleep 1000"];
    const tasks = commands.map((command) => task({ name: "member", command }));
    const [failing = "", ...others] = tasks.map((one) => one.task_id.value);
    await framework.launchGroup(executor, tasks);
    for (const { task_id } of tasks) await framework.reaches(task_id.value, "TASK_RUNNING");
    cluster.killAgent();
    await cluster.startAgent();
    writeFileSync(go, "");
    expect((await framework.reaches(failing, "TASK_FAILED")).message).toBe("Command exited with status 7");
    for (const id of others)
      expect((await framework.reaches(id, "TASK_KILLED")).message).toContain("of its group ended with TASK_FAILED");
  });

  test("shares a directory among its tasks and keeps each task's output", async () => {
    const executor = { type: "DEFAULT", executor_id: { value: "sharing" }, resources } as const;
    const sandbox_path = { type: "PARENT", path: "shared" } as const;
    const volumes = [{ mode: "RW", container_path: "data", source: { type: "SANDBOX_PATH", sandbox_path } }] as const;
    const commands = ["echo hello > data/word", "until grep -s hello data/word; do sleep 0.1; done"];
    const tasks = commands.map((command) => ({
      ...task({ name: "member", command }),
      container: { type: "MESOS", volumes } as const,
    }));
    await framework.launchGroup(executor, tasks);
    for (const { task_id } of tasks) await framework.reaches(task_id.value, "TASK_FINISHED");
    const [, reader = ""] = tasks.map(({ task_id }) => task_id.value);
    const logs = await runProgram("mesolite", ["logs", reader, "--master", `http://${cluster.masterAddress}`]);
    expect(logs.output).toMatch(/^hello\n/);
  });
});
