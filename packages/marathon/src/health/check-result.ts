import type { Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { isMesosLevel } from "../runspec/app/validate-checks.ts";
import type { HealthResult } from "../state/health-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";

/** What is known of a check after one more answer; `cause` is undefined for a good one. */
export function nextResult(
  index: number,
  before: HealthResult | undefined,
  cause: string | undefined,
  nowMs: number,
): HealthResult {
  if (cause === undefined) {
    return {
      ...before,
      index,
      alive: true,
      consecutiveFailures: 0,
      firstSuccessMs: before?.firstSuccessMs ?? nowMs,
      lastSuccessMs: nowMs,
    };
  }
  const consecutiveFailures = (before?.consecutiveFailures ?? 0) + 1;
  return { ...before, index, alive: false, consecutiveFailures, lastFailureMs: nowMs, lastFailureCause: cause };
}

export function publishAlive(turn: Turn, instance: Instance, alive: boolean): void {
  turn.publish("health_status_changed_event", {
    appId: instance.appId,
    instanceId: instance.id,
    version: instance.runSpecVersion,
    alive,
  });
}

/** Why the checks of an instance fail, as far as anybody said. */
export function failureCause({ health }: Pick<MarathonState, "health">, { id }: Instance): string | undefined {
  return [...(health.results.get(id)?.values() ?? [])].find(({ alive }) => !alive)?.lastFailureCause;
}

/** Unhealthy when any check says so, healthy when all do, unknown otherwise. */
export function combinedHealth(app: App, results: ReadonlyMap<number, HealthResult>): boolean | undefined {
  const ofExecutor = app.healthChecks.findIndex(isMesosLevel);
  // An executor runs one check: of those behind it nothing will ever be known.
  const all = app.healthChecks.flatMap((check, index) =>
    isMesosLevel(check) && index !== ofExecutor ? [] : [results.get(index)?.alive],
  );
  if (all.includes(false)) return false;
  return all.every((alive) => alive === true) ? true : undefined;
}
