import { spawn } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { membersOf, stopMembers } from "../process/container-processes.ts";
import { readProcess } from "../process/process-table.ts";
import { startPauseWatchdog } from "./pause-watchdog.ts";

test("after the limit, the watchdog kills the reader, and then resumes the container", async () => {
  const supervisor = spawn("sh", ["-c", "sleep 100; :", "watched"], { detached: true });
  const reader = spawn("sleep", ["100"]);
  const container = { containerId: "watched", pid: supervisor.pid! };
  const watchdog = startPauseWatchdog();
  onTestFinished(() => {
    watchdog.stop();
    reader.kill();
    process.kill(-container.pid, "SIGKILL");
  });
  const states = async () => (await membersOf(container, undefined)).map((pid) => readProcess(pid)?.state);
  await expect.poll(states).toEqual(["S"]);
  await stopMembers(container, undefined);
  const target = { kind: "process", ...container, cgroupFiles: [], outlivingCgroups: [] } as const;
  await watchdog.arm({ targets: [target], limitMs: 1, readerPid: reader.pid });
  await expect.poll(states).toEqual(["S"]);
  expect(reader.signalCode).toBe("SIGKILL");
});
