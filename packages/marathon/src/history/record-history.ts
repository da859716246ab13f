import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { HistoryFacts } from "../state/app-histories.ts";
import type { Turn } from "../turn.ts";

/** An executor can send a status message of any length. */
const maxDetailLength = 500;

/** Adds an entry to the history of an app or pod. It has no effect for a deleted app or a job run. */
export function recordHistory(turn: Turn, appId: string, facts: HistoryFacts): void {
  const { history, root } = turn.state;
  if (!root.apps.has(appId)) return;
  const { detail = "", principal = turn.principal } = facts;
  const shortened = detail.length > maxDetailLength ? `${detail.slice(0, maxDetailLength - 3)}...` : detail;
  history.add(turn, appId, { ...facts, principal, detail: shortened || undefined }, turn.nowMs);
}

/** Returns the fields of an entry that identify the task of an instance. */
export function taskFacts({ task, agent, runSpecVersion }: Instance): Omit<HistoryFacts, "code"> {
  return { taskId: task?.id, agentId: agent?.agentId, host: agent?.host, version: runSpecVersion };
}

/** Records a client's request to kill instances, with one entry for each app. */
export function recordKills(turn: Turn, instances: readonly Instance[]): void {
  const byApp = new Map<string, { readonly last: Instance; readonly count: number }>();
  for (const last of instances.filter(hasLiveTask))
    byApp.set(last.appId, { last, count: (byApp.get(last.appId)?.count ?? 0) + 1 });
  for (const [appId, { last, count }] of byApp)
    recordHistory(turn, appId, { code: "killed", ...(count > 1 ? { count } : taskFacts(last)) });
}

/**
 * Records that the first instance of an app became unhealthy, or that the last unhealthy instance recovered. The instances in
 * between are omitted, because an outage of a dependency affects all of them.
 */
export function recordHealth(turn: Turn, before: Instance, next: Instance): void {
  if (next.condition !== "Running" || (next.healthy && before.healthy === undefined)) return;
  const { history, instances } = turn.state;
  if (instances.tallyOf(next.appId).shownUnhealthy !== (next.healthy ? 0 : 1)) return;
  const code = next.healthy ? "healthy" : "unhealthy";
  const last = history.of(next.appId).findLast((entry) => entry.code === "healthy" || entry.code === "unhealthy");
  // Health is not stored, so a new leader finds the same tasks unhealthy again.
  const isRepeated =
    last?.code === code && (last.taskId === next.task?.id || (next.sinceMs < last.atMs && last.atMs <= turn.state.startedAtMs));
  if (!isRepeated) recordHistory(turn, next.appId, { code, ...taskFacts(next) });
}
