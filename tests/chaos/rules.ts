// Invariants that must hold for a history, whatever faults were injected. The rules are pure functions, and the tests check each
// against forged histories.
import { type ChaosEvent, eventsOf, type Group, steadyApps, type Write } from "./history.ts";
import type { Rule, Verdict } from "./rule.ts";
import { updateRules } from "./update-rules.ts";

/** All rules, keyed by the guarantee that they check. */
export const rules: Readonly<Record<string, Rule>> = {
  "no task is killed without a reason": killedForAReason,
  "no acknowledged write is lost": acknowledgedWritesHold,
  "no instance runs twice": noInstanceTwice,
  "the cluster converges to the desired state": convergesAfterFaults,
  "no deposed leader writes": noDeposedWriter,
  ...updateRules,
  "a new leader serves in time": (history, limits) => {
    const taken = failovers(history);
    return {
      checks: taken.length,
      violations: taken
        .filter(({ tookMs }) => !(tookMs <= limits.failoverMs))
        .map(
          ({ group, host, tookMs }) => `${group}: failover from ${host} took ${tookMs} ms; the limit is ${limits.failoverMs} ms`,
        ),
    };
  },
};

/**
 * Steady apps are never changed, so none of their tasks may exit. Other apps may lose only as many tasks as their writes removed.
 */
function killedForAReason(history: readonly ChaosEvent[]): Verdict {
  const seen = new Map<string, Set<string>>();
  const ended = new Map<string, Set<string>>();
  for (const { tasks } of eventsOf(history, "processes")) {
    const present = new Set(tasks.map(({ taskId }) => taskId));
    for (const [app, ids] of seen) for (const id of ids) if (!present.has(id)) setOf(ended, app).add(id);
    for (const { app, taskId } of tasks) if (app !== "batch") setOf(seen, app).add(taskId);
  }
  const violations = [...ended].flatMap(([app, ids]) => {
    const explained = app in steadyApps ? 0 : maxRemovedInstances(writesOf(history, app));
    return ids.size <= explained
      ? []
      : [`${app}: ${ids.size} tasks exited, but writes removed only ${explained}: ${[...ids].join(" ")}`];
  });
  return { checks: [...seen.values()].reduce((sum, ids) => sum + ids.size, 0), violations };
}

/**
 * Returns the maximum number of instances that the writes can have removed, whichever writes with an unknown outcome were
 * applied.
 */
function maxRemovedInstances(writes: readonly Write[]): number {
  let highest = 0;
  let taken = 0;
  for (const write of writes.filter(({ outcome }) => outcome !== "refused")) {
    const wanted = instancesOf(write.value);
    taken += Math.max(0, highest - wanted);
    // If a write with an unknown outcome was not applied, the next write may remove those instances.
    highest = write.outcome === "done" ? wanted : Math.max(highest, wanted);
  }
  return taken;
}

/** The final state must match the last acknowledged write, or a write with an unknown outcome. */
function acknowledgedWritesHold(history: readonly ChaosEvent[]): Verdict {
  const status = eventsOf(history, "status").at(-1);
  const apps = [...new Set(eventsOf(history, "write").map(({ app }) => app))];
  const violations = apps.flatMap((app) => {
    const writes = writesOf(history, app);
    const last = writes.findLast(({ outcome }) => outcome === "done");
    if (!last) return [];
    const allowed = [last.value, ...writes.filter(({ outcome }) => outcome === "unknown").map(({ value }) => value)];
    const found = status?.apps.find(({ id }) => id === app);
    const is = !found ? "absent" : last.value.startsWith("instances:") ? `instances:${found.instances}` : `mark:${found.mark}`;
    return status && allowed.includes(is)
      ? []
      : [`${app} is ${is}, but the last acknowledged write was ${last.value} (allowed: ${allowed.join(" ")})`];
  });
  return { checks: eventsOf(history, "write").filter(({ outcome }) => outcome === "done").length, violations };
}

/**
 * A steady app never runs more tasks than it has instances. An app that is scaled down and up again may, because its new
 * instances do not wait for the ones being killed.
 */
function noInstanceTwice(history: readonly ChaosEvent[]): Verdict {
  const violations: string[] = [];
  let checks = 0;
  for (const { tasks, atMs } of eventsOf(history, "processes")) {
    for (const [app, ids] of byApp(tasks)) {
      checks += 1;
      const writes = writesOf(history, app).filter(({ outcome, startedMs }) => outcome !== "refused" && startedMs <= atMs);
      const wanted = Math.max(0, ...writes.map(({ value }) => instancesOf(value)));
      const limit = steadyApps[app] ?? wanted + maxRemovedInstances(writes);
      if (ids.size > limit) violations.push(`${app}: ${ids.size} instances at ${atMs}; the limit is ${limit}`);
    }
  }
  return { checks, violations };
}

/**
 * Once the cluster has settled, the running tasks must be exactly those that Marathon lists, and must match the instance counts.
 */
function convergesAfterFaults(history: readonly ChaosEvent[]): Verdict {
  const status = eventsOf(history, "status").at(-1);
  const last = eventsOf(history, "processes").at(-1);
  if (!status || !last) return { checks: 1, violations: ["no status was recorded after the faults stopped"] };
  const processes = byApp(last.tasks);
  const violations = status.apps.flatMap(({ id, instances, taskIds, running }) => {
    const found = [...(processes.get(id) ?? [])].sort().join(" ");
    const named = [...taskIds].sort().join(" ");
    const isRight = running === instances && taskIds.length === instances && found === named;
    return isRight ? [] : [`${id}: expected ${instances} instances, Marathon lists [${named}], running [${found}]`];
  });
  for (const [app, count] of Object.entries(steadyApps)) {
    const found = status.apps.find(({ id }) => id === app);
    if (found?.instances !== count) violations.push(`${app} has ${found?.instances} instances, not ${count}`);
  }
  for (const app of processes.keys()) {
    if (!status.apps.some(({ id }) => id === app)) violations.push(`${app} is running, but Marathon does not list it`);
  }
  return { checks: status.apps.length, violations };
}

/** Writes to the store must be ordered by term. A former leader may acknowledge writes again only after it is re-elected. */
function noDeposedWriter(history: readonly ChaosEvent[]): Verdict {
  const violations: string[] = [];
  const stored = eventsOf(history, "stored");
  for (const group of ["master", "marathon"] as const) {
    let latest = -1;
    for (const { version, writer } of stored.filter((event) => event.group === group).sort((a, b) => a.version - b.version)) {
      const term = Number(writer.slice(writer.lastIndexOf("_") + 1));
      if (term < latest) violations.push(`${group}: write ${version} has term ${term}, after a write with term ${latest}`);
      latest = Math.max(latest, term);
    }
  }
  const done = eventsOf(history, "write").filter(({ outcome, leader }) => outcome === "done" && leader !== undefined);
  done.sort((a, b) => a.endedMs - b.endedMs);
  return { checks: stored.length + done.length, violations: [...violations, ...returnsUnelected(history, done)] };
}

function returnsUnelected(history: readonly ChaosEvent[], done: readonly Write[]): string[] {
  const elections = eventsOf(history, "leader").filter(({ group }) => group === "marathon");
  const lastOf = new Map<string, Write>();
  const violations: string[] = [];
  let previous: Write | undefined;
  for (const write of done) {
    const { leader = "" } = write;
    const own = lastOf.get(leader);
    // Two writes are ordered only if one started strictly after the other was acknowledged.
    if (own && previous && previous.leader !== leader && write.startedMs > previous.endedMs && previous.startedMs > own.endedMs) {
      const elected = elections.some(
        ({ host, atMs }) => `http://${host}` === leader && atMs > own.startedMs && atMs < write.endedMs + 5_000,
      );
      if (!elected) violations.push(`${leader} acknowledged ${write.value} after ${previous.leader} did, without an election`);
    }
    lastOf.set(leader, write);
    previous = write;
  }
  return violations;
}

export interface Failover {
  readonly group: Group;
  readonly host: string;
  /** NaN if no leader served before the run ended. */
  readonly tookMs: number;
}

/**
 * Measures the time from each leader's failure to the first response of a new leader. Failovers during a ZooKeeper server outage
 * are excluded, because ZooKeeper's own election adds time.
 */
export function failovers(history: readonly ChaosEvent[]): Failover[] {
  const outages = eventsOf(history, "fault").filter(({ role }) => role === "zookeeper");
  const ends = eventsOf(history, "healed").filter(({ role }) => role === "zookeeper");
  return eventsOf(history, "fault").flatMap(({ role, host, led, atMs }) => {
    if (!led || (role !== "master" && role !== "marathon")) return [];
    const untilMs = firstResponseMs(history, role, host, atMs);
    const overlaps = outages.some((outage) => {
      const healedMs = ends.find((end) => end.host === outage.host && end.atMs > outage.atMs)?.atMs ?? Number.POSITIVE_INFINITY;
      return outage.atMs < untilMs && healedMs > atMs;
    });
    return overlaps ? [] : [{ group: role, host, tookMs: Number.isFinite(untilMs) ? untilMs - atMs : Number.NaN }];
  });
}

/** Returns the time of the first response, to a probe or a write, from a host other than `host`. */
function firstResponseMs(history: readonly ChaosEvent[], group: Group, host: string, sinceMs: number): number {
  const probes = eventsOf(history, "serves").filter((event) => event.group === group && event.host !== host);
  const writes = eventsOf(history, "write").filter(
    ({ outcome, leader }) => outcome === "done" && leader !== undefined && leader !== `http://${host}`,
  );
  const responses = [...probes.map(({ atMs }) => atMs), ...(group === "marathon" ? writes.map(({ endedMs }) => endedMs) : [])];
  return Math.min(...responses.filter((atMs) => atMs > sinceMs));
}

function writesOf(history: readonly ChaosEvent[], app: string): Write[] {
  return eventsOf(history, "write")
    .filter((write) => write.app === app)
    .sort((a, b) => a.startedMs - b.startedMs);
}

function instancesOf(value: string): number {
  return value.startsWith("instances:") ? Number(value.slice("instances:".length)) : 0;
}

function byApp(tasks: readonly { taskId: string; app: string }[]): Map<string, Set<string>> {
  const apps = new Map<string, Set<string>>();
  for (const { app, taskId } of tasks) if (app !== "batch") setOf(apps, app).add(taskId);
  return apps;
}

function setOf(map: Map<string, Set<string>>, key: string): Set<string> {
  const set = map.get(key) ?? new Set<string>();
  map.set(key, set);
  return set;
}
