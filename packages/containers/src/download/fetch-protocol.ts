/**
 * The protocol between the agent and a fetcher process: JSON lines over a socket. The process handles untrusted data, so the
 * agent validates every message from it.
 */
import type { Socket } from "node:net";
import type { FetchProxies } from "@mesolite/net/proxies";
import type { FetchPlan } from "./fetch-plan.ts";

export interface FetchItem extends FetchPlan {
  /** The URI as the task specifies it. */
  readonly uri: string;
}

/** The first message that the process receives. */
export interface FetchWork {
  /** The working directory. Destinations are relative to it. */
  readonly directory: string;
  /** Undefined means the agent's user. */
  readonly user?: { readonly uid: number; readonly gid: number; readonly groups: readonly number[] };
  /** Fetched in order. The first failure stops the process. */
  readonly items: readonly FetchItem[];
  readonly stallTimeoutMs: number;
  readonly hadoop: string;
  readonly proxies: FetchProxies;
  /** Where the fetched files are stored. With "cache", the fetcher process reserves space before it writes, and keeps no log. */
  readonly into: "sandbox" | "cache";
}

/**
 * The agent's reply to a `room` message (a request for cache space). It contains the total number of bytes that the fetcher
 * process may write. The process stops if it needs more than that. After the initial `FetchWork`, the agent sends no other kind
 * of message.
 */
export interface FetchGrant {
  readonly bytes: number;
}

/** The messages that the process sends after its pid. */
export type FetchMessage =
  | { readonly kind: "alive" }
  /** Replaces `alive` if more of a download has arrived. */
  | { readonly kind: "received"; readonly bytes: number; readonly totalBytes: number | undefined }
  | { readonly kind: "fetching"; readonly item: number }
  /** Requests cache space: `bytes` is the total required and `wanted` is the preferred total. */
  | { readonly kind: "room"; readonly bytes: number; readonly wanted: number }
  | { readonly kind: "done"; readonly bytes: number }
  | { readonly kind: "noRoom" }
  /** The error message does not include the URI. */
  | { readonly kind: "failed"; readonly error: string };

/** The interval between the process's `alive` heartbeats. */
export const heartbeatIntervalMs = 5000;
export const maxErrorLength = 1000;

/** Calls `onLine` for each line. Destroys the socket if a line exceeds `limit` characters. */
export function onLines(socket: Socket, limit: number, onLine: (line: string) => void): void {
  let rest = "";
  socket.setEncoding("utf8");
  socket.on("data", (chunk: string) => {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop() ?? "";
    if (rest.length > limit) socket.destroy();
    for (const line of lines) onLine(line);
  });
}
