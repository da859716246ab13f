/**
 * How the Engine sends the output of a container without a terminal: frames of one byte stream number (1 stdout, 2 stderr), three zero
 * bytes, a big-endian 32-bit length, and that many bytes.
 */
export interface OutputFrame {
  readonly stream: "stdout" | "stderr";
  readonly bytes: Buffer;
}

/** The engine splits output at 32 KiB at most; a longer frame means that we are not reading what we think. */
const maxFrameBytes = 1024 * 1024;

export class OutputFrames {
  #rest: Buffer = Buffer.alloc(0);
  readonly #isTerminal: boolean;

  /** @param isTerminal what the container writes to: a terminal's output comes without frames */
  constructor(isTerminal = false) {
    this.#isTerminal = isTerminal;
  }

  /** The frames completed by `chunk`. @throws when the bytes are no such stream */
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
