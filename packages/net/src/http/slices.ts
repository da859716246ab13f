/** A body that is generated while it is sent, as pieces of text or bytes. An empty piece lets the writer yield to other work. */
export type StreamedBody = Iterable<string> | Iterable<Uint8Array>;

/** The next data to write, "pause" if the writer should yield, or undefined at the end of the body. */
export type Slice = string | Uint8Array | "pause" | undefined;

/** The size of one text write. Concatenating strings is cheap. The last write of a body may be smaller. */
const sliceChars = 64 * 1024;
/**
 * The size of one binary write. It is smaller than a text write because joining buffers copies them. A piece above this size is
 * written without being copied.
 */
const sliceBytes = 16 * 1024;

/** Joins the pieces of a streamed body into writes of an efficient size. Errors from the body propagate. */
export class Slices {
  readonly #pieces: Iterator<string | Uint8Array>;
  #text = "";
  #bytes: Uint8Array[] = [];
  #size = 0;
  #ended = false;

  constructor(body: StreamedBody) {
    this.#pieces = body[Symbol.iterator]();
  }

  next(): Slice {
    while (!this.#ended && this.#size < (this.#bytes.length > 0 ? sliceBytes : sliceChars)) {
      const piece = this.#pieces.next();
      if (piece.done) this.#ended = true;
      else if (piece.value.length === 0) return "pause";
      else this.#add(piece.value);
    }
    return this.#size === 0 ? undefined : this.#take();
  }

  /** Releases the body's iterator when the rest is no longer needed. */
  stop(): "done" {
    this.#pieces.return?.();
    return "done";
  }

  #add(piece: string | Uint8Array): void {
    if (typeof piece === "string") this.#text += piece;
    else this.#bytes.push(piece);
    this.#size += piece.length;
  }

  #take(): string | Uint8Array {
    const slice =
      this.#text !== "" ? this.#text : this.#bytes.length === 1 ? this.#bytes[0]! : Buffer.concat(this.#bytes, this.#size);
    this.#text = "";
    this.#bytes = [];
    this.#size = 0;
    return slice;
  }
}
