/** Data from the peer cannot be parsed as the expected record. The connection is unusable afterwards. */
export class JuteError extends Error {
  override readonly name = "JuteError";
}

/** Reads jute (see `JuteWriter`). Throws {@link JuteError} instead of reading past the end. */
export class JuteReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get remaining(): number {
    return this.#bytes.length - this.#at;
  }

  int(): number {
    return this.#bytes.readInt32BE(this.#take(4, "an int"));
  }

  long(): bigint {
    return this.#bytes.readBigInt64BE(this.#take(8, "a long"));
  }

  skip(bytes: number): void {
    this.#take(bytes, "a record");
  }

  bool(): boolean {
    return this.#bytes[this.#take(1, "a boolean")] !== 0;
  }

  /** Reads a string. Null is returned as "". */
  text(): string {
    const length = this.#length("a string");
    const at = this.#take(length, "a string");
    return this.#bytes.toString("utf8", at, at + length);
  }

  /** Reads a copy of a byte buffer. Null, which is the data of a node created without any, is returned as empty. */
  buffer(): Uint8Array {
    const length = this.#length("a buffer");
    const at = this.#take(length, "a buffer");
    // Small buffers share one allocation. A million separate allocations would cause garbage collections of over a second.
    const copy = Buffer.from(this.#bytes.subarray(at, at + length));
    return new Uint8Array(copy.buffer, copy.byteOffset, length);
  }

  list<T>(read: () => T): T[] {
    const count = this.#length("a vector");
    // Each element takes at least one byte, so reject an impossible count before allocating.
    if (count > this.remaining)
      throw new JuteError(`a vector of ${count} elements does not fit in the remaining ${this.remaining} bytes`);
    const items: T[] = [];
    for (let i = 0; i < count; i++) items.push(read());
    return items;
  }

  #length(what: string): number {
    const length = this.int();
    if (length < -1) throw new JuteError(`${what} has the invalid length ${length}`);
    return Math.max(0, length);
  }

  #take(size: number, what: string): number {
    if (size > this.remaining) throw new JuteError(`${what} needs ${size} bytes, but only ${this.remaining} remain`);
    const at = this.#at;
    this.#at += size;
    return at;
  }
}
