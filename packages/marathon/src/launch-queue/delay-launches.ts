import type { TaskStatus } from "@mesolite/wire";
import { type Instance, isNew } from "../model/instance.ts";
import { delayLeftMs, nextDelayMs, queueEntry, validBackoff } from "../scaling/launch-backoff.ts";
import type { Backoff } from "../state/queue-entry.ts";
import { specOf } from "../state/spec-of.ts";
import { setTimer, type Turn } from "../turn.ts";
import { heldUpdateOf } from "../versions/canaries.ts";

/** The minimum delay after a task has filled a machine's disk, because each new attempt endangers the other tasks there. */
const filledDiskDelayMs = 300_000;

/** Mesos has only one reason for a task's own quota and for the agent's --min_free_disk. */
function hasFilledDisk({ reason, message = "" }: TaskStatus): boolean {
  return reason === "REASON_CONTAINER_LIMITATION_DISK" && message.includes("disk is full");
}

/** Tasks that are lost together count as one failure. A failover can lose enough launches to reach the maximum delay. */
function isLost({ condition }: Instance, { reason }: TaskStatus): boolean {
  return condition === "Gone" || condition === "Dropped" || condition === "Unknown" || reason === "REASON_INVALID_OFFERS";
}

/** Increases the launch backoff after a task failure. Failures of a configuration that is no longer launched are ignored. */
export function addDelay(turn: Turn, instance: Instance, status: TaskStatus): void {
  const current = specOf(turn.state, instance.appId);
  const app = current && (isNew(current, instance) ? current : heldUpdateOf(turn.state, current.id)?.stable);
  if (!app || !isNew(app, instance)) return;
  const entry = queueEntry(turn, app.id);
  // The ranks of a run share one backoff. Ranks that fail together count as one failure, and a rank that succeeds as none.
  const isRank = instance.number !== undefined && turn.state.jobs.runs.get(app.id);
  if (isRank && (instance.condition === "Finished" || delayLeftMs(entry, app, turn.nowMs) > 0)) return;
  if (isLost(instance, status) && delayLeftMs(entry, app, turn.nowMs) > 0) return;
  const before = validBackoff(entry, app, turn.nowMs);
  const delayMs = Math.max(nextDelayMs(app, before?.delayMs), hasFilledDisk(status) ? filledDiskDelayMs : 0);
  const failures = (before?.failures ?? 0) + 1;
  const backoff: Backoff = { configVersion: instance.configVersion, delayMs, untilMs: turn.nowMs + delayMs, failures };
  const others = entry.backoff?.configVersion === instance.configVersion ? undefined : entry.backoff;
  turn.state.queue.set(app.id, app === current ? { ...entry, backoff } : { ...entry, backoff: others, stableBackoff: backoff });
  const timerId = `${app === current ? "backoff" : "stable-backoff"}/${app.id}`;
  setTimer(turn, timerId, backoff.untilMs, { kind: "backoffEnded", appId: app.id });
}
