import { deletedLine, readPage } from "../shared/read-page.ts";
import { type SandboxFiles, sandboxFiles, sandboxPath } from "../shared/sandbox.ts";
import type { Instance } from "./app.ts";
import { executorOf, instanceName } from "./instance-name.ts";

/** What an instance writes to, and how far it was read. */
export interface Source {
  readonly name: string;
  readonly files: SandboxFiles;
  readonly path: string;
  readonly isError: boolean;
  /** -1: nothing read yet. */
  at: number;
  /** What came after the last line end. */
  rest: string;
}

/** Of each file so much from before the page was opened. */
const firstBytes = 8192;
/** Each instance has two files, each a question a second: of more instances the newest speak. */
export const mostInstances = 12;

/** The files of the newest instances. @param frameworkId Marathon's */
export function sourcesOf(instances: readonly Instance[], frameworkId: string): Source[] {
  return instances
    .filter(({ slaveId }) => slaveId !== undefined)
    .toSorted((a, b) => (b.stagedAt ?? "").localeCompare(a.stagedAt ?? ""))
    .slice(0, mostInstances)
    .flatMap(({ id, slaveId = "" }) => {
      const executor = executorOf(id);
      const folder = sandboxPath(frameworkId, executor.id) + executor.folder;
      return ["stdout", "stderr"].map((file) => ({
        name: instanceName(id),
        files: sandboxFiles("../", slaveId),
        path: `${folder}/${file}`,
        isError: file === "stderr",
        at: -1,
        rest: "",
      }));
    });
}

/**
 * Reads on in a file. @returns what came, line by line, each with its time of arrival and its instance, in the colours of terminals
 * @param mostOld so many lines of before the page was opened are enough
 */
export async function readNews(source: Source, time: string, mostOld: number, signal: AbortSignal): Promise<string> {
  const { text, at } = await readOn(source, signal);
  signal.throwIfAborted(); // Nothing is taken as read that nobody gets to see.
  const isOld = source.at < 0;
  source.at = at;
  const lines = linesOf(source, text).slice(isOld ? -mostOld : 0);
  return lines.map((line) => labelled(source, line, isOld ? "" : time)).join("");
}

/** Whole lines; what is unfinished waits for its end. */
function linesOf(source: Pick<Source, "rest">, text: string): string[] {
  const lines = (source.rest + text).split("\n");
  (source as { rest: string }).rest = lines.pop() ?? "";
  return lines;
}

/** The label is faint, and a line of stderr red unless it has colours of its own: in the codes that terminals know. */
function labelled({ name, isError }: Source, line: string, time: string): string {
  return `\u001b[0;2m${time.padStart(8)} ${name}\u001b[0m ${isError && !line.includes("\u001b") ? `\u001b[31m${line}` : line}\n`;
}

/** What a file has beyond what was read, and how far that is. */
async function readOn({ files, path, at }: Source, signal: AbortSignal): Promise<{ readonly text: string; readonly at: number }> {
  const size = (await files.read(path, -1, 0, signal)).offset;
  const from = at < 0 || size < at ? Math.max(0, size - firstBytes) : at;
  if (size === from) return { text: "", at: size };
  let page = await readPage(files, path, from, size, signal);
  if (page.offset > from) {
    // The page fell behind. It continues near the end, because the oldest file is the next to be deleted.
    const resumeAt = Math.max(page.offset, size - firstBytes);
    page = resumeAt < size ? await readPage(files, path, resumeAt, size, signal) : page;
    return { text: (from === at ? deletedLine(page.offset - from) : "") + page.text, at: page.next };
  }
  // The first line from the middle of a file is only the end of one.
  return { text: from > 0 && from !== at ? page.text.slice(page.text.indexOf("\n") + 1) : page.text, at: page.next };
}
