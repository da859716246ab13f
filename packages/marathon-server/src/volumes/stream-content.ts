import type { IncomingMessage } from "node:http";
import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "@mesolite/base/error-message";
import { type Caller, contentOrderOf, errorResponseOf, type MarathonState } from "@mesolite/marathon";
import {
  allowEndlessBody,
  type HttpRequest,
  type HttpResponse,
  pipeStreams,
  readResponseText,
  responseSignal,
  taken,
} from "@mesolite/net";
import { errorResponse } from "../http/error-response.ts";
import type { TransferDriver } from "./transfer-driver.ts";

export interface ContentRouteParts {
  readonly state: () => MarathonState;
  readonly transfers: TransferDriver;
}

/** The agent is silent while it prepares a consistent copy, or writes an import to disk. */
const silenceMs = 3_600_000;
const pollIntervalMs = 50;
const watchIntervalMs = 1_000;

/** Streams the tar file of an export or an import between the client and the agent. */
export async function streamContent(
  { state, transfers }: ContentRouteParts,
  request: HttpRequest,
  caller: Caller,
): Promise<HttpResponse | typeof taken> {
  const id = request.params["operationId"] ?? "";
  const kind = request.method === "PUT" ? "import" : "export";
  const closed = responseSignal(request.response);
  for (; ; await sleep(pollIntervalMs, undefined, { signal: closed })) {
    closed.throwIfAborted();
    const order = contentOrderOf(state(), caller, id, kind);
    if (!order.ok) {
      const { status, code, message } = errorResponseOf(order.error);
      return errorResponse(status, code ?? "conflict", message);
    }
    if (request.method === "HEAD") return { status: 200, contentType: "application/x-tar" };
    if (kind === "import") allowEndlessBody(request.raw);
    const transferId = order.value?.id ?? "";
    const content = transfers.contentState(transferId);
    if (content === "closed") return errorResponse(503, "unavailable", "The leader has changed; retry later");
    if (content === "taken")
      return errorResponse(409, "conflict", `The content of this ${kind} was already requested. Start another ${kind}`);
    if (content === "pending") continue;
    // An agent that has lost power does not close its connections.
    const ended = new AbortController();
    const watch = setInterval(() => {
      const step = state().volumeOperations.finished.get(id)?.step;
      if (step === "failed" || step === "cancelled") ended.abort();
    }, watchIntervalMs).unref();
    closed.addEventListener("abort", () => {
      clearInterval(watch);
      ended.abort();
    });
    try {
      return await forward(transfers, transferId, request, ended.signal);
    } catch (error) {
      const cause = state().volumeOperations.finished.get(id)?.message ?? errorMessage(error);
      return errorResponse(502, "badGateway", `The ${kind} failed: ${cause}`);
    }
  }
}

async function forward(
  transfers: TransferDriver,
  transferId: string,
  { method, raw, response }: HttpRequest,
  signal: AbortSignal,
): Promise<HttpResponse | typeof taken> {
  if (method === "PUT") {
    const length = raw.headers["content-length"];
    const headers = { "Content-Type": "application/x-tar", ...(length !== undefined && { "Content-Length": length }) };
    // A failed request destroys its body. The client's connection must survive that, to carry the error.
    const body = raw.pipe(new PassThrough());
    try {
      const message = await transfers.openContent(transferId, { method, headers, body, silenceMs, signal });
      await expectSuccess(message);
      message.on("error", () => {}).resume();
      return { status: 204 };
    } finally {
      raw.unpipe(body).resume();
    }
  }
  const message = await transfers.openContent(transferId, { headers: { Accept: "application/x-tar" }, silenceMs, signal });
  await expectSuccess(message);
  const [type, disposition] =
    message.headers["content-type"] === "application/octet-stream"
      ? ["application/octet-stream", "attachment"]
      : ["application/x-tar", 'attachment; filename="volume.tar"'];
  response.writeHead(200, { "Content-Type": type, "Content-Disposition": disposition }).flushHeaders();
  // If either side closes early, the other is closed too, so a truncated file never looks complete.
  pipeStreams([message, response]);
  return taken;
}

async function expectSuccess(message: IncomingMessage): Promise<void> {
  const { statusCode = 0 } = message;
  if (statusCode >= 300) throw new Error((await readResponseText(message, 2 ** 16)).trim() || `status ${statusCode}`);
}
