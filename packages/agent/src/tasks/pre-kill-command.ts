import { type BeforeKill, beforeKillFailed, beforeKillRuns, type CheckResult, spanText } from "@mesolite/base";
import { beforeKillOf } from "../containers/check-probe.ts";
import { sandboxOf } from "../state/sandbox-path.ts";
import { type KillIntent, taskIdOf, type TaskRun } from "../state/task-run.ts";
import { log, type Turn } from "../state/turn.ts";
import { reportKilling, save } from "../updates/task-report.ts";
import { armKillTimer } from "./kill-timer.ts";

/**
 * Returns the task's pre-kill command if that command is running or has yet to run. Returns undefined if the task is not running or
 * has already been sent a signal.
 */
export function preKillCommand({ phase, kill, task }: TaskRun): BeforeKill | undefined {
  if (phase !== "running" || (kill && kill.command === undefined)) return undefined;
  const found = beforeKillOf(task.info);
  return found?.ok ? found.value : undefined;
}

/**
 * Returns the times at which to send SIGTERM and SIGKILL to a task that has a pre-kill command. The command runs first, for at
 * most `limitMs`. A repeated kill request can only move these times earlier.
 * @param maxMs the time limit for the whole kill, including the command
 */
export function timesWithCommand(
  previous: KillIntent | undefined,
  { limitMs, graceMs, maxMs, nowMs }: Readonly<Record<"limitMs" | "graceMs" | "maxMs" | "nowMs", number>>,
): Pick<KillIntent, "startedAtMs" | "deadlineMs"> {
  const former = previous ? previous.deadlineMs - previous.startedAtMs : Infinity;
  const grace = Math.min(graceMs, former, maxMs);
  const latestMs = Math.min(previous?.startedAtMs ?? nowMs + limitMs, nowMs + maxMs - grace);
  const startedAtMs = Math.max(nowMs, latestMs);
  return { startedAtMs, deadlineMs: startedAtMs + grace };
}

/** Starts a task's pre-kill command. If the agent restarts, the command is killed and then run again for the remaining time. */
export function runPreKillCommand(turn: Turn, run: TaskRun, kill: KillIntent, { command }: BeforeKill): void {
  const { containerId } = run;
  const checkId = `${containerId}/kill/${turn.random.uuid()}`;
  const timeoutMs = Math.max(1, kill.startedAtMs - turn.nowMs);
  const sandboxDir = sandboxOf(run, turn.state.config.workDir);
  const probe = {
    kind: "command",
    command: { kind: "shell", value: command },
    environment: run.checkEnvironment ?? {},
    sandboxDir,
    keepsOutput: true,
  } as const;
  turn.effects.push({ kind: "runCheck", checkId, containerId, probe, timeoutMs });
  let next: TaskRun = { ...run, kill: { ...kill, command: checkId } };
  if (!run.kill) next = reportKilling(turn, next, `${beforeKillRuns}, for ${spanText(timeoutMs)} at most`);
  save(turn, next);
  armKillTimer(turn, next);
}

export function onPreKillCommandExited(turn: Turn, run: TaskRun, result: CheckResult): void {
  if (run.phase !== "running") return;
  save(turn, finishPreKillCommand(turn, run, problemOf(result)));
}

/**
 * Times out the pre-kill command. The containerizer normally reports the timeout itself, so this function matters only if the
 * containerizer hangs.
 */
export function onPreKillCommandTimeout(turn: Turn, run: TaskRun): void {
  if (run.phase !== "running" || turn.nowMs < (run.kill?.startedAtMs ?? 0)) return;
  save(turn, finishPreKillCommand(turn, run, "it timed out"));
}

function problemOf(result: CheckResult): string | undefined {
  if (result.kind === "failed") return result.message;
  if (result.kind !== "command" || result.exitCode === 0) return undefined;
  return `it failed with exit status ${result.exitCode}; its output is in the sandbox`;
}

/**
 * Finishes the pre-kill command, sends SIGTERM and starts the full grace period. Returns the updated task, which the caller must
 * save.
 */
export function finishPreKillCommand(turn: Turn, run: TaskRun, problem: string | undefined): TaskRun {
  if (run.kill?.command === undefined) return run;
  const { command: _ended, ...kill } = run.kill;
  const deadlineMs = turn.nowMs + kill.deadlineMs - kill.startedAtMs;
  const commandProblem = problem && `${beforeKillFailed}: ${problem}`;
  if (commandProblem !== undefined) log(turn, "warn", `Killing task ${taskIdOf(run)}. ${commandProblem}`);
  const next: TaskRun = { ...run, kill: { ...kill, startedAtMs: turn.nowMs, deadlineMs, commandProblem } };
  turn.effects.push({ kind: "killContainer", containerId: run.containerId, signal: "SIGTERM" });
  armKillTimer(turn, next);
  return next;
}
