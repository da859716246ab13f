import { log, setTimer, type Turn } from "../state/turn.ts";
import type { TaskRun } from "../state/task-run.ts";

/**
 * The interval at which SIGKILL is repeated until the exit is reported. It is repeated because a container engine may lose a
 * signal.
 */
const killRetryMs = 5_000;

export function killTimerId(containerId: string): string {
  return `kill:${containerId}`;
}

/** A task or executor whose container is being killed. */
type Killed = Pick<TaskRun, "containerId" | "kill" | "phase">;

export function armKillTimer(turn: Turn, { containerId, kill }: Killed): void {
  if (!kill) return;
  const nextMs = kill.command === undefined ? kill.deadlineMs : kill.startedAtMs;
  setTimer(turn, killTimerId(containerId), Math.max(nextMs, turn.nowMs), {
    kind: "killGraceExpired",
    containerId,
  });
}

export function onKillGraceExpired(turn: Turn, killed: Killed | undefined): void {
  if (!killed) return;
  const { containerId, kill, phase } = killed;
  if (!kill || phase === "ended" || turn.nowMs < kill.deadlineMs) return;
  log(turn, "info", `Container ${containerId} did not exit within its grace period: killing it`);
  turn.effects.push({ kind: "killContainer", containerId, signal: "SIGKILL" });
  setTimer(turn, killTimerId(containerId), turn.nowMs + killRetryMs, { kind: "killGraceExpired", containerId });
}
