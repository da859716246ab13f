import type { PendingProbe } from "../state/health-state.ts";
import type { Turn } from "../turn.ts";

/**
 * Sends a probe, or queues it if the concurrency limit is reached. Does nothing if a probe with the same ID is already pending.
 */
export function requestProbe(turn: Turn, probe: PendingProbe): void {
  const { inFlight, waiting } = turn.state.health;
  const id = probe.effect.probeId;
  if (inFlight.has(id) || waiting.has(id)) return;
  if (inFlight.size < turn.state.config.maxConcurrentHealthChecks) send(turn, probe);
  else waiting.set(id, probe);
}

function send(turn: Turn, probe: PendingProbe): void {
  turn.state.health.inFlight.set(probe.effect.probeId, probe);
  turn.effects.push({ kind: "probe", ...probe.effect });
}

/**
 * Completes a probe and sends the next queued one.
 * @returns the completed probe, or undefined if it is no longer tracked
 */
export function completeProbe(turn: Turn, probeId: string): PendingProbe | undefined {
  const { inFlight, waiting } = turn.state.health;
  const completed = inFlight.get(probeId);
  inFlight.delete(probeId);
  const next = waiting.entries().next();
  if (!next.done && inFlight.size < turn.state.config.maxConcurrentHealthChecks) {
    waiting.delete(next.value[0]);
    send(turn, next.value[1]);
  }
  return completed;
}
