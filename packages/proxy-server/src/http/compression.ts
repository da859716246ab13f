/** Compresses the responses of routes with `compress`. zlib works on other threads. */
import { type BrotliCompress, constants, createBrotliCompress, createGzip, type Gzip } from "node:zlib";
import { listItems, type ResponseHead } from "../backends/response-parser.ts";
import type { ClientRequest, ClientResponse } from "./client-request.ts";
import { headerPairs } from "./header-forms.ts";
import { headerValue, withoutHeaders } from "./headers.ts";

const minBytes = 1_024;
/** A compressor needs up to 2 MB. Further responses are sent as they are. */
const maxCompressors = 64;
let compressors = 0;

const textType =
  /^(?:text\/(?!event-stream)|application\/(?:json|x-ndjson|(?:x-)?javascript|xml|wasm)|font\/[ot]tf|(?!application\/grpc)[^;]*\+(?:json|xml))/i;

export type BodyWriter = Pick<ClientResponse, "write" | "end" | "onceDrained">;

/** Returns the headers for the client, and a writer if the body is to be compressed. */
export function compress(
  request: ClientRequest,
  response: ClientResponse,
  head: ResponseHead,
  headers: string[],
): { readonly headers: string[]; readonly writer?: BodyWriter } {
  const isEligible =
    ![204, 205, 206, 304].includes(head.status) &&
    (head.contentLength ?? minBytes) >= minBytes &&
    textType.test(headerValue(headers, "content-type") ?? "") &&
    headerValue(headers, "content-encoding") === undefined &&
    !itemsOf(headers, "cache-control").includes("no-transform");
  if (!isEligible) return { headers };
  if (!itemsOf(headers, "vary").includes("accept-encoding")) headers.push("Vary", "Accept-Encoding");
  const encoding = preferredEncoding(itemsOf(request.rawHeaders, "accept-encoding"));
  if (!encoding || request.method === "HEAD" || compressors >= maxCompressors) return { headers };
  const etag = headerValue(headers, "etag");
  const kept = withoutHeaders(headers, ["etag", "accept-ranges", "content-md5", "content-digest", "repr-digest"]);
  if (etag) kept.push("ETag", etag.startsWith("W/") ? etag : `W/${etag}`);
  return { headers: [...kept, "Content-Encoding", encoding], writer: new Compressor(response, encoding) };
}

function itemsOf(headers: readonly string[], lowerName: string): string[] {
  return headerPairs(headers).flatMap(([name, value]) => (name.toLowerCase() === lowerName ? listItems(value) : []));
}

function preferredEncoding(accepted: readonly string[]): "br" | "gzip" | undefined {
  const weightOf = (name: string): number | undefined => {
    const item = accepted.find((one) => one.split(";", 1)[0]!.trim() === name);
    return item === undefined ? undefined : Number(/q=([\d.]+)/.exec(item)?.[1] ?? 1);
  };
  const [brotli, gzip] = [weightOf("br") ?? 0, weightOf("gzip") ?? weightOf("*") ?? 0];
  if (brotli > 0 && brotli >= gzip) return "br";
  return gzip > 0 ? "gzip" : undefined;
}

class Compressor implements BodyWriter {
  readonly #stream: BrotliCompress | Gzip;
  readonly #flushKind: number;
  #flush: NodeJS.Immediate | undefined;
  #trailers: readonly string[] | undefined;

  constructor(response: ClientResponse, encoding: "br" | "gzip") {
    const params = { [constants.BROTLI_PARAM_QUALITY]: 4, [constants.BROTLI_PARAM_LGWIN]: 18 };
    const stream = (this.#stream = encoding === "br" ? createBrotliCompress({ params }) : createGzip({ level: 5 }));
    this.#flushKind = encoding === "br" ? constants.BROTLI_OPERATION_FLUSH : constants.Z_SYNC_FLUSH;
    compressors++;
    stream.on("data", (chunk: Buffer) => {
      if (response.write(chunk)) return;
      stream.pause();
      response.onceDrained(() => stream.resume());
    });
    stream.on("end", () => response.end(undefined, this.#trailers));
    stream.on("error", () => response.abort()).on("close", () => compressors--);
    response.onceClosed(() => stream.destroy());
  }

  write(chunk: Buffer): boolean {
    // A streamed response must not wait for more data.
    clearImmediate(this.#flush);
    this.#flush = setImmediate(() => {
      if (this.#stream.writable) this.#stream.flush(this.#flushKind);
    });
    return this.#stream.write(chunk);
  }

  end(lastChunk = "", trailers?: readonly string[]): void {
    this.#trailers = trailers;
    this.#stream.end(lastChunk, "latin1");
  }

  onceDrained(listener: () => void): void {
    this.#stream.once("drain", listener);
  }
}
