/**
 * The engine's output format for a container without a terminal. Each frame has a one-byte stream number (1 for stdout, 2 for
 * stderr), three zero bytes, a big-endian 32-bit length, and that many bytes of data.
 */
export interface OutputFrame {
  readonly stream: "stdout" | "stderr";
  readonly bytes: Buffer;
  /** When the container wrote the bytes. Only output from the engine's log has a time. */
  readonly timeMs?: number;
}

/**
 * The maximum size of a frame. The engine's frames are at most 32 KiB, so a much longer one means that the stream is corrupt or
 * in another format.
 */
const maxFrameBytes = 1024 * 1024;

export class OutputFrames {
  #rest: Buffer = Buffer.alloc(0);
  readonly #isTerminal: boolean;

  /** @param isTerminal whether the container writes to a terminal, whose output is not framed */
  constructor(isTerminal = false) {
    this.#isTerminal = isTerminal;
  }

  /**
   * Returns the frames that `chunk` completes.
   * @throws if the bytes are not a valid output stream
   */
  push(chunk: Buffer): readonly OutputFrame[] {
    if (this.#isTerminal) return [{ stream: "stdout", bytes: chunk }];
    const data = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const frames: OutputFrame[] = [];
    let offset = 0;
    while (data.length - offset >= 8) {
      const length = data.readUInt32BE(offset + 4);
      if (length > maxFrameBytes) throw new Error(`the Docker Engine sent an oversized output frame of ${length} bytes`);
      if (data.length - offset - 8 < length) break;
      frames.push({ stream: data[offset] === 2 ? "stderr" : "stdout", bytes: data.subarray(offset + 8, offset + 8 + length) });
      offset += 8 + length;
    }
    this.#rest = data.subarray(offset);
    return frames;
  }
}
