import type { KillIntent, TaskRun } from "../state/task-run.ts";
import type { Turn } from "../state/turn.ts";
import { save } from "../updates/task-report.ts";
import { commandBefore, runCommand, timesWithCommand } from "./before-kill.ts";
import { stopChecks } from "./check-timers.ts";
import { requestKill } from "./end-run.ts";
import { armKillTimer } from "./kill-timer.ts";

interface OrderlyKill {
  readonly cause: Extract<KillIntent["cause"], "requested" | "unhealthy">;
  readonly graceMs: number;
  readonly reason?: string;
  /** For all that it takes; absent: as long as the task's own times say. */
  readonly mostMs?: number | undefined;
}

/** Wants a task to end when the command is done that it has brought for this moment. One without ends at once, as by {@link requestKill}. */
export function killOrderly(turn: Turn, run: TaskRun, { cause, graceMs, reason, mostMs = Infinity }: OrderlyKill): void {
  const before = commandBefore(run);
  const { nowMs } = turn;
  const times = before && timesWithCommand(run.kill, { limitMs: before.timeoutSeconds * 1000, graceMs, mostMs, nowMs });
  if (!before || !times || times.startedAtMs <= nowMs) return requestKill(turn, run, cause, Math.min(graceMs, mostMs), reason);
  if (run.kill) {
    if (times.startedAtMs === run.kill.startedAtMs && times.deadlineMs === run.kill.deadlineMs) return;
    const sooner = { ...run, kill: { ...run.kill, ...times } };
    save(turn, sooner);
    return armKillTimer(turn, sooner);
  }
  stopChecks(turn, run);
  runCommand(turn, run, { cause, ...times, ...(reason !== undefined && { reason }) }, before);
}
