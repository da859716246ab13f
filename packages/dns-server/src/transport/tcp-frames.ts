/** DNS over TCP: each message follows its length as a 16-bit number. */
import { ByteQueue } from "@mesolite/wire";

export function frame(message: Buffer): Buffer {
  const framed = Buffer.allocUnsafe(2 + message.length);
  framed.writeUInt16BE(message.length);
  message.copy(framed, 2);
  return framed;
}

/** Finds the messages in a stream that arrives in arbitrary pieces. */
export class FrameReader {
  readonly #queue = new ByteQueue();
  #expectedBytes: number | undefined;

  push(chunk: Uint8Array): void {
    this.#queue.push(chunk);
  }

  /** Returns the next complete message, if there is one. */
  next(): Buffer | undefined {
    this.#expectedBytes ??= this.#take(2)?.readUInt16BE();
    const message = this.#expectedBytes === undefined ? undefined : this.#take(this.#expectedBytes);
    if (message) this.#expectedBytes = undefined;
    return message;
  }

  #take(count: number): Buffer | undefined {
    const bytes = this.#queue.take(count);
    return bytes && Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }
}
