/**
 * The index of a rotated task log, shared by the log writer and the readers. The index is stored in the sandbox next to the log.
 * For each log file, it records where that file starts within the task's whole output. Files are identified by inode, because
 * rotation changes their names.
 *  The writer updates the index before it renames any file. A reader that opens a file first and reads the index afterwards will
 * therefore always find that file in the index. A log without an index has never been rotated and starts at offset 0.
 */
export const logStreams = ["stdout", "stderr"] as const;
export type LogStream = (typeof logStreams)[number];

/** A longer line is searched in pieces, because a search holds one line of each log in memory. */
export const maxLogLineBytes = 2 ** 20;

export interface LogIndexEntry {
  readonly inode: number;
  /** Number of bytes of the stream that precede this file. */
  readonly offset: number;
}

/**
 * The maximum number of rotated files per log. It is limited because every rotation renames all of them, and a single process
 * rotates the logs of all tasks on an agent.
 */
export const maxRotatedFiles = 100;
/** How many bytes of an index file are read. This is more than an index of `maxRotatedFiles` entries needs. */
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

/** Returns the message that tells a reader how many bytes it missed because of log rotation. */
export function deletedText(bytes: number, name: string): string {
  return `${bytes} bytes of ${name} are not shown: log rotation has deleted them`;
}
