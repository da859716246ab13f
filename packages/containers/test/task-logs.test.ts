/** Output of process containers, through a real log writer. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import type { ContainerSpec, Exit } from "@mesolite/base";
import { need } from "../../../tests/support/needs.ts";
import { readProcess } from "../src/process/process-table.ts";
import { processWorld } from "./process-world.ts";
import { keptOutput, killLogWriter, logWriterPids, numberedLines } from "./task-output.ts";

const small = { CONTAINER_LOGGER_MAX_STDOUT_SIZE: "64KB" };
const waitFor = (name: string): string => `until [ -e ${name} ]; do sleep 0.02; done`;
const read = (spec: ContainerSpec, name: string): string => readFileSync(`${spec.sandboxDir}/${name}`, "utf8");
const signal = (spec: ContainerSpec, name: string): void => writeFileSync(`${spec.sandboxDir}/${name}`, "");

/** Starts a containerizer in a new directory. Everything is removed when the test finishes. */
async function startAgent(overrides: Parameters<typeof processWorld>[0] = {}) {
  const world = processWorld(overrides);
  const specs: ContainerSpec[] = [];
  const agent = {
    world,
    containerizer: await world.make(),
    async launch(spec: ContainerSpec): Promise<{ readonly pid: number; readonly exit: Promise<Exit> }> {
      specs.push(spec);
      const exit = new Promise<Exit>((resolve) =>
        agent.containerizer.onExit((exited) => exited.containerId === spec.containerId && resolve(exited.exit)),
      );
      const outcome = await agent.containerizer.launch(spec, 1);
      if (outcome.kind === "failed") throw new Error(outcome.message);
      return { pid: outcome.pid ?? 0, exit };
    },
    async restart() {
      agent.containerizer = await world.make();
      return agent.containerizer.recover(specs);
    },
  };
  onTestFinished(async () => {
    for (const { containerId } of specs) await agent.containerizer.destroy(containerId);
    await agent.containerizer.close();
    world.remove();
  });
  return agent;
}

test("both streams are rotated by their own limits, and are complete when the exit is reported", async () => {
  const { world, launch } = await startAgent();
  const environment = {
    ...small,
    CONTAINER_LOGGER_MAX_STDERR_SIZE: "4KB",
    CONTAINER_LOGGER_LOGROTATE_STDERR_OPTIONS: "rotate 2",
  };
  const spec = world.command("seq 100000; seq 100000 >&2", { environment });
  await (
    await launch(spec)
  ).exit;
  const all = numberedLines(100_000);
  expect(keptOutput(spec.sandboxDir) === all).toBe(true);
  expect(readdirSync(spec.sandboxDir).filter((name) => name.startsWith("stderr"))).toEqual(["stderr", "stderr.1", "stderr.2"]);
  expect(all.endsWith(keptOutput(spec.sandboxDir, "stderr"))).toBe(true);
});

test("by default a stream keeps 10 files of at most 10 MB", async () => {
  const { world, launch } = await startAgent();
  const spec = world.command(`head -c ${101 * 2 ** 20} /dev/zero`);
  await (
    await launch(spec)
  ).exit;
  const names = readdirSync(spec.sandboxDir).filter((name) => name.startsWith("stdout"));
  expect(names.map((name) => statSync(`${spec.sandboxDir}/${name}`).size / 2 ** 20)).toEqual([1, ...Array<number>(9).fill(10)]);
});

test("a task of another user can reopen /dev/stdout, and owns its files", async (context) => {
  need(context, "root");
  const { world, launch } = await startAgent();
  const spec = world.command("seq 20000; echo last > /dev/stdout; echo oops > /dev/stderr", {
    user: "nobody",
    environment: small,
  });
  await (
    await launch(spec)
  ).exit;
  expect([keptOutput(spec.sandboxDir) === `${numberedLines(20_000)}last\n`, read(spec, "stderr")]).toEqual([true, "oops\n"]);
  expect(["stdout", "stdout.1"].map((name) => statSync(`${spec.sandboxDir}/${name}`).uid)).toEqual([65534, 65534]);
});

test("an invalid override fails the launch, and an unsupported directive is reported in stderr", async () => {
  const { world, launch } = await startAgent();
  const invalid = world.command("true", { environment: { CONTAINER_LOGGER_MAX_STDOUT_SIZE: "big" } });
  await expect(launch(invalid)).rejects.toThrow(/^CONTAINER_LOGGER_MAX_STDOUT_SIZE: expected a size .* got "big"/);
  const spec = world.command("true", { environment: { CONTAINER_LOGGER_LOGROTATE_STDOUT_OPTIONS: "rotate 1\ncompress" } });
  await (
    await launch(spec)
  ).exit;
  expect(read(spec, "stderr")).toContain('ignoring "compress"');
});

test("a task survives a crash of the log writer while the agent is down, and rotation continues", async () => {
  const agent = await startAgent();
  const spec = agent.world.command(`echo first; ${waitFor("go")}; seq 100000; exec sleep 3600`, { environment: small });
  await agent.launch(spec);
  await expect.poll(() => read(spec, "stdout")).toBe("first\n");
  await agent.containerizer.close();
  await killLogWriter(agent.world.directory);
  signal(spec, "go");
  await expect.poll(() => keptOutput(spec.sandboxDir) === `first\n${numberedLines(100_000)}`).toBe(true);
  expect(read(spec, "stderr")).toMatch(/^mesolite: the log writer was restarted; .* may be missing\n$/);
  expect((await agent.restart()).get(spec.containerId)?.kind).toBe("running");
});

test("the last output of a task that exits without a log writer is kept until the agent starts one", async () => {
  const agent = await startAgent();
  const spec = agent.world.command(`echo first; ${waitFor("go")}; echo last; exit 3`);
  await agent.launch(spec);
  await expect.poll(() => read(spec, "stdout")).toBe("first\n");
  await agent.containerizer.close();
  await killLogWriter(agent.world.directory, { withShell: true });
  signal(spec, "go");
  const record = `${agent.world.options.runtimeDir}/containers/${spec.containerId}/record.1`;
  await expect.poll(() => readFileSync(record, "utf8")).toContain("ended 3");
  expect((await agent.restart()).get(spec.containerId)).toEqual({ kind: "exited", exit: { kind: "exited", code: 3 } });
  expect(read(spec, "stdout")).toBe("first\nlast\n");
});

test("a supervisor that is still waiting for the log writer when its job ends is killed", async () => {
  const { world, launch } = await startAgent();
  const spec = world.command("sleep 100");
  const { pid, exit } = await launch(spec);
  // The supervisor has announced the exit, and gets no CPU time until the writer has closed its FIFOs.
  process.kill(pid, "SIGSTOP");
  const eventPipe = readdirSync(world.options.runtimeDir).find((name) => name.startsWith("events-"));
  writeFileSync(`${world.options.runtimeDir}/${eventPipe}`, `ended ${spec.containerId} 1\n`);
  await exit;
  await expect.poll(() => readProcess(pid)?.state ?? "Z").toBe("Z");
});

test("at a shutdown of the machine, the log writer keeps the last output and exits with the task", async () => {
  const { world, launch, containerizer, restart } = await startAgent();
  const spec = world.command(`echo first; ${waitFor("go")}; echo last`);
  const { pid } = await launch(spec);
  await expect.poll(() => read(spec, "stdout")).toBe("first\n");
  await containerizer.close();
  const { shell, writer } = await logWriterPids(world.directory);
  for (const one of [...shell, ...writer]) process.kill(one, "SIGTERM");
  signal(spec, "go");
  await expect.poll(() => [pid, ...writer].map((one) => readProcess(one)?.state ?? "Z")).toEqual(["Z", "Z"]);
  expect([read(spec, "stdout"), read(spec, "stderr")]).toEqual(["first\nlast\n", ""]);
  await restart();
});

test("the agent restarts a log writer whose shell was killed too", async () => {
  const { world, launch } = await startAgent();
  const spec = world.command(`echo first; ${waitFor("go")}; seq 100000`);
  const { exit } = await launch(spec);
  await expect.poll(() => read(spec, "stdout")).toBe("first\n");
  await killLogWriter(world.directory, { withShell: true });
  signal(spec, "go");
  expect(await exit).toEqual({ kind: "exited", code: 0 });
  expect(read(spec, "stdout") === `first\n${numberedLines(100_000)}`).toBe(true);
});

test("all tasks share one log writer, which exits when neither a task nor the agent is left", async () => {
  const agent = await startAgent();
  const { world } = agent;
  const specs = [1, 2, 3].map(() => world.command(`echo up; ${waitFor("go")}`));
  const launched = await Promise.all(specs.map((spec) => agent.launch(spec)));
  await expect.poll(() => specs.map((spec) => read(spec, "stdout")).join("")).toBe("up\nup\nup\n");
  await agent.containerizer.close();
  expect((await logWriterPids(world.directory)).writer).toHaveLength(1);
  for (const spec of specs) signal(spec, "go");
  await expect.poll(() => logWriterPids(world.directory)).toEqual({ writer: [], shell: [] });
  expect(launched.filter(({ pid }) => (readProcess(pid)?.state ?? "Z") !== "Z")).toEqual([]);
  await agent.restart();
  for (const spec of specs) await agent.containerizer.destroy(spec.containerId);
  await agent.containerizer.close();
  const jobs = readdirSync(world.options.runtimeDir).find((name) => name.startsWith("logs-"));
  expect(readdirSync(`${world.options.runtimeDir}/${jobs}`)).toEqual(["socket"]);
});

test("the log writer leaves the agent's systemd unit", async () => {
  const writerCgroups: string[] = [];
  const { world, launch } = await startAgent({ writerCgroups });
  writerCgroups.push(`${world.directory}/cgroup.procs`);
  await (
    await launch(world.command("true"))
  ).exit;
  expect(readFileSync(`${world.directory}/cgroup.procs`, "utf8")).toBe(
    `${(await logWriterPids(world.directory)).shell.join()}\n`,
  );
});

test("a task that writes directly to its files, as under the previous release, is recovered and stays unrotated", async () => {
  const agent = await startAgent({ logger: "sandbox" });
  const spec = agent.world.command(`${waitFor("go")}; seq 100000`, { environment: small });
  await agent.launch(spec);
  await agent.containerizer.close();
  Object.assign(agent.world.options, { logger: undefined });
  expect((await agent.restart()).get(spec.containerId)?.kind).toBe("running");
  const exited = new Promise((resolve) => agent.containerizer.onExit(resolve));
  signal(spec, "go");
  expect(await exited).toMatchObject({ exit: { code: 0 } });
  expect(read(spec, "stdout") === numberedLines(100_000)).toBe(true);
  expect(await logWriterPids(agent.world.directory)).toEqual({ writer: [], shell: [] });
});

test.for([
  ["still runs", "exec sleep 3600"],
  ["has exited", "exit 0"],
])("on a full disk output is dropped, and the file says so once there is space (the task %s)", async ([, last], context) => {
  need(context, "root");
  const disk = mkdtempSync(`${tmpdir()}/mesolite-small-`);
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=256k", "small", disk]);
  onTestFinished(() => {
    execFileSync("umount", ["-l", disk]);
    rmSync(disk, { recursive: true });
  });
  const { world, launch } = await startAgent();
  writeFileSync(`${disk}/filler`, Buffer.alloc(128 * 1024));
  const done = `${world.directory}/done`;
  const spec = world.command(`head -c 1000000 /dev/zero; : > ${done}; ${last}`, { sandboxDir: `${disk}/sandbox` });
  mkdirSync(spec.sandboxDir);
  const { exit } = await launch(spec);
  await expect.poll(() => existsSync(done)).toBe(true);
  if (last === "exit 0") await exit;
  await expect.poll(() => world.log.join()).toContain(`dropping stdout of container ${spec.containerId}: ENOSPC`);
  rmSync(`${disk}/filler`);
  // Up to one pipe buffer may still be written after the message.
  const accountedBytes = (): number => {
    const text = read(spec, "stdout");
    const dropped = /\nmesolite: (\d+) bytes of output were dropped here \(ENOSPC: no space left on device\)\n/.exec(text);
    return text.length - (dropped?.[0].length ?? 0) + Number(dropped?.[1]);
  };
  await expect.poll(accountedBytes).toBe(1_000_000);
});
