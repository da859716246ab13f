import type { RequestListener, ServerResponse } from "node:http";
import { clientAddress } from "@mesolite/net";

/**
 * What this thread is busy with that came from outside, for its last words: an exception out of a socket's or a timer's callback does not tell
 * whose work it was. (AsyncLocalStorage would, and costs every promise.) Oldest first; described only when somebody asks.
 */
const works = new Set<ServerResponse | (() => string)>();

/** Named in last words: the newest are the likeliest. */
const mostNamed = 3;

/** Begins a piece of work. @returns what ends it */
export function begin(describe: () => string): () => void {
  // Two pieces of work may share their description; each has an entry of its own.
  const work = (): string => describe();
  works.add(work);
  return () => void works.delete(work);
}

/** Counts each request as work until its answer has ended or its client has left. Costs no closure: there may be thousands a second. */
export function countRequests(listener: RequestListener): RequestListener {
  return (request, response) => {
    works.add(response);
    response.on("close", forget);
    listener(request, response);
  };
}

function forget(this: ServerResponse): void {
  works.delete(this);
}

function describe(work: ServerResponse | (() => string)): string {
  if (typeof work === "function") return work();
  const { method, url = "" } = work.req;
  return `handling ${method} ${url.slice(0, 200)} for ${clientAddress(work.req) || "a disconnected client"}`;
}

/** `answering GET /x for 127.0.0.1, launching the container c and 7 other things`; what a thread without work does is wait for it. */
export function busyWith(): string {
  const newest = [...works].toReversed();
  const named = newest.slice(0, mostNamed).map(describe);
  const unnamed = newest.length - named.length;
  if (unnamed > 0) named.push(unnamed === 1 ? "1 other operation" : `${unnamed} other operations`);
  const last = named.pop();
  if (last === undefined) return "idle";
  return named.length === 0 ? last : `${named.join(", ")} and ${last}`;
}
