/**
 * The index of a rotated task log, shared by the log writer and the readers. It lies in the sandbox beside the log, and records at which
 * offset of the whole stream each file starts. Files are identified by inode, because rotation changes their names.
 *
 * The writer replaces the index before it renames any file. A reader that opens a file and then reads the index therefore finds the file
 * there. A log without an index has never been rotated and starts at offset 0.
 */
export const logStreams = ["stdout", "stderr"] as const;
export type LogStream = (typeof logStreams)[number];

export interface LogIndexEntry {
  readonly inode: number;
  /** Number of bytes of the stream that precede this file. */
  readonly offset: number;
}

/** Every rotation renames all rotated files, and one process rotates the logs of all tasks of an agent. */
export const maxRotatedFiles = 100;
/** More than an index of `maxRotatedFiles` needs. Readers ignore the rest. */
export const maxLogIndexBytes = 16_384;

export function logIndexName(stream: LogStream): string {
  return `.${stream}.index`;
}

/** Returns `stdout` for position 0, `stdout.1` for the newest rotated file, and so on. */
export function logFileName(stream: LogStream, position: number): string {
  return position === 0 ? stream : `${stream}.${position}`;
}

/** Returns the entries, newest first. The task can write to the index, so invalid content counts as no index. */
export function parseLogIndex(text: string): readonly LogIndexEntry[] {
  let entries: unknown;
  try {
    entries = JSON.parse(text);
  } catch {
    return [];
  }
  // Besides the rotated files, an index lists the current file and the file that the last rotation deleted.
  if (!Array.isArray(entries) || entries.length > maxRotatedFiles + 2 || !entries.every(isEntry)) return [];
  return entries.every(({ offset }, position, all) => offset <= (all[position - 1]?.offset ?? offset)) ? entries : [];
}

function isEntry(value: unknown): value is LogIndexEntry {
  const { inode, offset = -1 } = (value ?? {}) as Partial<LogIndexEntry>;
  return typeof inode === "number" && Number.isInteger(offset) && offset >= 0 && offset < 2 ** 52;
}

/** The message for a reader that has skipped bytes. */
export function deletedText(bytes: number, name: string): string {
  return `${bytes} bytes of ${name} are not shown: log rotation has deleted them`;
}
