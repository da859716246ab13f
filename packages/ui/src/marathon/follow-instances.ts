import { locale } from "../shared/language.ts";
import { deletedLine, type Page, readPage } from "../shared/read-page.ts";
import { type SandboxFiles, sandboxFiles, sandboxPath } from "../shared/sandbox.ts";
import type { Instance } from "./app.ts";
import { executorOf, instanceName } from "./instance-name.ts";
import type { LogLine } from "./line-queue.ts";

/** A log file of an instance, and the read position in it. */
export interface Source {
  readonly name: string;
  readonly files: SandboxFiles;
  readonly path: string;
  readonly isError: boolean;
  /** The byte offset of the next read, or -1 if nothing has been read yet. */
  at: number;
  /** The incomplete line after the last line break. */
  rest: LogLine | undefined;
}

/** A task whose logs are shown. */
export type LoggedTask = Pick<Instance, "id" | "slaveId" | "stagedAt">;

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
export function sourcesOf(instances: readonly LoggedTask[], frameworkId: string): Source[] {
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
        rest: undefined,
      }));
    });
}

/**
 * Reads the next part of a file.
 * @param initial how to read the output from before the page was opened. `isComplete` includes an unterminated last line.
 * @returns the new lines with ANSI colours, each prefixed with its time and instance name
 */
export async function readNewLines(
  source: Source,
  initial: { readonly maxLines: number; readonly isComplete: boolean },
  signal: AbortSignal,
): Promise<readonly LogLine[]> {
  const { page, notice = "", startsMidLine = false } = await readUnread(source, signal);
  signal.throwIfAborted(); // Do not advance the offset past lines that will never be shown.
  const isOld = source.at < 0;
  source.at = page.next;
  const lines = page.text.split("\n").map((text, index): LogLine => ({ text, timeMs: page.times?.[index] ?? undefined }));
  const [first] = lines;
  if (startsMidLine && lines.length > 1) lines.shift();
  else if (source.rest && first) lines[0] = { ...source.rest, text: source.rest.text + first.text };
  const last = lines.pop();
  source.rest = last?.text && !initial.isComplete ? last : undefined;
  if (last?.text && initial.isComplete) lines.push(last);
  if (notice !== "") lines.unshift({ text: notice, timeMs: lines[0]?.timeMs });
  // A new line without a time is labelled with the time of its arrival.
  return lines
    .slice(isOld ? -initial.maxLines : 0)
    .map(({ text, timeMs }) => ({ text: labelled(source, text, timeMs ?? (isOld ? undefined : Date.now())), timeMs }));
}

/** Formats a line with ANSI codes: the label is dim, and stderr is red unless the line has its own colours. */
function labelled({ name, isError }: Source, line: string, timeMs: number | undefined): string {
  const time = timeMs === undefined ? "" : timeText(timeMs);
  return `\u001b[0;2m${time.padStart(8)} ${name}\u001b[0m ${isError && !line.includes("\u001b") ? `\u001b[31m${line}` : line}\n`;
}

const clock = { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" } as const;
const timeFormat = new Intl.DateTimeFormat(locale, clock);
const dateFormat = new Intl.DateTimeFormat(locale, { month: "short", day: "numeric", ...clock });

/** The date is omitted for today. */
function timeText(timeMs: number): string {
  return (new Date(timeMs).toDateString() === new Date().toDateString() ? timeFormat : dateFormat).format(timeMs);
}

interface Unread {
  readonly page: Page;
  /** A line that reports deleted output before the page. */
  readonly notice?: string;
  /** Whether the page starts at an arbitrary offset, so that its first line is incomplete. */
  readonly startsMidLine?: boolean;
}

async function readUnread({ files, path, at }: Source, signal: AbortSignal): Promise<Unread> {
  const size = (await files.read(path, -1, 0, signal)).offset;
  const from = at < 0 || size < at ? Math.max(0, size - initialBytes) : at;
  if (size === from) return { page: { text: "", offset: size, next: size } };
  const page = await readPage(files, path, from, size, signal, true);
  if (page.offset <= from) return { page, startsMidLine: from > 0 && from !== at };
  // Log rotation has deleted data that this view has not read yet. Skip to near the end of the log, because the oldest remaining
  // file is the next one to be deleted.
  const resumeAt = Math.max(page.offset, size - initialBytes);
  const resumed = resumeAt < size ? await readPage(files, path, resumeAt, size, signal, true) : page;
  return { page: resumed, notice: from === at ? deletedLine(resumed.offset - from).trim() : "" };
}
