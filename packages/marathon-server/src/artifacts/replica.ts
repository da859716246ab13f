import type { Readable } from "node:stream";

export interface Content {
  readonly sha256: string;
  readonly sizeBytes: number;
}

/** A file that lies in a replica's directory under its own name, because an earlier release or an operator put it there. */
export interface PlainFile extends Content {
  readonly path: string;
  readonly modifiedAtMs: number;
}

export interface Inventory {
  /** By the replica's own clock. */
  readonly takenAtMs: number;
  readonly intact: readonly Content[];
  readonly damaged: readonly string[];
  readonly plainFiles: readonly PlainFile[];
}

/** The content that one Marathon stores. A replica knows no names and decides nothing; the leader directs it. */
export interface Replica {
  readonly address: string;
  inventory(): Promise<Inventory>;
  /** Returns undefined if there is no intact copy. If the copy turns out to be damaged, the stream fails before its last byte. */
  read(sha256: string): Promise<Readable | undefined>;
  /** Resolves when the content is verified and durable. */
  write(content: Content, data: Readable): Promise<void>;
  /** Deletes content unless it was written after the inventory, so that a late request cannot undo a new upload. */
  drop(sha256: string, inventoryAtMs: number): Promise<void>;
  /** Turns a plain file into content without a name, unless the file has changed. */
  absorb(path: string, sha256: string): Promise<void>;
}

export function isSha256(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}
