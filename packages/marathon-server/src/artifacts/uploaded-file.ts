/** The file in a form that a client sends (multipart/form-data, RFC 7578), as it comes: it may be larger than the memory. */

export interface UploadedFile {
  /** As the client calls it. */
  readonly name: string | undefined;
  readonly content: AsyncIterable<Uint8Array>;
}

/** Of the lines above a field's value. */
const mostHeaderBytes = 16 * 1024;
const lineEnd = Buffer.from("\r\n");
const emptyLine = Buffer.from("\r\n\r\n");

/** @returns the first field `file`; undefined: there is none. @throws when the form is broken, also while its content is read */
export async function uploadedFile(body: AsyncIterable<Buffer>, boundary: string): Promise<UploadedFile | undefined> {
  const reader = new MarkReader(body);
  const border = Buffer.from(`\r\n--${boundary}`);
  for await (const _ of reader.until(border)); // What stands before the first field means nothing.
  for (;;) {
    const rest = await reader.line(lineEnd);
    if (rest.startsWith("--")) return undefined;
    const headers = await reader.line(emptyLine);
    const disposition = /^content-disposition:(.*)$/im.exec(headers)?.[1] ?? "";
    if (parameterOf(disposition, "name") === "file")
      return { name: parameterOf(disposition, "filename"), content: reader.until(border) };
    for await (const _ of reader.until(border));
  }
}

function parameterOf(disposition: string, name: string): string | undefined {
  const [, quoted, plain] = new RegExp(`;\\s*${name}=(?:"((?:[^"\\\\]|\\\\.)*)"|([^;\\s]+))`, "i").exec(disposition) ?? [];
  return quoted?.replace(/\\(.)/g, "$1") ?? plain;
}

class MarkReader {
  readonly #source: AsyncIterator<Buffer>;
  /** A border at the very beginning has no line before it. */
  #buffer: Buffer = lineEnd;

  constructor(source: AsyncIterable<Buffer>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  /** All up to the mark, which is taken away as well. */
  async *until(mark: Buffer): AsyncGenerator<Buffer> {
    for (;;) {
      const at = this.#buffer.indexOf(mark);
      if (at !== -1) {
        const last = this.#buffer.subarray(0, at);
        this.#buffer = this.#buffer.subarray(at + mark.length);
        if (last.length > 0) yield last;
        return;
      }
      // The mark may have begun at the end.
      const sure = Math.max(0, this.#buffer.length - mark.length + 1);
      const ready = this.#buffer.subarray(0, sure);
      this.#buffer = this.#buffer.subarray(sure);
      if (ready.length > 0) yield ready;
      await this.#more();
    }
  }

  async line(end: Buffer): Promise<string> {
    while (!this.#buffer.includes(end)) {
      if (this.#buffer.length > mostHeaderBytes) throw new Error("the headers of a form field are too long");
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
