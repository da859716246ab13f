import type { ZooKeeperErrorCode } from "../errors.ts";
import { encodeRequest } from "../protocol/encode-request.ts";
import type { Request, SessionConfig } from "./messages.ts";

/** A session's current usage, and whether it is connected. */
interface SessionUsage {
  readonly queue: { readonly size: number; readonly bytes: number };
  readonly watches: { readonly size: number };
  readonly isOnline: boolean;
}

/** The encoded frame of an accepted request, or the reason for rejecting it. */
export type Admitted =
  | { readonly ok: true; readonly frame: Buffer }
  | { readonly ok: false; readonly code: ZooKeeperErrorCode; readonly why: string };

/** Checks a request against all of a session's limits on the number and size of requests and watches. */
export function admit(request: Request, { queue, watches, isOnline }: SessionUsage, config: SessionConfig): Admitted {
  const { maxRequests, maxWatches, maxRequestBytes, maxQueuedBytes } = config;
  if (queue.size >= maxRequests) return refuse("QueueFull", `too many queued requests (limit: ${maxRequests})`);
  if (request.watchId !== undefined && watches.size >= maxWatches)
    return refuse("QueueFull", `too many watches (limit: ${maxWatches})`);
  const frame = encodeRequest(request.operation);
  const bytes = frame.length - 4;
  if (bytes > maxRequestBytes) {
    const sizes = `the request is ${bytes} bytes, more than the server's limit of ${maxRequestBytes} (jute.maxbuffer)`;
    return refuse("FrameTooLarge", `${sizes}; split it`);
  }
  if (queue.bytes + frame.length > maxQueuedBytes) return refuse("QueueFull", `the request queue is full (${queue.bytes} bytes)`);
  if (!isOnline && request.onConnectionLoss === "fail") return refuse("NotSent", "not connected to a server");
  return { ok: true, frame };
}

function refuse(code: ZooKeeperErrorCode, why: string): Admitted {
  return { ok: false, code, why };
}
