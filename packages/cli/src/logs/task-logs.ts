import { deletedText } from "@mesolite/base";
import type { Addresses } from "../cluster/addresses.ts";
import { marathonId, shortId, type Task } from "../cluster/task.ts";
import { type LogFile, logFile, type LogName, LogProblem, pageBytes, startOfLines } from "./log-file.ts";
import { type LogOutput, logOutput } from "./log-output.ts";
import { note } from "./note.ts";

/** The read position in one log file of a task. */
export interface Reading {
  readonly file: LogFile;
  readonly output: LogOutput;
  next: number;
}

export interface OpenedTask {
  readonly task: Task;
  readonly readings: readonly Reading[];
}

/** Selects the streams and lines to print, and their format. */
export interface LogChoice extends Addresses {
  readonly stdout?: true;
  readonly stderr?: true;
  /** Milliseconds since the epoch. */
  readonly since?: number;
  readonly until?: number;
  readonly grep?: string;
  readonly ignoreCase?: true;
  readonly timestamps?: true;
}

export function openTask(task: Task, options: LogChoice): OpenedTask {
  const names: readonly LogName[] =
    options.stdout === options.stderr ? ["stdout", "stderr"] : [options.stderr ? "stderr" : "stdout"];
  return {
    task,
    readings: names.map((name) => ({ file: logFile(task, name, options), output: outputOf(name, options), next: 0 })),
  };
}

/** If both logs are selected, each goes to the stream of its name, as in `docker logs`. A single log goes to stdout. */
export function outputOf(name: LogName, { stdout, stderr }: LogChoice): LogOutput {
  const to = stdout === stderr ? process[name] : process.stdout;
  return logOutput({ to, isTerminal: to.isTTY, isRed: to === process.stderr && to.isTTY && !process.env["NO_COLOR"] });
}

/** Returns the app of a task as a path, also for a job. */
export function pathOfTask(id: string): string | undefined {
  const appId = marathonId(id)?.appId;
  return appId?.startsWith("/") ? appId : appId && `/${appId.replaceAll(".", "/")}`;
}

/** Returns the prefix of a task's lines, which in a project starts with the service. */
export function labelIn(scope: string, id: string): string {
  const path = pathOfTask(id);
  return `${path?.startsWith(`${scope}/`) ? `${path.slice(scope.length + 1)} ` : ""}${shortId({ id })}`;
}

/** Prints the last lines of each log of a task. Returns whether anything was printed. */
export async function printTail({ task, readings }: OpenedTask, tail: number): Promise<boolean> {
  let isSilent = true;
  const downloads = tail === Number.POSITIVE_INFINITY ? readings.map(({ file }) => file.download()) : [];
  void Promise.allSettled(downloads);
  for (const [index, reading] of readings.entries()) {
    const download = downloads[index];
    const { file } = reading;
    try {
      if (download) {
        await printWhole(reading, download);
        if (reading.next > 0) isSilent = false;
      } else {
        const size = await file.size();
        const begin = await startOfLines(file, tail, size);
        reading.next = begin;
        await readUntil(size, reading);
        if (reading.next > begin) isSilent = false;
      }
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      isSilent = false;
      noteUnreadable(task, reading, error);
      if (error instanceof LogProblem && error.isForbidden) break;
    }
  }
  return !isSilent;
}

/** A denied log fails the command. The command still continues, because the caller may have access to the logs of other tasks. */
export function noteUnreadable(task: Task, { file }: Reading, error: Error): void {
  note(`cannot read ${file.name} of ${shortId(task)}: ${error.message}`);
  if (error instanceof LogProblem && error.isForbidden) process.exitCode = 1;
}

/**
 * Prints the whole log unchanged. If a slow reader such as a pager stalls the download until the connection
 * closes, the rest of the log is read page by page.
 */
async function printWhole(reading: Reading, download: ReturnType<LogFile["download"]>): Promise<void> {
  const { start, chunks } = await download;
  reading.next = start;
  noteDeleted(reading, start);
  try {
    for await (const chunk of chunks) {
      await reading.output.write(chunk);
      reading.next += chunk.length;
    }
  } catch {
    await printNewOutput(reading);
  }
}

/** Flushes unterminated last lines. */
export async function closeTask({ readings }: OpenedTask): Promise<void> {
  for (const { output } of readings) await output.end();
}

/**
 * Prints new output, but stops at the size that the file had when the call began. Otherwise a fast-growing file could keep the
 * other logs from being printed.
 */
export async function printNewOutput(reading: Reading): Promise<void> {
  await readUntil(await currentSize(reading), reading);
}

/** Returns the size of the log, and moves the read position to the start if the log was truncated. */
export async function currentSize(reading: Reading): Promise<number> {
  const size = await reading.file.size();
  // Start over if the file was truncated. A smaller size does not prove truncation, because a restarting agent that cannot find
  // the file also yields size 0. Confirm the truncation with a read.
  if (size < reading.next && (await reading.file.read(reading.next, 1)).next === 0) reading.next = 0;
  return size;
}

async function readUntil(size: number, reading: Reading): Promise<void> {
  while (reading.next < size) {
    const { text, next, deletedBytes = 0 } = await reading.file.read(reading.next, Math.min(pageBytes, size - reading.next));
    if (next === reading.next) return;
    reading.next = next;
    noteDeleted(reading, deletedBytes);
    await reading.output.write(Buffer.from(text));
  }
}

export function noteDeleted({ file }: Reading, bytes: number, label?: string): void {
  if (bytes > 0) note(deletedText(bytes, label === undefined ? file.name : `${file.name} of ${label}`));
}
