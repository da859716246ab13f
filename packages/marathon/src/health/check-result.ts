import type { Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import { isMesosLevel } from "../runspec/app/validate-checks.ts";
import type { HealthResult } from "../state/health-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { Turn } from "../turn.ts";

/** Returns the state of a health check after another result. `cause` is undefined if the check passed. */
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

/** Returns the reported cause of an instance's failing health check, if any. */
export function failureCause({ health }: Pick<MarathonState, "health">, { id }: Instance): string | undefined {
  return [...(health.results.get(id)?.values() ?? [])].find(({ alive }) => !alive)?.lastFailureCause;
}

/** Returns false if any check fails, true if all checks pass, and undefined otherwise. */
export function combinedHealth(app: App, results: ReadonlyMap<number, HealthResult>): boolean | undefined {
  const ofExecutor = app.healthChecks.findIndex(isMesosLevel);
  // An executor runs only the first Mesos-level check, so the others never have a result.
  const all = app.healthChecks.flatMap((check, index) =>
    isMesosLevel(check) && index !== ofExecutor ? [] : [results.get(index)?.alive],
  );
  if (all.includes(false)) return false;
  return all.every((alive) => alive === true) ? true : undefined;
}
