/** Runs `find` on live volumes. */
import { onLines } from "@mesolite/runtime/read-lines";
import { runUnconfined } from "../run-confined.ts";

/** File times come from a clock that lags by up to one timer tick, and some file systems store whole seconds. */
const clockSlackMs = 1_100;

/** Returns the disk space of all files, and of those that have changed since a time. Changes during the scan make it inexact. */
export async function measureFiles(
  paths: readonly string[],
  sinceMs: number,
  signal: AbortSignal,
): Promise<{ readonly totalBytes: number; readonly changedBytes: number }> {
  const { child, exited } = runUnconfined("find", ["-H", ...paths, "-type", "f", "-printf", "%C@ %b\\n"], signal);
  let [totalBytes, changedBytes] = [0, 0];
  onLines(child.stdout, (line) => {
    const [changedSeconds = 0, blocks = 0] = line.split(" ").map(Number);
    totalBytes += blocks * 512;
    if (changedSeconds * 1000 >= sinceMs) changedBytes += blocks * 512;
  });
  await exited;
  return { totalBytes, changedBytes };
}

/**
 * Makes restic's next run read the files that were written since a sync, by updating their ctime. Only the first write to a mapped
 * page after a sync changes a file's times, so such a file can change again without a trace.
 */
export async function markWrittenFiles(paths: readonly string[], syncedAtMs: number, signal: AbortSignal): Promise<void> {
  const since = `@${(syncedAtMs - clockSlackMs) / 1000}`;
  const args = ["-H", ...paths, "-type", "f", "-newermt", since, "-execdir", "touch", "-ach", "{}", "+"];
  const { child, exited } = runUnconfined("find", args, signal);
  child.stdout.resume();
  await exited; // It reports an error for each file that was deleted meanwhile.
}
