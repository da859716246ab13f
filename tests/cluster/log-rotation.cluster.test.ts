// Tests that every reader of task output follows it across rotations, on an agent configured as in Apache Mesos.
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { keptOutput, numberedLines } from "../../packages/containers/test/task-output.ts";
import { startCluster, type TestCluster } from "../support/cluster.ts";
import { TestFramework } from "../support/framework.ts";
import { json } from "../support/http.ts";
import { type Program, runProgram, start } from "../support/program.ts";

const name = "org_apache_mesos_LogrotateContainerLogger";
const parameters = [
  { key: "max_stdout_size", value: "8KB" },
  { key: "logrotate_stdout_options", value: "rotate 40" },
];
const modules = { libraries: [{ file: "/usr/lib/liblogrotate_container_logger.so", modules: [{ name, parameters }] }] };

let cluster: TestCluster;
let framework: TestFramework;

beforeAll(async () => {
  cluster = await startCluster("rotation", [`--container_logger=${name}`, `--modules=${JSON.stringify(modules)}`]);
  framework = await TestFramework.start(cluster.masterAddress, "rotation");
});
afterAll(async () => {
  await framework?.end();
  await cluster?.stop();
});

const waitFor = (file: string): string => `until [ -e ${file} ]; do sleep 0.05; done`;
const cliEnvironment = () => ({ env: { MESOLITE_MASTER: cluster.masterAddress, MESOLITE_MARATHON: "127.0.0.1:1" } });

async function launch(command: string, env: Record<string, string> = {}) {
  const id = await framework.launch({ name: "chatty", command, env });
  const { agent_id, container_status } = await framework.reaches(id, "TASK_RUNNING");
  const path = `/frameworks/${framework.id}/executors/${id}/runs/latest`;
  const sandboxDir = `${cluster.directory}/agent/slaves/${agent_id?.value}${path}`;
  const signal = (file: string): void => writeFileSync(`${sandboxDir}/${file}`, "");
  return { id, containerId: container_status?.container_id, stdout: `${path}/stdout`, sandboxDir, signal };
}

function follow(program: string, args: readonly string[]): Program {
  const follower = start(program, args, cliEnvironment());
  onTestFinished(async () => void (await follower.stop()));
  return follower;
}

function callAgent(body: object, headers: Record<string, string> = {}): Promise<Response> {
  const init = { method: "POST", body: JSON.stringify(body), headers: { "Content-Type": "application/json", ...headers } };
  return fetch(`http://${cluster.agentAddress}/api/v1`, init);
}

test("logs -f prints every byte once, although the agent is killed and the log rotates while it is down", async () => {
  const task = await launch(`seq 10000; ${waitFor("down")}; seq 10001 20000; ${waitFor("up")}; seq 20001 30000`);
  const logs = follow("mesolite", ["logs", task.id, "-f", "--stdout"]);
  await logs.waitForOutput("\n10000\n");
  cluster.killAgent();
  task.signal("down");
  await expect.poll(() => keptOutput(task.sandboxDir) === numberedLines(20_000)).toBe(true);
  await cluster.startAgent();
  task.signal("up");
  await framework.reaches(task.id, "TASK_FINISHED");
  expect(keptOutput(task.sandboxDir) === numberedLines(30_000)).toBe(true);
  expect(existsSync(`${task.sandboxDir}/stdout.20`)).toBe(true);
  expect(await logs.exited()).toBe(0);
  expect(logs.output().replace(/^mesolite: .* finished .*\n/m, "") === numberedLines(30_000)).toBe(true);
});

test("mesos-tail, /files/read and ATTACH_CONTAINER_OUTPUT follow a log while it rotates", async () => {
  const bursts = "for i in $(seq 0 29); do seq $((i * 1000 + 1)) $((i * 1000 + 1000)); sleep 0.03; done";
  const task = await launch(`${waitFor("go")}; ${bursts}`);
  const all = numberedLines(30_000);
  const where = [`--master=${cluster.masterAddress}`, `--framework=${framework.id}`, `--task=${task.id}`, "--file=stdout"];
  const tail = follow("mesos-tail", where);
  const attached = await callAgent(
    { type: "ATTACH_CONTAINER_OUTPUT", attach_container_output: { container_id: task.containerId } },
    { Accept: "application/recordio", "Message-Accept": "application/json" },
  );
  // A round trip to the sandbox, so that the attached stream has found the end of the empty log.
  await runProgram("mesos-cat", where);
  task.signal("go");
  let read = "";
  for (const deadline = Date.now() + 60_000; read.length < all.length && Date.now() < deadline;) {
    const url = `http://${cluster.agentAddress}/files/read?path=${task.stdout}&offset=${read.length}&length=5000`;
    read += (await json<{ data: string }>(url)).data;
  }
  const streamed = [...(await attached.text()).matchAll(/"data":"([^"]*)"/g)].map(([, data = ""]) => atob(data)).join("");
  await tail.waitForOutput("\n30000\n");
  expect([read === all, streamed === all, tail.output() === all]).toEqual([true, true, true]);
});

test("a task's own limits apply, and readers report the bytes that rotation has deleted", async () => {
  const task = await launch("seq 30000", { CONTAINER_LOGGER_LOGROTATE_STDOUT_OPTIONS: "rotate 2" });
  await framework.reaches(task.id, "TASK_FINISHED");
  expect(readdirSync(task.sandboxDir).filter((file) => file.startsWith("stdout"))).toHaveLength(3);
  const kept = keptOutput(task.sandboxDir);
  const first = numberedLines(30_000).length - kept.length;
  const logs = async (...args: string[]): Promise<string> =>
    (await runProgram("mesolite", ["logs", task.id, "--stdout", ...args], cliEnvironment())).output;
  const deleted = `mesolite: ${first} bytes of stdout are not shown: log rotation has deleted them\n`;
  for (const output of await Promise.all([logs(), logs("-n", "20000")])) {
    expect(output).toContain(deleted);
    expect(output.replace(/^mesolite: .*\n/gm, "") === kept).toBe(true);
  }
  expect((await logs("-n", "2000")).replace(/^mesolite: .* finished .*\n/m, "") === kept.slice(-12_000)).toBe(true);

  const readFile = (offset: number): Promise<Response> =>
    callAgent({ type: "READ_FILE", read_file: { path: task.stdout, offset } }, { Accept: "application/json" });
  const gone = await readFile(0);
  expect([gone.status, gone.headers.get("x-start-offset")]).toEqual([416, String(first)]);
  expect(await (await readFile(first)).json()).toMatchObject({ read_file: { size: first + kept.length, data: btoa(kept) } });
});
