import { deletedText } from "@mesolite/base";
import type { Addresses } from "../cluster/addresses.ts";
import { shortId, type Task } from "../cluster/task.ts";
import { type LogFile, logFile, type LogName, pageBytes, startOfLines } from "./log-file.ts";
import { type LogOutput, logOutput } from "./log-output.ts";
import { note } from "./note.ts";

/** One file of one task, read up to `next`. */
interface Reading {
  readonly file: LogFile;
  readonly output: LogOutput;
  next: number;
}

export interface OpenedTask {
  readonly task: Task;
  readonly readings: readonly Reading[];
}

/** Which files: both, or one that is chosen. */
export interface LogChoice extends Addresses {
  readonly stdout?: true;
  readonly stderr?: true;
}

export function openTask(task: Task, options: LogChoice): OpenedTask {
  const names: readonly LogName[] =
    options.stdout === options.stderr ? ["stdout", "stderr"] : [options.stderr ? "stderr" : "stdout"];
  const readings = names.map((name) => {
    // Both at once go where a program's own would go, as docker logs has it; one alone is what was asked for.
    const to = names.length === 2 ? process[name] : process.stdout;
    const isRed = names.length === 2 && name === "stderr" && to.isTTY && !process.env["NO_COLOR"];
    return { file: logFile(task, name, options), output: logOutput({ to, isTerminal: to.isTTY, isRed }), next: 0 };
  });
  return { task, readings };
}

/** Prints the last lines of all files of a task. Returns whether there was anything to say. */
export async function printEnd({ task, readings }: OpenedTask, tail: number, label: string | undefined): Promise<boolean> {
  let isSilent = true;
  for (const reading of readings) {
    const { file } = reading;
    try {
      if (tail === Number.POSITIVE_INFINITY) {
        await printWhole(reading, label);
        if (reading.next > 0) isSilent = false;
      } else {
        const size = await file.size();
        const begin = await startOfLines(file, tail, size);
        reading.next = begin;
        await readUntil(size, reading, label);
        if (reading.next > begin) isSilent = false;
      }
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      isSilent = false;
      note(`cannot read ${file.name} of ${shortId(task)}: ${error.message}`);
    }
  }
  return !isSilent;
}

/** At once, and byte for byte. Who reads slowly, as in a pager, loses the connection in the end: then page by page from there on. */
async function printWhole(reading: Reading, label: string | undefined): Promise<void> {
  const { start, chunks } = await reading.file.download();
  reading.next = start;
  noteDeleted(reading, start, label);
  try {
    for await (const chunk of chunks) {
      await reading.output.write(chunk, label);
      reading.next += chunk.length;
    }
  } catch {
    await readOn(reading, label);
  }
}

/** Prints the last lines that have no end. */
export async function closeTask({ readings }: OpenedTask, label: string | undefined): Promise<void> {
  for (const { output } of readings) await output.end(label);
}

/** Prints what has come since, up to the end that the file has now: one that grows faster than it is read must not keep others waiting. */
export async function readOn(reading: Reading, label: string | undefined): Promise<void> {
  const size = await reading.file.size();
  // The size is also 0 while a restarting agent cannot find the file. Only a read can tell that from truncation.
  if (size < reading.next && (await reading.file.read(reading.next, 1)).next === 0) reading.next = 0;
  await readUntil(size, reading, label);
}

async function readUntil(size: number, reading: Reading, label: string | undefined): Promise<void> {
  while (reading.next < size) {
    const { text, next, deletedBytes = 0 } = await reading.file.read(reading.next, Math.min(pageBytes, size - reading.next));
    if (next === reading.next) return;
    reading.next = next;
    noteDeleted(reading, deletedBytes, label);
    await reading.output.write(Buffer.from(text), label);
  }
}

function noteDeleted({ file }: Reading, bytes: number, label: string | undefined): void {
  if (bytes > 0) note(deletedText(bytes, label === undefined ? file.name : `${file.name} of ${label}`));
}
