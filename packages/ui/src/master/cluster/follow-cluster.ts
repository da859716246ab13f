import type { ClusterLine } from "@mesolite/master";
import { applyLine, type Cluster, newCluster } from "./cluster.ts";

/** How the page receives cluster updates. */
export type Connection =
  | { readonly kind: "connecting" }
  | { readonly kind: "live" }
  /** Streaming is blocked but plain requests work, so the page has been polling since `sinceMs`. */
  | { readonly kind: "polling"; readonly sinceMs: number }
  /** All requests fail. The displayed data was current until `sinceMs`. */
  | { readonly kind: "lost"; readonly sinceMs: number };

export interface Follower {
  /** Called when displayed cluster state has changed. Calls come in bursts. */
  readonly changed: (cluster: Cluster) => void;
  readonly connection: (connection: Connection) => void;
}

/** How long the stream may be silent before it counts as broken. The master sends a heartbeat every 5 s. */
const heartbeatTimeoutMs = 12_000;
/** How long to parse before yielding, so that the browser can render. */
const sliceMs = 10;
const initialBackoffMs = 500;
const maxBackoffMs = 10_000;
const minPollMs = 5_000;
/**
 * The minimum poll interval, as a multiple of the last request's duration. Polling therefore takes at most 5 % of the master's
 * time.
 */
const pollShare = 20;

/**
 * Follows the master's `/cluster` stream until the signal is aborted. A broken stream is reopened and starts with a full
 * snapshot. The previous state stays visible until that snapshot is complete. If streams are blocked but plain requests work, the
 * function polls for snapshots and retries the stream between polls.
 * @param known the state that is already displayed
 */
export async function followCluster(url: string, follower: Follower, signal: AbortSignal, known?: Cluster): Promise<void> {
  let shown = known;
  let knownUntilMs = Date.now();
  let pollingSinceMs = 0;
  let backoffMs = initialBackoffMs;
  const show = (cluster: Cluster): void => {
    // Show the first snapshot while it is still loading. Once a complete snapshot is shown, keep it until the new one is complete
    // too.
    if (cluster !== shown && shown?.isComplete && !cluster.isComplete) return;
    if (cluster !== shown && shown) keepEvents(shown, cluster);
    shown = cluster;
    follower.changed(cluster);
  };
  while (!signal.aborted) {
    try {
      await readLines(`${url}?follow=true`, show, signal, () => {
        [backoffMs, pollingSinceMs, knownUntilMs] = [initialBackoffMs, 0, Date.now()];
        follower.connection({ kind: "live" });
      });
    } catch {
      // All errors are handled alike, by the retry below.
    }
    if (signal.aborted) return;
    const startMs = Date.now();
    // Do not start polling right after a stream has closed: a new master may become leader within a second.
    if (backoffMs > initialBackoffMs && (await poll(url, show, signal))) {
      knownUntilMs = Date.now();
      pollingSinceMs ||= knownUntilMs;
      follower.connection({ kind: "polling", sinceMs: pollingSinceMs });
      await pause(Math.max(minPollMs, pollShare * (knownUntilMs - startMs)), signal);
      continue;
    }
    if (signal.aborted) return;
    follower.connection({ kind: "lost", sinceMs: knownUntilMs });
    await pause(backoffMs, signal);
    backoffMs = Math.min(2 * backoffMs, maxBackoffMs);
  }
}

async function poll(url: string, changed: (cluster: Cluster) => void, signal: AbortSignal): Promise<boolean> {
  try {
    await readLines(url, changed, signal, () => undefined);
    return true;
  } catch {
    return false;
  }
}

/**
 * Copies the recorded events from the previous cluster state to the new one. They cannot be rebuilt from the new snapshot, which
 * contains only the latest transition of each object.
 */
function keepEvents(before: Cluster, now: Cluster): void {
  const lastMs = before.events.at(-1)?.atMs ?? 0;
  const newer = now.events.filter(({ atMs }) => atMs > lastMs);
  now.events.splice(0, now.events.length, ...before.events, ...newer);
}

/**
 * @param alive called for each chunk that arrives after the snapshot is complete
 * @throws if the response is truncated
 */
async function readLines(
  url: string,
  changed: (cluster: Cluster) => void,
  signal: AbortSignal,
  alive: () => void,
): Promise<void> {
  const controller = new AbortController();
  const abort = (): void => controller.abort();
  signal.addEventListener("abort", abort);
  let timer = setTimeout(abort, heartbeatTimeoutMs);
  try {
    const response = await fetch(url, { signal: controller.signal });
    if (!response.ok || !response.body) throw new Error(`HTTP ${response.status}`);
    const cluster = newCluster();
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(timer);
      timer = setTimeout(abort, heartbeatTimeoutMs);
      rest = await applyLines(rest + chunk.value, cluster, () => changed(cluster));
      if (cluster.isComplete) alive();
    }
    if (!cluster.isComplete) throw new Error("The response was truncated");
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", abort);
    abort();
  }
}

/**
 * Applies the complete lines, yielding periodically so that the browser can render.
 * @returns the incomplete last line
 */
async function applyLines(text: string, cluster: Cluster, changed: () => void): Promise<string> {
  let from = 0;
  let startMs = performance.now();
  let isNew = false;
  for (let end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n", from)) {
    if (end - from > "{}".length) {
      applyLine(cluster, JSON.parse(text.slice(from, end)) as ClusterLine);
      isNew = true;
    }
    from = end + 1;
    if (performance.now() - startMs < sliceMs) continue;
    if (isNew) changed();
    isNew = false;
    await new Promise((resolve) => setTimeout(resolve));
    startMs = performance.now();
  }
  if (isNew) changed();
  return text.slice(from);
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", done);
      resolve();
    };
    const timer = setTimeout(done, ms);
    signal.addEventListener("abort", done);
  });
}
