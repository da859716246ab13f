// @module-tag slow
// Runs `mesolite ps` and `mesolite logs` against apps that crash, start late or have several instances.
import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { logWriterPids, numberedLines } from "../../packages/containers/test/task-output.ts";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

const scratch = scratchDir("logs");
const dir = `${scratch.path}/var`;
let up: Program;
let marathon = "";
let env: Record<string, string> = {};

beforeAll(async () => {
  const [master = 0, agent = 0, port = 0] = await freePorts(3);
  marathon = `http://127.0.0.1:${port}`;
  env = { MESOLITE_MASTER: `127.0.0.1:${master}`, MESOLITE_MARATHON: marathon };
  const ports = ["--master-port", `${master}`, "--agent-port", `${agent}`, "--marathon-port", `${port}`];
  up = start("mesolite", ["up", "--dir", dir, ...ports]);
  await up.waitForOutput("Ctrl-C ends it");
});

afterAll(async () => {
  await up.stop();
  await runProgram("mesolite", ["down", "--dir", dir]);
  scratch.remove();
  expect(await logWriterPids(dir)).toEqual({ writer: [], shell: [] });
});

function deploy(app: Record<string, unknown>): Promise<unknown> {
  return json(`${marathon}/v2/apps`, { method: "POST", body: { cpus: 0.01, mem: 8, ...app } });
}

/** Reruns a command until its output matches, and returns that output. */
function waitForOutput(args: readonly string[], wanted: RegExp): Promise<string> {
  return eventually(`mesolite ${args.join(" ")} prints ${wanted}`, async () => {
    const { output } = await runProgram("mesolite", args, { env });
    if (!wanted.test(output)) throw new Error(output);
    return output;
  });
}

test("shows why an app crashes on start, even while none of its tasks is running", async () => {
  await deploy({ id: "/crash", cmd: "echo begins; echo no database >&2; exit 3", backoffSeconds: 60 });
  const text = await waitForOutput(["logs", "/crash"], /\.1 of \/crash failed .* ago: Command exited with status 3\n$/);
  expect(text).toContain("begins\nno database\n");
  expect((await runProgram("mesolite", ["logs", "crash", "--stderr"], { env })).output).toMatch(
    /^no database\nmesolite: .* failed/,
  );
  await waitForOutput(["ps"], /\/crash +[0-9a-f]{8}\.1 +failed .*Command exited with status 3/);
});

test("falls back to Marathon when the master is unreachable", async () => {
  const noMaster = { ...env, MESOLITE_MASTER: "127.0.0.1:1" };
  const logs = await runProgram("mesolite", ["logs", "/crash"], { env: noMaster });
  expect(logs.output).toMatch(/no database\nmesolite: .* of \/crash failed .* ago: Command exited with status 3\n/);
  const { output } = await runProgram("mesolite", ["ps"], { env: noMaster });
  expect(output).toMatch(/^No response from .*--master.*\nShowing only Marathon's tasks\.\nFRAMEWORK[^]* \/crash /);
});

test("-f follows the next task when one exits, and stops on Ctrl-C", async () => {
  await deploy({ id: "/again", cmd: "echo task $MESOS_TASK_ID; sleep 1; exit 4", backoffSeconds: 1, maxLaunchDelaySeconds: 1 });
  await waitForOutput(["ps", "/again"], /running/);
  const following = start("mesolite", ["logs", "/again", "-f"], { env });
  await eventually("the logs of three tasks", () => (following.output().match(/^task again\..*_app\.\d+$/gm) ?? []).length >= 3);
  expect(following.output()).toMatch(/\.\d+ of \/again failed .* ago: Command exited with status 4/);
  await following.stop("SIGINT");
  expect(following.output()).not.toMatch(/\bat .*\.js/);
});

test("prefixes each line with its instance, and applies -n per instance", async () => {
  await deploy({ id: "/three", instances: 3, cmd: "for i in 1 2 3 4 5; do echo line $i; done; sleep 1000" });
  const text = await waitForOutput(["logs", "/three", "-n", "2"], /(?:[^]*\| line 5){3}/);
  expect(text.match(/^[0-9a-f]{8}\.1 \| line [45]$/gm)).toHaveLength(6);
  expect(text).not.toContain("line 3");
});

test("interleaves instances in time order, and selects lines with --since", async () => {
  // The two instances take turns. A line gets its time when it reaches the log, which ends the turn.
  const print = `echo line $n; until grep -qx "line $n" stdout; do sleep 0.05; done`;
  const turn = `until [ -e ${scratch.path}/turn$n ]; do sleep 0.05; done; sleep 0.2; ${print}; touch ${scratch.path}/turn$((n + 1))`;
  const cmd = `mkdir ${scratch.path}/first 2>/dev/null && own="1 3 5" || own="2 4 6"; for n in $own; do ${turn}; done; sleep 1000`;
  await deploy({ id: "/turns", instances: 2, cmd });
  await waitForOutput(["ps", "/turns"], /running[^]*running/);
  const following = start("mesolite", ["logs", "/turns", "-f"], { env });
  onTestFinished(async () => void (await following.stop("SIGINT")));
  await following.waitForOutput("of 2 instances");
  writeFileSync(`${scratch.path}/turn1`, "");
  const text = await waitForOutput(["logs", "/turns", "--timestamps"], /line 6/);
  const lines = [...text.matchAll(/^[0-9a-f]{8}\.1 \| (\d{4}-\S+Z) line (\d)$/gm)];
  expect(lines.map(([, , number]) => number).join("")).toBe("123456");
  const since = await runProgram("mesolite", ["logs", "/turns", "--since", lines[3]?.[1] ?? ""], { env });
  expect(since.output.replaceAll(/^\S+ \| /gm, "")).toBe("line 4\nline 5\nline 6\n");
  await eventually("-f has printed all lines", () => following.output().match(/\| line \d$/gm)?.length === 6);
  expect((await runProgram("mesolite", ["logs", "/turns", "--since", "now"], { env })).output).toMatch(/found no line/);
  expect(await runProgram("mesolite", ["logs", "/turns", "--since", "soon"], { env })).toMatchObject({
    output: expect.stringContaining("Expected a duration such as 10m") as string,
  });
});

test("--grep searches lines of text, and fails on a pattern that is too slow", async () => {
  await deploy({ id: "/till", cmd: "echo Échec; printf 'Größe %0150000d b\\n' 0; sleep 1000" });
  await waitForOutput(["logs", "/till", "--grep", "b$"], /^Größe 0{150000} b$/m);
  const [task] = ((await json(`${marathon}/v2/apps/till/tasks`)) as { tasks: { id: string }[] }).tasks;
  // The CLI itself searches the log of a single task.
  for (const name of ["/till", task!.id]) {
    const search = (pattern: string) => runProgram("mesolite", ["logs", name, "-i", "--grep", pattern], { env });
    expect(await search("échec")).toEqual({ status: 0, output: "Échec\n" });
    expect((await search("^gr[öo]ße.* B$")).output).toMatch(/^Größe 0{150000} b\n$/);
    expect(await search("(0+)+b")).toEqual({ status: 1, output: "The pattern takes too long to match. Use a simpler one\n" });
  }
});

test("exits when the reader closes the pipe", async () => {
  await deploy({ id: "/long", cmd: "seq 3000000; sleep 1000" });
  await waitForOutput(["logs", "/long", "-n", "1"], /^3000000$/m);
  const { status, output } = await runProgram("/bin/bash", ["-c", "bin/mesolite logs /long | head -n 2; exit ${PIPESTATUS[0]}"], {
    env,
  });
  expect({ status, output }).toEqual({ status: 0, output: "1\n2\n" });
});

test("a pod's environment configures log rotation for its containers", async () => {
  const environment = { CONTAINER_LOGGER_MAX_STDOUT_SIZE: "4KB", CONTAINER_LOGGER_LOGROTATE_STDOUT_OPTIONS: "rotate 3" };
  const container = { name: "main", resources: { cpus: 0.01, mem: 16 }, exec: { command: { shell: "seq 9999; sleep 1000" } } };
  await json(`${marathon}/v2/pods`, { method: "POST", body: { id: "/pod", environment, containers: [container] } });
  const text = await waitForOutput(["logs", "/pod"], /^9999$/m);
  const deletedBytes = Number(/^mesolite: (\d+) bytes of stdout are not shown/m.exec(text)?.[1]);
  expect(deletedBytes).toBeGreaterThan(30_000);
  expect(text.replace(/^mesolite: .*\n/m, "")).toBe(numberedLines(9999).slice(deletedBytes));
});

test("reports when there are no logs, and suggests a next step", async () => {
  await deploy({ id: "/large", cmd: "sleep 1", cpus: 1000 });
  const large = await runProgram("mesolite", ["logs", "/large"], { env });
  expect(large).toEqual({ status: 1, output: '/large has not had any tasks yet. Run "mesolite explain /large" to see why\n' });
  expect(await runProgram("mesolite", ["logs", "/nobody"], { env })).toEqual({
    status: 1,
    output: 'App, job or task /nobody not found. Run "mesolite ps -a" to list all tasks.\n',
  });
  await deploy({ id: "/quiet", cmd: "sleep 1000" });
  await waitForOutput(["logs", "/quiet"], /^mesolite: \/quiet has printed nothing so far; use -f to wait for output$/m);
});
