/** The files of a repository, for what restic cannot do: finding one of many keys, and replacing a damaged pack. */
export interface Storage {
  /** Returns a text that contains the IDs of all keys. */
  listKeys(): Promise<string>;
  /** @param path as in a directory, such as `data/ab/abc…` */
  read(path: string): Promise<Buffer>;
  write(path: string, content: Buffer): Promise<void>;
  remove(path: string): Promise<void>;
}

/** More than restic's largest pack. */
export const maxFileBytes: number = 160 * 2 ** 20;
/** Enough for a usual pack of 16 MiB at 0.5 Mbit/s. */
export const fileTimeoutMs = 300_000;
