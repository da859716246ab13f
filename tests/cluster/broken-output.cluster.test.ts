// A program's output can break while it is running: a terminal closes, a log collector exits or a disk fills up.
import { afterEach, expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { type Program, repository, runProgram, start } from "../support/program.ts";
import { freePorts, scratchDir } from "../support/scratch.ts";

let cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup();
  cleanups = [];
});

function bash(command: string): Program {
  const program = start("/bin/bash", ["-c", `exec ${repository}/bin/${command}`]);
  cleanups.push(() => program.stop("SIGKILL"));
  return program;
}

/** The reader has exited before the command starts. */
function withClosedPipe(command: string): ReturnType<typeof runProgram> {
  return runProgram("/bin/bash", ["-c", `exec > >(true); wait $!; exec ${repository}/bin/${command}`]);
}

async function serves(program: Program, url: string): Promise<void> {
  await eventually(`${url} responds, or the program has exited`, async () => {
    if (program.child.exitCode !== null) return true;
    return fetch(url).then(
      ({ ok }) => ok,
      () => false,
    );
  });
  expect(program.child.exitCode).toBeNull();
}

test.each([
  ["a full disk", "2>/dev/full"],
  ["a reader that has exited", "2> >(exec true)"],
])("mesos-master with stderr to %s serves requests and exits cleanly", async (_name, redirection) => {
  const [port = 0] = await freePorts(1);
  const master = bash(`mesos-master --registry=in_memory --ip=127.0.0.1 --port=${port} --no-hostname_lookup ${redirection}`);
  await serves(master, `http://127.0.0.1:${port}/health`);
  expect(await master.stop()).toBe(0);
});

test("mesolite up with unwritable output serves requests and exits cleanly", async () => {
  const scratch = scratchDir("broken-output");
  cleanups.push(() => scratch.remove());
  const [master, agent, marathon] = await freePorts(3);
  const ports = `--master-port ${master} --agent-port ${agent} --marathon-port ${marathon}`;
  const up = bash(`mesolite up --dir ${scratch.path}/var ${ports} >/dev/full 2>/dev/full`);
  await serves(up, `http://127.0.0.1:${marathon}/ping`);

  // The plan is printed before the change is sent.
  const app = JSON.stringify({ id: "/web", cmd: "sleep 1000", cpus: 0.01, mem: 8 });
  const apply = `mesolite apply - --marathon http://127.0.0.1:${marathon} <<< '${app}'`;
  await eventually("Marathon has a leader", async () => (await fetch(`http://127.0.0.1:${marathon}/v2/apps`)).ok);
  expect(await withClosedPipe(apply)).toEqual({ status: 0, output: "" });
  expect(await json(`http://127.0.0.1:${marathon}/v2/apps/web`)).toMatchObject({ app: { tasksRunning: 1, deployments: [] } });
  expect(await withClosedPipe(`mesolite apps --watch --marathon http://127.0.0.1:${marathon}`)).toEqual({
    status: 0,
    output: "",
  });
  expect(await runProgram("mesolite", ["history", "a".repeat(100_000), "--marathon", `http://127.0.0.1:${marathon}`])).toEqual({
    status: 1,
    output: expect.stringMatching(/^A name or parameter is too long: .{0,150}\n$/),
  });
  expect(await up.stop()).toBe(0);
});

test.each(["mesolite --help", "mesolite logs --help", "mesos-master --help", "mesos-resolve --help", "mesos-execute --help"])(
  "%s ends quietly if its reader has exited",
  async (command) => expect(await withClosedPipe(command)).toEqual({ status: 0, output: "" }),
);

test("a command fails if its output cannot be stored", async () => {
  expect(await runProgram("/bin/bash", ["-c", `${repository}/bin/mesolite completion bash > /dev/full`])).toEqual({
    status: 1,
    output: "Cannot write the output: ENOSPC: no space left on device, write\n",
  });
});

test.each(["convert", "example postgres"])("mesolite %s explains a very long argument", async (command) => {
  const { status, output } = await runProgram("mesolite", [...command.split(" "), "a".repeat(100_000)]);
  expect([status, output.includes("name too long"), output.trimEnd().split("\n").length]).toEqual([1, true, 1]);
});
