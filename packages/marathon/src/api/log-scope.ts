import { jobIdOfApp } from "@mesolite/api/job-id";
import { isPod } from "../runspec/kinds.ts";
import { isWithin } from "../runspec/path-id.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export interface LogScope {
  /** The hosts on which it is known to have had tasks in the period, by agent ID. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly isSingle: boolean;
  /** It has no older logs. */
  readonly createdAtMs: number;
}

/** Describes the app, job or group whose logs are searched. Returns undefined if Marathon has never had it. */
export function* logScopeOf(
  { root, jobs, instances, history }: MarathonState,
  id: string,
  sinceMs: number,
): Sliced<LogScope | undefined> {
  const hosts = new Map<string, string>();
  let [count, createdAtMs] = [0, Infinity];
  for (const { appId, agent } of instances.all()) {
    if (agent && isWithin(appId, id)) {
      hosts.set(agent.agentId, agent.host);
      count++;
    }
    yield 0.002;
  }
  for (const appId of history.appIds()) {
    const entries = isWithin(appId, id) ? history.of(appId) : [];
    if (entries[0]) createdAtMs = Math.min(createdAtMs, entries[0].code === "created" ? entries[0].atMs : 0);
    for (const { agentId, host, atMs } of entries) if (agentId && host && atMs >= sinceMs) hosts.set(agentId, host);
    yield 0.01 + entries.length / 500;
  }
  const [app, isJob] = [root.apps.get(id), jobs.jobs.has(jobIdOfApp(id))];
  if (!app && !isJob && !root.groups.has(id) && createdAtMs === Infinity) return undefined;
  const isSingle = count <= 1 && (app ? !isPod(app) : isJob || history.of(id).length > 0);
  return { hosts, isSingle, createdAtMs: createdAtMs === Infinity ? 0 : createdAtMs };
}
