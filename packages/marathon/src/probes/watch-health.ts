import type { Instance } from "../model/instance.ts";
import { isMesosLevel } from "../runspec/app/validate-checks.ts";
import { definitionOf } from "../state/spec-of.ts";
import { setTimer, type Turn } from "../turn.ts";

/** Starts the Marathon-level health checks of a running instance. */
export function watchHealth(turn: Turn, instance: Instance): void {
  const app = definitionOf(turn.state, instance);
  if (!app) return;
  app.healthChecks.forEach((check, index) => {
    if (isMesosLevel(check)) return;
    turn.state.health.watchedSinceMs.set(instance.id, turn.nowMs);
    scheduleCheck(turn, instance.id, index, turn.nowMs);
  });
}

/** Discards the health state of an instance that is no longer running. The result of an in-flight probe is ignored. */
export function forgetHealth(turn: Turn, instanceId: string): void {
  const { health } = turn.state;
  health.watchedSinceMs.delete(instanceId);
  health.results.delete(instanceId);
  health.excused.delete(instanceId);
  health.readiness.delete(instanceId);
  for (const [id, probe] of health.waiting) if (probe.instanceId === instanceId) health.waiting.delete(id);
}

export function scheduleCheck(turn: Turn, instanceId: string, index: number, atMs: number): void {
  setTimer(turn, `health/${instanceId}/${index}`, atMs, { kind: "healthCheck", instanceId, index });
}
