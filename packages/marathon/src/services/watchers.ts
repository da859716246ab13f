/** The registry of watchers, and the rule that decides when they have released a draining instance. */
import type { RequestFailure, ServiceWatcher, WatchReport } from "@mesolite/api";
import { killWithoutDrain } from "../instances/kill-service.ts";
import type { IdentifiedWatcher } from "../messages.ts";
import type { Drain } from "../state/kill-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { storeKeys } from "../store-keys.ts";
import { clearTimer, log, setTimer, type Turn } from "../turn.ts";
import { continueLater, startPublishing } from "./publish-services.ts";

/** How long a disconnected watcher still delays kills. It keeps sending traffic, and normally reconnects within a second. */
const reconnectTimeoutMs = 5_000;
/** How long a watcher of the previous leader delays kills. It may need two timeouts to detect that the leader is gone. */
const failoverTimeoutMs = 10_000;

export function resumeWatchers(turn: Turn): void {
  const { watchers } = turn.state.services;
  for (const id of watchers.keys()) expireAfter(turn, id, failoverTimeoutMs);
  if (watchers.size > 0) startPublishing(turn);
}

export function onWatchOpened(turn: Turn, identity: IdentifiedWatcher | undefined): void {
  startPublishing(turn);
  if (!identity) return;
  const { watchers } = turn.state.services;
  const known = watchers.get(identity.id);
  watchers.set(identity.id, { ...known, identity, isConnected: true, revision: known?.revision ?? 0 });
  clearTimer(turn, `watcher/${identity.id}`);
  if (JSON.stringify(known?.identity) === JSON.stringify(identity)) return;
  turn.persist(storeKeys.watcher(identity.id), identity);
  log(turn, "info", `The ${watcherName(identity)} follows the services`);
}

export function onWatchClosed(turn: Turn, id: string): void {
  const { watchers } = turn.state.services;
  const watcher = watchers.get(id);
  if (!watcher?.isConnected) return;
  watchers.set(id, { ...watcher, isConnected: false });
  expireAfter(turn, id, reconnectTimeoutMs);
}

function expireAfter(turn: Turn, watcherId: string, timeoutMs: number): void {
  setTimer(turn, `watcher/${watcherId}`, turn.nowMs + timeoutMs, { kind: "watcherExpired", watcherId });
}

export function onWatcherExpired(turn: Turn, id: string): void {
  const { watchers } = turn.state.services;
  const watcher = watchers.get(id);
  if (!watcher || watcher.isConnected) return;
  watchers.delete(id);
  turn.persist(storeKeys.watcher(id), undefined);
  log(turn, "info", `The ${watcherName(watcher.identity)} has disconnected, and no longer delays kills`);
  for (const drain of turn.state.kills.draining.values()) drain.busyWatchers.delete(id);
  killReleased(turn);
}

export function onWatchReported(turn: Turn, id: string, { revision, busyEndpoints, ports, failedRequests }: WatchReport): void {
  const { services, kills } = turn.state;
  const watcher = services.watchers.get(id);
  // A revision that Marathon has not sent yet would release endpoints that the watcher has not seen.
  if (!watcher || revision > services.revision) return;
  services.watchers.set(id, {
    ...watcher,
    revision,
    ...(ports && { ports }),
    ...(failedRequests && { failedRequests: byService(failedRequests) }),
  });
  if (kills.draining.size === 0) return;
  const busy = new Set(busyEndpoints);
  for (const { endpointId, busyWatchers } of kills.draining.values()) {
    if (busy.has(endpointId)) busyWatchers.add(id);
    else busyWatchers.delete(id);
  }
  killReleased(turn);
}

function byService(failures: readonly RequestFailure[]): Map<string, RequestFailure[]> {
  const found = new Map<string, RequestFailure[]>();
  for (const one of failures) found.set(one.service, [...(found.get(one.service) ?? []), one]);
  return found;
}

export function continueKillingReleased(turn: Turn): void {
  if (turn.state.services.hasReleasedDrains) killReleased(turn);
}

/** Ending this many drains takes a few milliseconds. */
const maxReleasesPerStep = 1_000;

function killReleased(turn: Turn): void {
  const { services, kills } = turn.state;
  services.hasReleasedDrains = false;
  let released = 0;
  let appliedByAll = Infinity;
  for (const { revision } of services.watchers.values()) appliedByAll = Math.min(appliedByAll, revision);
  for (const [instanceId, drain] of kills.draining) {
    const isReleased = drain.revision <= appliedByAll && drain.busyWatchers.size === 0;
    if (!isReleased) continue;
    if (++released > maxReleasesPerStep) {
      services.hasReleasedDrains = true;
      return continueLater(turn);
    }
    killWithoutDrain(turn, instanceId);
  }
}

export function onDrainTimedOut(turn: Turn, instanceId: string): void {
  const { state } = turn;
  const drain = state.kills.draining.get(instanceId);
  if (!drain || drain.untilMs > turn.nowMs) return;
  const names = holdersOf(state, drain).map((holder) => `the ${watcherName(holder)}`);
  log(turn, "warn", `Killing task ${drain.endpointId} after drainSeconds, although ${names.join(" and ")} did not release it`);
  state.counters["drains.timed-out"]++;
  killWithoutDrain(turn, instanceId);
}

const maxNamedWatchers = 5;

/** Returns some of the watchers that have not released a draining instance. */
export function holdersOf({ services }: MarathonState, drain: Drain): ServiceWatcher[] {
  const holders: ServiceWatcher[] = [];
  for (const { identity, revision } of services.watchers.values()) {
    if (holders.length === maxNamedWatchers) break;
    const { id, ...holder } = identity;
    if (revision < drain.revision || drain.busyWatchers.has(id)) holders.push(holder);
  }
  return holders;
}

export function watcherName({ kind, host, port }: ServiceWatcher): string {
  return `${kind === "dns" ? "DNS server" : "proxy"} at ${host}${port === undefined ? "" : `:${port}`}`;
}
