import { deletedLine, readPage } from "../shared/read-page.ts";
import { type SandboxFiles, sandboxFiles, sandboxPath } from "../shared/sandbox.ts";
import type { Instance } from "./app.ts";
import { executorOf, instanceName } from "./instance-name.ts";

/** A log file of an instance, and the read position in it. */
export interface Source {
  readonly name: string;
  readonly files: SandboxFiles;
  readonly path: string;
  readonly isError: boolean;
  /** The byte offset of the next read, or -1 if nothing has been read yet. */
  at: number;
  /** The incomplete line after the last line break. */
  rest: string;
}

/** The number of existing bytes to load from each file when the page opens. */
const initialBytes = 8192;
/**
 * The maximum number of instances to follow, newest first. Each instance has two log files, and each file needs one request per
 * second.
 */
export const maxInstances = 12;

/**
 * Returns the log files of the newest instances.
 * @param frameworkId Marathon's framework id
 */
export function sourcesOf(instances: readonly Instance[], frameworkId: string): Source[] {
  return instances
    .filter(({ slaveId }) => slaveId !== undefined)
    .toSorted((a, b) => (b.stagedAt ?? "").localeCompare(a.stagedAt ?? ""))
    .slice(0, maxInstances)
    .flatMap(({ id, slaveId = "" }) => {
      const executor = executorOf(id);
      const directory = sandboxPath(frameworkId, executor.id) + executor.directory;
      return ["stdout", "stderr"].map((file) => ({
        name: instanceName(id),
        files: sandboxFiles("../", slaveId),
        path: `${directory}/${file}`,
        isError: file === "stderr",
        at: -1,
        rest: "",
      }));
    });
}

/**
 * Reads the next part of a file.
 * @param maxInitialLines the maximum number of lines to return from before the page was opened
 * @returns the new lines with ANSI colours, each prefixed with its arrival time and instance name
 */
export async function readNewLines(source: Source, time: string, maxInitialLines: number, signal: AbortSignal): Promise<string> {
  const { text, at } = await readUnread(source, signal);
  signal.throwIfAborted(); // Do not advance the offset past lines that will never be shown.
  const isOld = source.at < 0;
  source.at = at;
  const lines = linesOf(source, text).slice(isOld ? -maxInitialLines : 0);
  return lines.map((line) => labelled(source, line, isOld ? "" : time)).join("");
}

/** Returns the complete lines, and buffers an incomplete last line for the next read. */
function linesOf(source: Pick<Source, "rest">, text: string): string[] {
  const lines = (source.rest + text).split("\n");
  (source as { rest: string }).rest = lines.pop() ?? "";
  return lines;
}

/** Formats a line with ANSI codes: the label is dim, and stderr is red unless the line has its own colours. */
function labelled({ name, isError }: Source, line: string, time: string): string {
  return `\u001b[0;2m${time.padStart(8)} ${name}\u001b[0m ${isError && !line.includes("\u001b") ? `\u001b[31m${line}` : line}\n`;
}

/** Returns the unread part of a file and the new read position. */
async function readUnread(
  { files, path, at }: Source,
  signal: AbortSignal,
): Promise<{ readonly text: string; readonly at: number }> {
  const size = (await files.read(path, -1, 0, signal)).offset;
  const from = at < 0 || size < at ? Math.max(0, size - initialBytes) : at;
  if (size === from) return { text: "", at: size };
  let page = await readPage(files, path, from, size, signal);
  if (page.offset > from) {
    // Log rotation has deleted data that this view has not read yet. Skip to near the end of the log, because the oldest
    // remaining file is the next one to be deleted.
    const resumeAt = Math.max(page.offset, size - initialBytes);
    page = resumeAt < size ? await readPage(files, path, resumeAt, size, signal) : page;
    return { text: (from === at ? deletedLine(page.offset - from) : "") + page.text, at: page.next };
  }
  // A read that starts in the middle of a file begins with a partial line, which is dropped.
  return { text: from > 0 && from !== at ? page.text.slice(page.text.indexOf("\n") + 1) : page.text, at: page.next };
}
