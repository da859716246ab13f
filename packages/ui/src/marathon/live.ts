import { type QueryClient, useQueryClient } from "@tanstack/react-query";
import { useEffect, useSyncExternalStore } from "react";
import { marathon } from "./client.ts";
import { type MarathonEvent, eventOf, readEvent, withEarlier } from "./marathon-event.ts";

/** Marathon's events, as they come to this tab: whether the stream is open, and the last of them. */
interface Live {
  /** undefined while the stream is open. */
  readonly brokenSinceMs: number | undefined;
  /** The newest first. */
  readonly events: readonly MarathonEvent[];
}

/** After these something on the page may be stale. */
const types = [
  "api_post_event",
  "pod_created_event",
  "pod_updated_event",
  "pod_deleted_event",
  "status_update_event",
  "instance_changed_event",
  "instance_health_changed_event",
  "health_status_changed_event",
  "unhealthy_instance_kill_event",
  "deployment_info",
  "deployment_success",
  "deployment_failed",
  "deployment_step_success",
  "app_terminated_event",
  "group_change_success",
  "group_change_failed",
  "scheduler_registered_event",
  "scheduler_reregistered_event",
  "scheduler_disconnected_event",
];
/** Marathon tells of jobs only who names these. */
const jobTypes = [
  "job_created",
  "job_updated",
  "job_deleted",
  "job_run_started",
  "job_run_updated",
  "job_run_finished",
  "job_run_failed",
  "job_run_skipped",
];
const wanted = [...types, ...jobTypes];
/** Each of these comes with another that says the same in words. */
const silent = new Set([
  "instance_changed_event",
  "health_status_changed_event",
  "failed_health_check_event",
  "add_health_check_event",
  "remove_health_check_event",
  "event_stream_attached",
  "event_stream_detached",
  "deployment_step_success",
  "job_run_updated",
]);
/** Some screens full; a tab that stays open for days must not grow. */
const keptEvents = 1000;

let live: Live = { brokenSinceMs: undefined, events: [] };
const listeners = new Set<() => void>();

function change(next: Partial<Live>): void {
  live = { ...live, ...next };
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

export function isLive(): boolean {
  return live.brokenSinceMs === undefined;
}

export function useBrokenSince(): number | undefined {
  return useSyncExternalStore(subscribe, () => live.brokenSinceMs);
}

export function useEvents(): readonly MarathonEvent[] {
  return useSyncExternalStore(subscribe, () => live.events);
}

/** Keeps everything on the page true for as long as it is open. Once, at the top of the page. */
export function useLiveEvents(): void {
  const queries = useQueryClient();
  useEffect(() => {
    const { refetch, stop } = coalesced(queries);
    const close = listen(
      (event) => {
        if (event && !silent.has(event.type)) change({ events: [event, ...live.events.slice(0, keptEvents - 1)] });
        refetch();
      },
      (isOpen) => {
        if (isOpen !== isLive()) change({ brokenSinceMs: isOpen ? undefined : Date.now() });
        refetch(); // What happened before it opened was not heard; after it broke, polling begins.
        if (isOpen) void askEarlier();
      },
    );
    return () => {
      stop();
      close();
    };
  }, [queries]);
}

/** What happened before the stream opened, or while it was broken. */
async function askEarlier(): Promise<void> {
  const bodies = await marathon.recentEvents().catch(() => []);
  const earlier = bodies
    .flatMap((body) => eventOf(body, Date.now()) ?? [])
    .filter(({ type }) => !silent.has(type))
    .toReversed();
  if (earlier.length > 0) change({ events: withEarlier(live.events, earlier).slice(0, keptEvents) });
}

/** An EventSource tries again by itself after a lost connection, but gives up after an error status, as from a proxy. */
const reopenMs = 3000;

/** Listens until the returned function is called. */
function listen(onEvent: (event: MarathonEvent | undefined) => void, onOpen: (isOpen: boolean) => void): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let stream: EventSource;
  const connect = (): void => {
    stream = new EventSource(`../v2/events?${wanted.map((type) => `event_type=${type}`).join("&")}`);
    for (const type of wanted)
      stream.addEventListener(type, (event: MessageEvent<string>) => onEvent(readEvent(event.data, Date.now())));
    stream.addEventListener("open", () => onOpen(true));
    stream.addEventListener("error", () => {
      onOpen(false);
      if (stream.readyState === EventSource.CLOSED) timer = setTimeout(connect, reopenMs);
    });
  };
  connect();
  return () => {
    clearTimeout(timer);
    stream.close();
  };
}

/** A busy cluster sends hundreds of events a second: refetch at most this often, and rest four times as long as the last one took. */
const coalesceMs = 250;
const restFactor = 4;

/**
 * A refetch of everything shown, never before the answers of the last one are there: asking anew aborts what is under way, and under
 * a steady stream of events nothing would ever be shown.
 */
function coalesced(queries: QueryClient): { refetch: () => void; stop: () => void } {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isWanted = false;
  let isStopped = false;
  let restMs = coalesceMs;
  const run = async (): Promise<void> => {
    isWanted = false;
    const startedMs = performance.now();
    await queries.invalidateQueries({ predicate: ({ queryKey: [what] }) => what !== "usage" && what !== "check" });
    restMs = Math.max(coalesceMs, restFactor * (performance.now() - startedMs));
    timer = undefined;
    if (isWanted) refetch();
  };
  const refetch = (): void => {
    if (isStopped) return;
    isWanted = true;
    timer ??= setTimeout(() => void run(), restMs);
  };
  const stop = (): void => {
    isStopped = true;
    clearTimeout(timer);
  };
  return { refetch, stop };
}
