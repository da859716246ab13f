import type { KillIntent, TaskRun } from "../state/task-run.ts";
import type { Turn } from "../state/turn.ts";
import { save } from "../updates/task-report.ts";
import { preKillCommand, runPreKillCommand, timesWithCommand } from "./pre-kill-command.ts";
import { stopChecks } from "./check-timers.ts";
import { requestKill } from "./end-run.ts";
import { armKillTimer } from "./kill-timer.ts";

interface GracefulKill {
  readonly cause: Extract<KillIntent["cause"], "requested" | "unhealthy">;
  readonly graceMs: number;
  readonly reason?: string;
  /** The time limit for the whole kill, including the pre-kill command. If absent, only the task's own timeouts apply. */
  readonly maxMs?: number | undefined;
}

/** Kills a task after running its pre-kill command. A task without one is killed immediately with {@link requestKill}. */
export function killGracefully(turn: Turn, run: TaskRun, { cause, graceMs, reason, maxMs = Infinity }: GracefulKill): void {
  const before = preKillCommand(run);
  const { nowMs } = turn;
  const times = before && timesWithCommand(run.kill, { limitMs: before.timeoutSeconds * 1000, graceMs, maxMs, nowMs });
  if (!before || !times || times.startedAtMs <= nowMs) return requestKill(turn, run, cause, Math.min(graceMs, maxMs), reason);
  if (run.kill) {
    if (times.startedAtMs === run.kill.startedAtMs && times.deadlineMs === run.kill.deadlineMs) return;
    const sooner = { ...run, kill: { ...run.kill, ...times } };
    save(turn, sooner);
    return armKillTimer(turn, sooner);
  }
  stopChecks(turn, run);
  runPreKillCommand(turn, run, { cause, ...times, ...(reason !== undefined && { reason }) }, before);
}
