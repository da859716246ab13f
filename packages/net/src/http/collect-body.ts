import type { IncomingMessage } from "node:http";
import { promisify } from "node:util";
import { brotliDecompress, gunzip, inflate } from "node:zlib";
import { HttpError, type HttpRequest } from "./http-app.ts";

const gunzipAsync = promisify(gunzip);

/** Keyed by Content-Encoding. */
const decompressors: Readonly<Record<string, (bytes: Buffer, options: { maxOutputLength: number }) => Promise<Buffer>>> = {
  gzip: gunzipAsync,
  "x-gzip": gunzipAsync,
  deflate: promisify(inflate),
  br: promisify(brotliDecompress),
};

/**
 * Reads and decompresses a whole request body.
 * @throws HttpError 413 above `maxBytes`, 400 if it is truncated or corrupt, 415 for an unknown encoding
 */
export async function collectBody(request: IncomingMessage, maxBytes: number): Promise<Uint8Array> {
  if (declaresMore(request, maxBytes)) await rejectBody(request, maxBytes);
  const body = await collect(request, maxBytes);
  const encoding = (request.headers["content-encoding"] ?? "").toLowerCase();
  if (encoding === "" || encoding === "identity") return body;
  const decompress = Object.hasOwn(decompressors, encoding) ? decompressors[encoding] : undefined;
  if (!decompress)
    throw new HttpError(415, `Unsupported Content-Encoding "${encoding.slice(0, 40)}": use gzip or an uncompressed body`);
  try {
    return await decompress(body, { maxOutputLength: maxBytes });
  } catch (error) {
    if ((error as { code?: string }).code === "ERR_BUFFER_TOO_LARGE") throw tooLarge(maxBytes);
    throw new HttpError(400, `The body is not valid ${encoding}, as declared by Content-Encoding`);
  }
}

/**
 * Calls a handler that can read at most `maxBytes`. A request that declares more is rejected, also if the handler reads no body.
 * @throws HttpError 413
 */
export function withBodyLimit<T>(
  request: HttpRequest,
  maxBytes: number,
  handle: (request: HttpRequest) => T,
): T | Promise<never> {
  if (declaresMore(request.raw, maxBytes)) return rejectBody(request.raw, maxBytes);
  return handle({ ...request, readBody: (limit = maxBytes) => request.readBody(Math.min(limit, maxBytes)) });
}

function declaresMore({ headers }: IncomingMessage, maxBytes: number): boolean {
  return Number(headers["content-length"] ?? 0) > maxBytes;
}

async function rejectBody(request: IncomingMessage, maxBytes: number): Promise<never> {
  await drainBody(request);
  throw tooLarge(maxBytes);
}

function collect(request: IncomingMessage, maxBytes: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    let refused = false;
    let ended = false; // "close" also fires after a normal "end". This flag avoids creating an Error in that case, because creating one takes longer than handling a small request.
    const broken = (): void => {
      if (!ended && !refused) reject(new HttpError(400, "The connection closed before the body was complete"));
    };
    // If the request is already destroyed, its "close" event has fired and the listener below would never run.
    if (request.destroyed && !request.readableEnded) return broken();
    request.on("data", (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes <= maxBytes) return void chunks.push(chunk);
      chunks.length = 0;
      if (refused) return;
      refused = true;
      void drainBody(request).then(() => reject(tooLarge(maxBytes)));
    });
    request.on("end", () => {
      ended = true;
      if (refused) return;
      resolve(chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks, bytes));
    });
    request.on("error", broken);
    request.on("close", broken);
  });
}

/** The time limit for reading and discarding the rest of a rejected body. */
const drainTimeoutMs = 2_000;

/**
 * Reads and discards the body of a rejected request before the response is sent. If the server closed the connection while the
 * client was still sending, the client would see a connection reset instead of the response. A client that keeps sending beyond
 * the drain timeout still sees the reset.
 */
export function drainBody(request: IncomingMessage): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, drainTimeoutMs);
    const done = (): void => {
      clearTimeout(timer);
      resolve();
    };
    request.once("end", done);
    request.once("close", done);
    request.resume();
  });
}

function tooLarge(maxBytes: number): HttpError {
  // The client may still be sending the body, so the connection cannot be reused.
  return new HttpError(413, `The body is larger than the limit of ${maxBytes} bytes`, { Connection: "close" });
}
