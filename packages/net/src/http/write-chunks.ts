import type { ServerResponse } from "node:http";
import { isChunked } from "../node-internals.ts";

/** Below this length, copying a piece costs less than passing it and its framing to the kernel as three buffers. */
const maxCopiedLength = 16 * 1024;
const crlf = 0x0d0a;

/**
 * Writes each piece of a streamed response as its own HTTP chunk, because some clients treat each chunk as one event. Node.js
 * merges all writes of one event loop iteration into one chunk, so this function encodes the chunks itself and
 * sends them in one socket write. The headers must already have been sent (`flushHeaders`).
 * @param taken called when all pieces have been written or the connection has failed
 * @returns false if the socket buffer is full, in which case the caller should wait for `taken`
 */
export function writeChunks(
  response: ServerResponse,
  pieces: readonly (Uint8Array | string)[],
  taken?: (error?: Error | null) => void,
): boolean {
  const { socket } = response;
  const callback = (i: number) => (i === pieces.length - 1 ? taken : undefined);
  let isFree = true;
  if (!socket || !isChunked(response)) {
    // The client uses HTTP/1.0, or has pipelined this request behind an unfinished one.
    for (const [i, piece] of pieces.entries()) isFree = response.write(piece, callback(i));
    return isFree;
  }
  if (pieces.length > 1 && pieces.every(({ length }) => length < maxCopiedLength)) return socket.write(joinChunks(pieces), taken);
  socket.cork();
  for (const [i, piece] of pieces.entries()) {
    socket.write(`${Buffer.byteLength(piece).toString(16)}\r\n`, "latin1");
    socket.write(piece);
    isFree = socket.write("\r\n", "latin1", callback(i));
  }
  socket.uncork();
  return isFree;
}

function joinChunks(pieces: readonly (Uint8Array | string)[]): Buffer {
  const sizes = pieces.map((piece) => Buffer.byteLength(piece));
  const framingBytes = (maxCopiedLength * 3).toString(16).length + 4; // A character takes at most three bytes.
  const joined = Buffer.allocUnsafe(sizes.reduce((sum, size) => sum + size + framingBytes, 0));
  let at = 0;
  for (const [i, piece] of pieces.entries()) {
    const size = sizes[i] ?? 0;
    for (const digit of size.toString(16)) joined[at++] = digit.charCodeAt(0);
    at = joined.writeUInt16BE(crlf, at);
    if (typeof piece === "string") joined.write(piece, at);
    else joined.set(piece, at);
    at = joined.writeUInt16BE(crlf, at + size);
  }
  return joined.subarray(0, at);
}
