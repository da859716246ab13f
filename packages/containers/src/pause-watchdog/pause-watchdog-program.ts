/** Reads a `WatchedPause`, and ends that pause when its input closes or the limit has passed. Normally, the agent kills it first. */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { onLines } from "@mesolite/runtime/read-lines";
import { kernelCgroupFiles, pidsBelow } from "../cgroup/cgroups.ts";
import { Engine, EngineError, type InspectResponse } from "../docker/engine.ts";
import { membersOf } from "../process/container-processes.ts";
import { signalProcess } from "../process/script-runner.ts";
import type { ResumeTarget, WatchedPause } from "./pause-watchdog.ts";

/** For the engine to finish the agent's last request, and for the reader to die. */
const graceMs = 500;
/** Covers a restart of the engine. */
const maxAttempts = 600;

// A service manager may send these to all processes of the agent.
for (const signal of ["SIGTERM", "SIGHUP", "SIGINT"]) process.on(signal, () => {});
process.stdout.on("error", () => {});
const closed = once(process.stdin, "end").catch(() => {});
onLines(process.stdin, (line) => void watch(JSON.parse(line) as WatchedPause));
process.stdout.write("started\n");

async function watch({ targets, limitMs, readerPid }: WatchedPause): Promise<void> {
  for (const file of new Set(targets.flatMap(({ outlivingCgroups }) => outlivingCgroups)))
    await writeFile(file, String(process.pid)).catch(() => {});
  process.stdout.write("armed\n");
  await Promise.race([closed, sleep(limitMs).then(() => sleep(graceMs))]);
  if (readerPid !== undefined) signalProcess(readerPid, "SIGKILL");
  await Promise.all(targets.map(resume));
  process.exit();
}

async function resume(target: ResumeTarget): Promise<void> {
  for (let attempt = 0; attempt < maxAttempts; attempt++) {
    await sleep(graceMs);
    try {
      return await resumeOnce(target);
    } catch (error) {
      // Nothing reads this program's errors. The agent also resumes the container when it recovers.
      if (error instanceof EngineError && error.status === 404) return;
    }
  }
}

async function resumeOnce(target: ResumeTarget): Promise<void> {
  if (target.kind === "docker") {
    const engine = new Engine(target.socketPath);
    const { State } = await engine.call<InspectResponse>({ method: "GET", path: `/containers/${target.engineId}/json` });
    if (State.Status === "paused") await engine.call({ method: "POST", path: `/containers/${target.engineId}/unpause` });
    return;
  }
  const inCgroups = target.cgroupFiles.flatMap((file) => pidsBelow(kernelCgroupFiles, dirname(file), "cgroup.procs"));
  for (const pid of new Set([...inCgroups, ...(await membersOf(target, undefined))])) signalProcess(pid, "SIGCONT");
}
