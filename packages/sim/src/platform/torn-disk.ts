import { type Put, type Random, sameBytes } from "@mesolite/base";
import { decodeFrame, encodeFrame } from "@mesolite/coordination";
import { Violation } from "../violation.ts";

/** The log is compacted when it reaches this many frames. */
const maxFrames = 1_000;

type Contents = ReadonlyMap<string, Uint8Array>;

/**
 * A process's local disk, modeled as a log of the embedded store's frames. Each commit is one frame and one sync. A crash during
 * a write leaves a torn frame, in which any byte may be missing or zero. Recovery decodes the resulting bytes.
 */
export class TornDisk {
  /** The number of crashes that left a partial frame. */
  tears = 0;
  /** The snapshot that the log starts from, and the log's frames. */
  #base: Contents = new Map();
  #frames: Uint8Array[] = [];
  #firstSequence = 1;
  /** The contents according to all acknowledged commits. */
  readonly #acknowledged = new Map<string, Uint8Array>();
  /**
   * The writes of the commit that was in progress at the crash. After recovery, either all of them or none of them must be
   * present.
   */
  #uncertain: readonly Put[] = [];

  /** Commits synchronously. The writes are durable when this returns. */
  commit(puts: readonly Put[]): void {
    if (puts.length === 0) return;
    this.#frames.push(this.#frame(puts));
    apply(puts, this.#acknowledged);
    if (this.#frames.length >= maxFrames) this.#compact();
  }

  /**
   * Simulates a crash of the process or machine while `puts` are being written.
   * @param isWritten whether the process had written everything and was only waiting for the sync. In that case the machine stays
   * up, so the data reaches the disk
   */
  crashDuring(puts: readonly Put[], random: Random, isWritten = false): void {
    if (puts.length === 0) return;
    const frame = this.#frame(puts);
    const torn = isWritten ? frame : tear(frame, random);
    if (torn.length > 0 && !sameBytes(torn, frame)) this.tears++;
    this.#frames.push(torn);
    this.#uncertain = puts;
  }

  /**
   * Recovers the contents, as after a restart.
   * @throws Violation if an acknowledged commit is lost or a commit is partially present
   */
  read(): Contents {
    const contents = new Map(this.#base);
    let sequence = this.#firstSequence;
    const log = Buffer.concat(this.#frames);
    for (let frame = decodeFrame(log, 0); frame?.sequence === sequence; frame = decodeFrame(log, frame.endOffset)) {
      apply(frame.puts, contents);
      sequence++;
    }
    if (checkContents(contents, this.#acknowledged, this.#uncertain) === "uncertain") apply(this.#uncertain, this.#acknowledged);
    this.#uncertain = [];
    this.#base = contents;
    this.#frames = [];
    this.#firstSequence = sequence;
    return new Map(contents);
  }

  #compact(): void {
    this.#base = new Map(this.#acknowledged);
    this.#firstSequence += this.#frames.length;
    this.#frames = [];
  }

  #frame(puts: readonly Put[]): Uint8Array {
    return encodeFrame(this.#firstSequence + this.#frames.length, puts);
  }
}

/**
 * Checks that a disk holds all acknowledged commits after a crash, and either all or none of the commit in progress.
 * @returns "uncertain" if the commit in progress is present
 */
export function checkContents(found: Contents, acknowledged: Contents, uncertain: readonly Put[]): "acknowledged" | "uncertain" {
  if (isSame(found, acknowledged)) return "acknowledged";
  const more = new Map(acknowledged);
  apply(uncertain, more);
  if (isSame(found, more)) return "uncertain";
  throw new Violation(
    "durability",
    "the contents of a disk do not match the acknowledged commits, with or without the commit in progress",
  );
}

/** Returns the part of the unsynced bytes that reaches the disk: a prefix, possibly with a hole. */
function tear(bytes: Uint8Array, random: Random): Uint8Array {
  const kind = random.pick(["nothing", "all", "some", "holes"] as const);
  if (kind === "all") return bytes;
  if (kind === "nothing") return new Uint8Array(0);
  const torn = bytes.slice(0, 1 + random.int(bytes.length));
  if (kind === "some") return torn;
  // The file's length was persisted before its data, so part of it reads as zeros.
  const from = random.int(torn.length);
  return torn.fill(0, from, from + 1 + random.int(torn.length - from));
}

function apply(puts: readonly Put[], contents: Map<string, Uint8Array>): void {
  for (const { key, value } of puts) {
    if (value) contents.set(key, value);
    else contents.delete(key);
  }
}

function isSame(a: Contents, b: Contents): boolean {
  if (a.size !== b.size) return false;
  for (const [key, value] of a) {
    const other = b.get(key);
    if (!other || !sameBytes(value, other)) return false;
  }
  return true;
}
