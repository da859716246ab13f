/** A file in a multipart/form-data body (RFC 7578). It is streamed, because it may not fit in memory. */

export interface UploadedFile {
  /** The file name that the client sent. */
  readonly name: string | undefined;
  readonly content: AsyncIterable<Uint8Array>;
}

/** Maximum size of the headers of one form field. */
const maxHeaderBytes = 16 * 1024;
const lineEnd = Buffer.from("\r\n");
const emptyLine = Buffer.from("\r\n\r\n");

/**
 * @returns the first field named `file`, or undefined if there is none
 * @throws if the form is malformed, also while the content is being read
 */
export async function uploadedFile(body: AsyncIterable<Buffer>, boundary: string): Promise<UploadedFile | undefined> {
  const reader = new MarkReader(body);
  const delimiter = Buffer.from(`\r\n--${boundary}`);
  for await (const _ of reader.until(delimiter)); // Skip the preamble.
  for (;;) {
    const rest = await reader.line(lineEnd);
    if (rest.startsWith("--")) return undefined;
    const headers = await reader.line(emptyLine);
    const disposition = /^content-disposition:(.*)$/im.exec(headers)?.[1] ?? "";
    if (parameterOf(disposition, "name") === "file")
      return { name: parameterOf(disposition, "filename"), content: reader.until(delimiter) };
    for await (const _ of reader.until(delimiter));
  }
}

function parameterOf(disposition: string, name: string): string | undefined {
  const [, quoted, plain] = new RegExp(`;\\s*${name}=(?:"((?:[^"\\\\]|\\\\.)*)"|([^;\\s]+))`, "i").exec(disposition) ?? [];
  return quoted?.replace(/\\(.)/g, "$1") ?? plain;
}

class MarkReader {
  readonly #source: AsyncIterator<Buffer>;
  /**
   * The unread data. It initially holds a line break, because the boundary is searched for with its preceding line break, and the
   * first boundary of a body has none.
   */
  #buffer: Buffer = lineEnd;

  constructor(source: AsyncIterable<Buffer>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  /** Yields everything up to the mark, and consumes the mark. */
  async *until(mark: Buffer): AsyncGenerator<Buffer> {
    for (;;) {
      const at = this.#buffer.indexOf(mark);
      if (at !== -1) {
        const last = this.#buffer.subarray(0, at);
        this.#buffer = this.#buffer.subarray(at + mark.length);
        if (last.length > 0) yield last;
        return;
      }
      // The end of the buffer may hold the start of the mark.
      const sure = Math.max(0, this.#buffer.length - mark.length + 1);
      const ready = this.#buffer.subarray(0, sure);
      this.#buffer = this.#buffer.subarray(sure);
      if (ready.length > 0) yield ready;
      await this.#more();
    }
  }

  async line(end: Buffer): Promise<string> {
    while (!this.#buffer.includes(end)) {
      if (this.#buffer.length > maxHeaderBytes) throw new Error("the headers of a form field are too long");
      await this.#more();
    }
    const at = this.#buffer.indexOf(end);
    const text = this.#buffer.toString("utf8", 0, at);
    this.#buffer = this.#buffer.subarray(at + end.length);
    return text;
  }

  async #more(): Promise<void> {
    const next = await this.#source.next();
    if (next.done) throw new Error("the form has no closing boundary");
    this.#buffer = this.#buffer.length === 0 ? next.value : Buffer.concat([this.#buffer, next.value]);
  }
}
