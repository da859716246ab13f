// Tests the Mesos helper programs with the arguments and output that the Mesos documentation and existing scripts expect.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("tools");
const task = ["--name=printer", "--command=echo first; sleep 300", "--resources=cpus:0.5;mem:32"];
let local: Program;
let execute: Program;
let master = "";

interface State {
  readonly activated_slaves: number;
  readonly frameworks: readonly { readonly id: string; readonly tasks: readonly { readonly id: string }[] }[];
}

beforeAll(async () => {
  // Let the system choose the port, because the two ports after a free port may be in use.
  const flags = [`--work_dir=${scratch.path}/work`, `--log_dir=${scratch.path}/log`, "--port=0", "--num_slaves=2"];
  local = start("mesos-local.sh", [...flags, "--no-hostname_lookup", "--resources=cpus:2;mem:256;ports:[31000-31009]"]);
  await local.waitForOutput("leads at");
  master = /leads at master@(\S+)/.exec(local.output())?.[1] ?? "";
  await eventually("two agents are active", async () => (await json<State>(`http://${master}/state`)).activated_slaves === 2);
  execute = start("mesos-execute", [`--master=${master}`, ...task]);
  await execute.waitForOutput("TASK_RUNNING");
});

afterAll(async () => {
  await execute?.stop("SIGINT"); // This removes the framework and its task.
  await eventually("the task has exited", async () => (await json<State>(`http://${master}/state`)).frameworks.length === 0);
  await local?.stop();
  scratch.remove();
});

async function idsOfTask(): Promise<string[]> {
  const { frameworks } = await json<State>(`http://${master}/state`);
  return [`--framework=${frameworks[0]?.id}`, `--task=${frameworks[0]?.tasks[0]?.id}`];
}

test("mesos-local gives each agent all machine resources and its own port range", async () => {
  const { slaves } = await json<{ slaves: { resources: { cpus: number; ports: string } }[] }>(`http://${master}/state`);
  expect(slaves.map(({ resources }) => resources.cpus)).toEqual([2, 2]);
  expect(slaves.map(({ resources }) => resources.ports).toSorted()).toEqual(["[31000-31004]", "[31005-31009]"]);
});

test.each([
  ["--num_slaves=65", "from 0 to 64"],
  ["--port=65535", "up to 65534"],
])("mesos-local %s is rejected before anything starts", async (flag, expected) => {
  const { status, output } = await runProgram("mesos-local", [`--work_dir=${scratch.path}/refused`, flag]);
  expect([status, output]).toEqual([1, expect.stringContaining(expected)]);
  expect(existsSync(`${scratch.path}/refused`)).toBe(false);
});

test("the messages that scripts look for appear on the console and in the log", () => {
  const file = readFileSync(`${scratch.path}/log/mesos-local.INFO`, "utf8");
  for (const text of [file, local.output()]) {
    expect(text).toContain("Elected as the leading master!");
    expect(text).toContain(`New master detected at master@${master}\n`);
  }
});

test("mesos-resolve prints only the address", async () => {
  writeFileSync(`${scratch.path}/master`, `${master}\n`);
  for (const typed of [master, master.replace("127.0.0.1", "localhost"), `master@${master}`, `file://${scratch.path}/master`])
    expect(await runProgram("mesos-resolve", [typed])).toEqual({ status: 0, output: `${master}\n` });
});

test("mesos-ps prints one line per running task", async () => {
  await eventually("the agent has measured the task", async () => {
    const { status, output } = await runProgram("mesos-ps", ["--master", master]);
    const [titles = "", line = "", ...more] = output.split("\n");
    expect(status).toBe(0);
    expect(titles).toBe("USER    FRAMEWORK    TASK      SLAVE              MEM                TIME              CPU (allocated)");
    expect(more).toEqual([""]);
    expect(line.slice(0, 50)).toMatch(/^\S+ +mesos-exe\.\.\. printer   127\.0\.0\.1 +$/);
    return /^[\d.]+ [KMG]?B\/[\d.]+ MB +00:00:\d\d\.\d{6} /.test(line.slice(50));
  });
});

test("mesos-cat prints a sandbox file and reports a missing one", async () => {
  const ids = [`--master=${master}`, ...(await idsOfTask())];
  const { status, output } = await runProgram("mesos-cat", [...ids, "--file=stdout"]);
  expect([status, output]).toEqual([0, expect.stringMatching(/^first$/m)]);
  const none = await runProgram("mesos-cat", [...ids, "--file=none"]);
  expect([none.status, none.output]).toEqual([1, expect.stringContaining("No such file or directory")]);
  expect((await runProgram("mesos-cat", [...ids.slice(0, 2), "--task=none", "--file=stdout"])).status).toBe(1);
  expect((await runProgram("mesos-cat", ids)).status).toBe(255);
});

test("mesos-tail waits for more output", async () => {
  const tail = start("mesos-tail", [`--master=${master}`, ...(await idsOfTask()), "--file=stdout"]);
  await tail.waitForOutput("first");
  expect(await tail.stop("SIGINT")).toBe(130);
});

test("mesos-resolve times out when ZooKeeper is unreachable", async () => {
  const [port] = await freePorts(1);
  const { status, output } = await runProgram("mesos-resolve", ["--timeout=100ms", `zk://me:secret@127.0.0.1:${port}/mesos`]);
  expect(status).toBe(255);
  expect(output).toContain(`zk://127.0.0.1:${port}/mesos`);
  expect(output).not.toContain("secret");
});

test("mesos-daemon.sh starts a daemon with the host's environment file and returns", async () => {
  const [port] = await freePorts(1);
  mkdirSync(`${scratch.path}/etc`);
  writeFileSync(`${scratch.path}/etc/mesos-master-env.sh`, "export MESOS_CLUSTER='of the file'\n");
  const flags = [`--work_dir=${scratch.path}/daemon`, "--ip=127.0.0.1", `--port=${port}`];
  const env = { MESOS_DEPLOY_DIR: `${scratch.path}/etc` };
  const started = await runProgram("mesos-daemon.sh", ["mesos-master", ...flags], { env });
  expect(started).toEqual({ status: 0, output: "" });
  try {
    await eventually("the daemon responds", async () => {
      const state = await json<{ cluster?: string }>(`http://127.0.0.1:${port}/state`).catch(() => undefined);
      return state?.cluster === "of the file";
    });
  } finally {
    for (const pid of withArgument(flags[0] ?? "")) process.kill(pid);
    await eventually("the daemon has exited", () => withArgument(flags[0] ?? "").length === 0);
  }
  expect((await runProgram("mesos-daemon.sh", ["nothing"])).status).toBe(1);
});

/** Returns the processes whose command line contains the argument. */
function withArgument(argument: string): number[] {
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  const isOne = (pid: string): boolean => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(argument);
    } catch {
      return false; // The process has exited.
    }
  };
  return pids.filter(isOne).map(Number);
}
