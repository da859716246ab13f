/** For tests of task logs: reads rotated files, and finds the log writer of a test's own directory. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { expect } from "vitest";
import { findRunningWith, readProcess } from "../src/process/process-table.ts";

/** Returns the lines 1 to `count`, as `seq` prints them. */
export function numberedLines(count: number): string {
  return Array.from({ length: count }, (_, index) => `${index + 1}\n`).join("");
}

/** Returns the rotated files of a stream and its current file, oldest first. */
export function keptOutput(sandboxDir: string, stream = "stdout"): string {
  const paths = Array.from({ length: 101 }, (_, position) => `${sandboxDir}/${stream}${position === 0 ? "" : `.${position}`}`);
  return paths
    .filter((path) => existsSync(path))
    .map((path) => readFileSync(path, "latin1"))
    .toReversed()
    .join("");
}

/** Returns the pids of the log writer whose runtime directory is `directory/run`, and of the shell that restarts it. */
export async function logWriterPids(directory: string): Promise<{ readonly writer: number[]; readonly shell: number[] }> {
  const jobs = `${directory}/run/logs-`;
  return { writer: await findRunningWith(`log-writer-program.js\0${jobs}`), shell: await findRunningWith(`log-writer\0${jobs}`) };
}

export async function killLogWriter(directory: string, { withShell = false } = {}): Promise<void> {
  const { writer, shell } = await logWriterPids(directory);
  expect(writer).toHaveLength(1);
  for (const pid of [...(withShell ? shell : []), ...writer]) process.kill(pid, "SIGKILL");
  await expect.poll(() => hasExited(writer[0]!)).toBe(true);
}

/** The main thread of a killed process may be a zombie already while its other threads still keep the files open. */
function hasExited(pid: number): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).length <= 1 && (readProcess(pid)?.state ?? "Z") === "Z";
  } catch {
    return true;
  }
}
