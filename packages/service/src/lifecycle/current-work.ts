import type { RequestListener, ServerResponse } from "node:http";
import { clientAddress } from "@mesolite/net";

/**
 * The externally triggered operations that are in progress on this thread, oldest first. The fatal error message lists them,
 * because an exception from a socket or timer callback does not say which operation it belongs to. AsyncLocalStorage could track
 * that, but it slows down every promise. Descriptions are built only on demand.
 */
const operations = new Set<ServerResponse | (() => string)>();

/**
 * The maximum number of operations that the fatal error message names. It names the newest ones, which are the most likely cause.
 */
const maxNamed = 3;

/**
 * Starts tracking an operation.
 * @returns a function that marks it as finished
 */
export function trackWork(describe: () => string): () => void {
  // Wrap the callback so that two operations with the same description get separate entries.
  const work = (): string => describe();
  operations.add(work);
  return () => void operations.delete(work);
}

/**
 * Tracks each request until its response is finished or its client disconnects. It allocates no closure, because there may be
 * thousands of requests per second.
 */
export function countRequests(listener: RequestListener): RequestListener {
  return (request, response) => {
    operations.add(response);
    response.on("close", forget);
    listener(request, response);
  };
}

function forget(this: ServerResponse): void {
  operations.delete(this);
}

function describe(work: ServerResponse | (() => string)): string {
  if (typeof work === "function") return work();
  const { method, url = "" } = work.req;
  return `handling ${method} ${url.slice(0, 200)} for ${clientAddress(work.req) || "a disconnected client"}`;
}

/** Describes the work in progress, such as `handling GET /x for 127.0.0.1 and 7 other operations`, or returns `idle`. */
export function busyWith(): string {
  const newest = [...operations].toReversed();
  const named = newest.slice(0, maxNamed).map(describe);
  const unnamed = newest.length - named.length;
  if (unnamed > 0) named.push(unnamed === 1 ? "1 other operation" : `${unnamed} other operations`);
  const last = named.pop();
  if (last === undefined) return "idle";
  return named.length === 0 ? last : `${named.join(", ")} and ${last}`;
}
