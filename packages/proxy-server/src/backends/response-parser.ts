/**
 * Parses one HTTP/1.1 response of an instance (RFC 9112). The proxy writes the headers and the framing again, so it can accept
 * sloppy syntax. A connection is reused for other clients only if the length of the response was unambiguous. The proxy has its own
 * parser because Node's HTTP client doubles the CPU time of a request, and because it must control when each connection is used.
 */
import { unreachable } from "@mesolite/base";

/** The limit for all header lines of a response, including interim responses. It also applies to the trailers. */
export const maxResponseHeaderBytes = 64 * 1024;

export interface ResponseHead {
  readonly status: number;
  /** Names and values alternate. `Content-Length`, `Transfer-Encoding` and `Connection` are not included. */
  readonly headers: readonly string[];
  readonly contentLength: number | undefined;
  /** The lowercase items of the `Connection` header. */
  readonly connectionOptions: readonly string[];
}

export interface ResponseHandler {
  onContinue(): void;
  onEarlyHints(head: ResponseHead): void;
  onResponseHead(head: ResponseHead): void;
  /** The chunk is a view of the buffer that was pushed. */
  onResponseBody(chunk: Buffer): void;
}

type LineState = "status" | "header" | "chunkSize" | "chunkEnd" | "trailer";
type State = LineState | "body" | "chunkData" | "untilClose" | "done";

const statusLine = /^HTTP\/1\.[01] [1-9]\d\d(?: |$)/;
export const token = /^[\w!#$%&'*+.^`|~-]+$/;
export const invalidValueCharacter = /[^\t\x20-\x7e\x80-\xff]/;
const chunkSizeLine = /^0*([\da-f]{1,12})[ \t]*(?:;|$)/i;

/** Lines are decoded in windows of this size, which is cheaper than one call for each line. */
const windowBytes = 512;

export class ResponseParser {
  /** The bytes that followed the response in the last chunk. */
  rest: Buffer | undefined;
  /** Names and values alternate. */
  trailers: string[] | undefined;
  readonly #handler: ResponseHandler;
  readonly #isHeadRequest: boolean;
  #state: State = "status";
  #partialLine = "";
  #lineBytes = 0;
  #remainingBytes = 0;
  #status = 0;
  #keepsAlive = false;
  #headers: string[] = [];
  #contentLength: number | undefined;
  #isChunked = false;
  #isAmbiguous = false;
  /** Whether the previous line was the last of `headers`, which a folded line can continue. */
  #canFold = false;
  #connectionOptions: readonly string[] = [];

  constructor(handler: ResponseHandler, isHeadRequest: boolean) {
    this.#handler = handler;
    this.#isHeadRequest = isHeadRequest;
  }

  get isDone(): boolean {
    return this.#state === "done";
  }

  /** Whether the body has no length, and ends when the server closes the connection. */
  get endsAtClose(): boolean {
    return this.#state === "untilClose";
  }

  get canReuseConnection(): boolean {
    return this.isDone && this.#keepsAlive && !this.#isAmbiguous && this.rest === undefined;
  }

  /** @returns a description of the problem if the response is invalid. The parser must then not be used again. */
  push(chunk: Buffer): string | undefined {
    let window = "";
    let windowStart = 0;
    for (let offset = 0; offset < chunk.length;) {
      const state = this.#state;
      if (state === "done" || state === "untilClose") {
        if (state === "done") this.rest = chunk.subarray(offset);
        else this.#handler.onResponseBody(chunk.subarray(offset));
        return undefined;
      }
      if (state === "body" || state === "chunkData") {
        const end = Math.min(chunk.length, offset + this.#remainingBytes);
        this.#remainingBytes -= end - offset;
        if (this.#remainingBytes === 0) this.#state = state === "body" ? "done" : "chunkEnd";
        this.#handler.onResponseBody(chunk.subarray(offset, end));
        offset = end;
        continue;
      }
      if (offset >= windowStart + window.length) {
        windowStart = offset;
        window = chunk.toString("latin1", offset, offset + windowBytes);
      }
      const start = offset - windowStart;
      const newline = window.indexOf("\n", start);
      const end = newline < 0 ? window.length : newline + 1;
      this.#lineBytes += end - start;
      if (this.#lineBytes > maxResponseHeaderBytes) return `headers larger than ${maxResponseHeaderBytes} bytes`;
      const line = this.#partialLine + window.slice(start, newline < 0 ? end : newline);
      offset = windowStart + end;
      this.#partialLine = newline < 0 ? line : "";
      const problem = newline < 0 ? undefined : this.#onLine(state, line.endsWith("\r") ? line.slice(0, -1) : line);
      if (problem !== undefined) return problem;
      // The greeting of an HTTP/2 or TLS server has no line end.
      if (newline < 0 && state === "status" && !/^[H\r]/.test(line)) return "invalid status line";
    }
    return undefined;
  }

  #onLine(state: LineState, line: string): string | undefined {
    switch (state) {
      case "status":
        if (line === "") return undefined;
        this.#canFold = false;
        if (!statusLine.test(line)) return "invalid status line";
        this.#status = Number(line.slice(9, 12));
        this.#keepsAlive = line[7] === "1";
        this.#state = "header";
        return undefined;
      case "header":
        return line === "" ? this.#onHeadEnd() : this.#onHeader(line);
      case "chunkSize": {
        const size = chunkSizeLine.exec(line)?.[1];
        if (size === undefined) return "invalid chunk size";
        this.#remainingBytes = Number.parseInt(size, 16);
        this.#lineBytes = 0;
        this.#state = this.#remainingBytes === 0 ? "trailer" : "chunkData";
        return undefined;
      }
      case "chunkEnd":
        this.#state = "chunkSize";
        return line === "" ? undefined : "chunk longer than its size";
      case "trailer":
        if (line === "") this.#state = "done";
        else this.#onTrailer(line);
        return undefined;
      default:
        return unreachable(state);
    }
  }

  #onTrailer(line: string): void {
    const name = line.slice(0, Math.max(line.indexOf(":"), 0));
    if (token.test(name) && !invalidValueCharacter.test(line))
      (this.trailers ??= []).push(name, trimSpaces(line, name.length + 1));
  }

  #onHeader(line: string): string | undefined {
    if (invalidValueCharacter.test(line)) return "invalid header";
    const colon = line.indexOf(":");
    const name = line.slice(0, Math.max(colon, 0));
    if (token.test(name)) return this.#onField(name, trimSpaces(line, colon + 1));
    if (/^\s*(?:content-length|transfer-encoding)/i.test(line)) this.#isAmbiguous = true;
    if (line[0] === " " || line[0] === "\t") {
      if (!this.#canFold) return "invalid folded header";
      const [start, more] = [this.#headers.pop()!, trimSpaces(line, 0)];
      this.#headers.push(start && more ? `${start} ${more}` : start + more);
      return undefined;
    }
    if (colon < 0) return "invalid header";
    this.#canFold = false;
    // No client could use a header whose name is still invalid.
    return token.test(trimSpaces(name, 0)) ? this.#onField(trimSpaces(name, 0), trimSpaces(line, colon + 1)) : undefined;
  }

  #onField(name: string, value: string): string | undefined {
    this.#canFold = false;
    switch (name.toLowerCase()) {
      case "content-length": {
        const length = Number.parseInt(value, 10);
        if (!/^(\d{1,15})(?:, *\1)*$/.test(value) || (this.#contentLength ?? length) !== length) return "invalid Content-Length";
        this.#contentLength = length;
        break;
      }
      case "transfer-encoding":
        if (value.toLowerCase() === "identity") this.#isAmbiguous = true;
        else if (this.#isChunked || value.toLowerCase() !== "chunked") return "unsupported Transfer-Encoding";
        else this.#isChunked = true;
        break;
      case "connection":
        this.#connectionOptions = this.#connectionOptions.concat(listItems(value));
        if (this.#connectionOptions.length > maxConnectionOptions) return "invalid Connection header";
        break;
      default:
        this.#headers.push(name, value);
        this.#canFold = true;
    }
    return undefined;
  }

  #onHeadEnd(): string | undefined {
    const status = this.#status;
    const contentLength = this.#isChunked ? undefined : this.#contentLength;
    const connectionOptions = this.#connectionOptions;
    if (status < 200 && status !== 101) {
      if (status === 103) this.#handler.onEarlyHints({ status, headers: this.#headers, contentLength, connectionOptions });
      this.#state = "status";
      this.#headers = [];
      this.#contentLength = undefined;
      this.#isChunked = false;
      this.#connectionOptions = [];
      if (status === 100) this.#handler.onContinue();
      return undefined;
    }
    if (contentLength !== this.#contentLength) this.#isAmbiguous = true;
    this.#keepsAlive = !connectionOptions.includes("close") && (this.#keepsAlive || connectionOptions.includes("keep-alive"));
    this.#remainingBytes = contentLength ?? 0;
    this.#lineBytes = 0;
    const hasNoBody = this.#isHeadRequest || status === 101 || status === 204 || status === 304;
    // A faulty server may send the body that it has announced, and the next client would receive it as a response.
    if (status === 204 && (contentLength || this.#isChunked)) this.#keepsAlive = false;
    if (hasNoBody || contentLength === 0) this.#state = "done";
    else if (this.#isChunked) this.#state = "chunkSize";
    else this.#state = contentLength === undefined ? "untilClose" : "body";
    const length = status === 204 || status === 101 ? undefined : contentLength;
    this.#handler.onResponseHead({ status, headers: this.#headers, contentLength: length, connectionOptions });
    return undefined;
  }
}

/** Every header is compared with each item of the `Connection` header, so their number is limited. */
export const maxConnectionOptions = 16;

/** Splits a header value at commas, into lowercase items. */
export function listItems(value: string): string[] {
  const lower = value.toLowerCase();
  return lower.includes(",") ? lower.split(",").map((item) => item.trim()) : [lower];
}

/** Unlike `trim`, this keeps the byte 0xA0, which can be the end of a UTF-8 character. */
function trimSpaces(line: string, start: number): string {
  let end = line.length;
  while (line[start] === " " || line[start] === "\t") start++;
  while (end > start && (line[end - 1] === " " || line[end - 1] === "\t")) end--;
  return line.slice(start, end);
}
