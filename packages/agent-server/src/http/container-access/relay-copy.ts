import type { Copy } from "@mesolite/containers";
import { allowEndlessBody, copyReportTrailer, HttpError, type HttpRequest, type HttpResponse, taken } from "@mesolite/net";
import { releaseBuffers } from "../../volumes/release-buffers.ts";

/** A copy that makes no progress holds a process, and keeps the container's mounts busy. */
const stallTimeoutMs = 5 * 60_000;

/** @param watchExit registers a listener for the container's exit, and returns a function that removes it */
export async function relayCopy(
  { method, raw, response }: HttpRequest,
  copy: Copy,
  watchExit: (listener: () => void) => () => void,
): Promise<HttpResponse | typeof taken> {
  const { socket } = raw;
  let cancelled: string | undefined;
  const cancel = (why: string) => (): void => {
    cancelled ??= why;
    copy.cancel();
  };
  const stall = setTimeout(cancel(`no data was transferred for ${stallTimeoutMs / 60_000} minutes`), stallTimeoutMs);
  const unwatch = watchExit(cancel("the task has terminated"));
  const onDisconnect = cancel("the client has disconnected");
  const onData = (chunk: Buffer): void => {
    stall.refresh();
    releaseBuffers(chunk);
  };
  socket.once("close", onDisconnect);
  if (socket.destroyed) onDisconnect();
  if (method === "PUT") {
    allowEndlessBody(raw);
    raw.on("data", onData).pipe(copy.input);
  }
  copy.output.once("data", () => response.writeHead(200, { "Content-Type": "application/x-tar" }));
  copy.output.on("data", onData).pipe(response, { end: false });
  const report = await copy.report;
  clearTimeout(stall);
  unwatch();
  socket.off("close", onDisconnect);
  raw.unpipe(copy.input).resume(); // Many clients read no response until they have sent their whole body.
  // An upload may have completed although it was cancelled, for example if the task exits when it sees the file.
  const error = method === "PUT" && report.error === undefined ? undefined : (cancelled ?? report.error);
  if (response.headersSent) {
    response.addTrailers({ [copyReportTrailer]: encodeURIComponent(JSON.stringify({ ...report, error })) });
    response.end();
    return taken;
  }
  if (error !== undefined) throw new HttpError(422, error);
  return { status: 200 };
}
