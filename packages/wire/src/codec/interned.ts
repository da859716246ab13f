import type { Reader } from "./reader.ts";
import type { Writer } from "./writer.ts";

/** The table size, which must be a power of two. A collision evicts the previous entry, and the default port range alone has 1,001 entries. */
const slots = 4096;
/** The maximum size of a message that is interned. Longer messages are rarely identical. */
const maxBytes = 1024;

interface Entry<M> {
  readonly bytes: Uint8Array;
  readonly message: M;
  isRepeated: boolean;
}

/** The cached encodings of a message that was decoded more than once. */
interface Encodings {
  bytes?: Uint8Array;
  text?: string;
}

/**
 * Interns submessages that thousands of messages repeat, such as the labels and resources of an app's tasks. Equal bytes decode
 * to the same object, which must not be mutated, and its bytes and JSON text are computed once. For 100,000 tasks with ten labels
 * each, this reduces memory and time to a third.
 */
export class Interned<M extends object> {
  readonly #entries: (Entry<M> | undefined)[] = Array.from({ length: slots }, () => undefined);
  /**
   * The cached encodings. Only messages that were decoded more than once have an entry, so unique messages take no space here.
   */
  readonly #encodings = new WeakMap<M, Encodings>();

  read(r: Reader, into: M | undefined, readNew: (r: Reader, into?: M) => M): M {
    // The field occurs a second time, so the two values must be merged. The first value may be shared, so merge into a copy of
    // it.
    if (into !== undefined) return readNew(r, deepCopy(into));
    const { pos: start, end, bytes } = r;
    if (end - start > maxBytes) return readNew(r);
    const slot = hashOf(bytes, start, end) & (slots - 1);
    const known = this.#entries[slot];
    if (known !== undefined && isSame(known.bytes, bytes, start, end)) {
      r.pos = end;
      if (!known.isRepeated) this.#encodings.set(known.message, {});
      known.isRepeated = true;
      return known.message;
    }
    const message = readNew(r);
    if (!r.incomplete) this.#entries[slot] = { bytes: bytes.slice(start, end), message, isRepeated: false };
    return message;
  }

  write(w: Writer, message: M, writeNew: (w: Writer, message: M) => void): void {
    const encodings = this.#encodings.get(message);
    if (encodings?.bytes !== undefined) return w.raw(encodings.bytes);
    const opened = w.open();
    writeNew(w, message);
    if (encodings !== undefined) encodings.bytes = w.since(opened);
  }

  text(message: M, textNew: (message: M) => string): string {
    const encodings = this.#encodings.get(message);
    return encodings === undefined ? textNew(message) : (encodings.text ??= textNew(message));
  }
}

function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = end - start;
  for (let i = start; i < end; i++) hash = (Math.imul(hash, 31) + (bytes[i] as number)) | 0;
  return hash ^ (hash >>> 15);
}

function isSame(known: Uint8Array, bytes: Uint8Array, start: number, end: number): boolean {
  if (known.length !== end - start) return false;
  for (let i = 0; i < known.length; i++) if (known[i] !== bytes[start + i]) return false;
  return true;
}

function deepCopy<T>(value: T): T {
  if (Array.isArray(value)) return value.map(deepCopy) as T;
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([key, held]) => [key, deepCopy(held)])) as T;
}
