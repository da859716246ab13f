import type { TaskRun } from "../state/task-run.ts";
import { clearTimer, setTimer, type Turn } from "../state/turn.ts";

/** The health check judges (and may kill), the general check only reports. */
export type CheckKind = "health" | "general";

function timerId(containerId: string, kind: CheckKind): string {
  return `check:${containerId}/${kind}`;
}

/** Lets a check come due; a later call replaces an earlier one. */
export function armCheck(turn: Turn, run: TaskRun, check: CheckKind, inMs: number): void {
  const { containerId } = run;
  setTimer(turn, timerId(containerId, check), turn.nowMs + inMs, { kind: "checkDue", containerId, check });
}

export function stopChecks(turn: Turn, run: TaskRun): void {
  if (run.health) clearTimer(turn, timerId(run.containerId, "health"));
  if (run.check) clearTimer(turn, timerId(run.containerId, "general"));
}
