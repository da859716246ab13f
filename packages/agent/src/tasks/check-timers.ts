import type { TaskRun } from "../state/task-run.ts";
import { clearTimer, setTimer, type Turn } from "../state/turn.ts";

/** A health check can kill the task, whereas a general check only reports its result. */
export type CheckKind = "health" | "general";

function timerId(containerId: string, kind: CheckKind): string {
  return `check:${containerId}/${kind}`;
}

/** Schedules a check, replacing any earlier timer for it. */
export function armCheck(turn: Turn, run: TaskRun, check: CheckKind, inMs: number): void {
  const { containerId } = run;
  setTimer(turn, timerId(containerId, check), turn.nowMs + inMs, { kind: "checkDue", containerId, check });
}

export function stopChecks(turn: Turn, run: TaskRun): void {
  if (run.health) clearTimer(turn, timerId(run.containerId, "health"));
  if (run.check) clearTimer(turn, timerId(run.containerId, "general"));
}
