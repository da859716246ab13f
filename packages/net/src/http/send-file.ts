import type { FileHandle } from "node:fs/promises";
import { pipeStreams } from "../pipe-streams.ts";
import { taken } from "./http-response.ts";
import type { HttpRequest } from "./http-app.ts";
import { closeWhenStalled } from "./stalled-client.ts";

/**
 * Streams an open file as the response, and always closes the file. If the file has grown since it was opened, only the first
 * `size` bytes are sent.
 */
export async function sendFile(
  request: HttpRequest,
  handle: FileHandle,
  size: number,
  headers: Readonly<Record<string, string>>,
): Promise<typeof taken> {
  const { response } = request;
  try {
    response.writeHead(200, { ...headers, "Content-Length": String(size) });
  } catch (error) {
    await handle.close();
    throw error;
  }
  if (request.method === "HEAD" || size === 0) {
    await handle.close();
    response.end();
    return taken;
  }
  closeWhenStalled(response);
  const stream = handle.createReadStream({ start: 0, end: size - 1 }); // `end` is inclusive.
  // If the file has shrunk, the body is shorter than the Content-Length that was already sent. Only a closed connection shows that
  // to the client. This listener runs before the one that ends the response.
  stream.once("end", () => {
    if (stream.bytesRead < size) response.destroy();
  });
  pipeStreams([stream, response]);
  return taken;
}
