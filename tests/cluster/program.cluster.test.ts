import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { afterEach, expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { type Program, runProgram, start } from "../support/program.ts";
import { scratchDir } from "../support/scratch.ts";

// Tests a daemon as a process: its name, its signals and how it reports a crash.

const scratch = scratchDir("program");
const running: Program[] = [];
afterEach(async () => {
  for (const program of running.splice(0)) await program.stop("SIGKILL");
  scratch.remove();
});

const master = ["--ip=127.0.0.1", "--port=0", "--registry=in_memory"];
const agent = ["--ip=127.0.0.1", "--port=0", "--master=127.0.0.1:1", `--work_dir=${scratch.path}/work`];
const agentDirs = [`--runtime_dir=${scratch.path}/run`, `--fetcher_cache_dir=${scratch.path}/fetch`];
const marathon = ["--http_address=127.0.0.1", "--http_port=0", "--master=127.0.0.1:1", `--data_dir=${scratch.path}/data`];

const daemons = [
  { name: "mesos-master", flags: master, readyText: "leads at", status: 1 },
  { name: "mesos-agent", flags: [...agent, ...agentDirs], readyText: "agent listens at", status: 1 },
  { name: "mesos-slave", flags: [...agent, ...agentDirs], readyText: "agent listens at", status: 1 },
  { name: "marathon", flags: marathon, readyText: "Marathon listens at", status: 107 },
];

/** Node preloads this module, which raises errors that the program does not expect. */
const planted = `data:text/javascript,${encodeURIComponent(`
  process.on("SIGUSR2", () => { throw new Error("planted"); });
  process.on("SIGHUP", () => { Promise.reject(new Error("planted")); });`)}`;

test.each(daemons)(
  "$name has its own process name and logs an uncaught exception as its last line",
  async ({ name, flags, readyText, status }) => {
    const program = start(name, flags, { env: { NODE_OPTIONS: `--import=${planted}` } });
    running.push(program);
    await program.waitForOutput(readyText);
    expect(readFileSync(`/proc/${program.pid}/comm`, "utf8")).toBe(`${name}\n`);
    expect(readFileSync(`/proc/${program.pid}/cmdline`, "utf8")).toContain(`/${name} ${flags[0]}`);
    program.child.kill(name === "mesos-slave" ? "SIGHUP" : "SIGUSR2");
    expect(await program.exited()).toBe(status);
    const lines = program.output().trimEnd().split("\n");
    expect(lines.at(-1)).toMatch(
      new RegExp(`ERROR ${name} crashed while .+: Error: planted\\. Tasks keep running; restart the daemon$`),
    );
    expect(lines.at(-2)).toMatch(/^ +at /); // The stack trace comes just before it.
  },
);

test("a daemon reports a file that it has not closed, and keeps running", async () => {
  const leak = `data:text/javascript,${encodeURIComponent(`
    import { open } from "node:fs/promises";
    process.on("SIGUSR2", () => open("/dev/null").then(() => void setImmediate(gc)));`)}`;
  const program = start("mesos-master", master, { env: { NODE_OPTIONS: `--expose-gc --import=${leak}` } });
  running.push(program);
  await program.waitForOutput("leads at");
  program.child.kill("SIGUSR2");
  await program.waitForOutput("garbage collection");
  program.child.kill("SIGTERM");
  expect(await program.exited()).toBe(0);
});

test("pidof, pgrep and ps find a daemon", async (context) => {
  need(context, "procps");
  const program = start("mesos-master", master);
  running.push(program);
  await program.waitForOutput("leads at");
  const found = (command: string, ...args: string[]): string[] => execFileSync(command, args, { encoding: "utf8" }).split(/\s+/);
  expect(found("pidof", "mesos-master")).toContain(`${program.pid}`);
  expect(found("pgrep", "-x", "mesos-master")).toContain(`${program.pid}`);
  expect(found("ps", "-C", "mesos-master", "-o", "pid=")).toContain(`${program.pid}`);
});

test("a daemon without a terminal ignores SIGHUP, as under nohup", async () => {
  const program = start("mesos-master", master);
  running.push(program);
  await program.waitForOutput("leads at");
  program.child.kill("SIGHUP");
  await program.waitForOutput("SIGHUP is ignored");
  expect(await program.stop()).toBe(0);
});

test("log files are named after the command that started the daemon", async () => {
  const program = start("mesos-slave", [...agent, ...agentDirs, `--log_dir=${scratch.path}/log`]);
  running.push(program);
  await program.waitForOutput("agent listens at");
  await expect.poll(() => readFileSync(`${scratch.path}/log/mesos-slave.INFO`, "utf8")).toContain("agent listens at");
  expect(readFileSync(`${scratch.path}/log/mesos-slave.WARNING`, "utf8")).not.toContain("agent listens at");
});

test.each([
  ["mesos-master", [...master, "--log_dir=/proc/nope"]],
  ["mesos-master", ["--ip=127.0.0.1", "--work_dir=/proc/nope"]],
  ["mesos-agent", [...agent, agentDirs[0] as string, "--fetcher_cache_dir=/proc/nope"]],
])("%s %j exits with an error message", async (name, flags) => {
  const { status, output } = await runProgram(name, flags);
  expect(status).toBe(1);
  expect(output.trimEnd().split("\n").at(-1)).toMatch(/--\w+_dir=\/proc\/nope: .*choose/);
});
