import { type BeforeKill, beforeKillFailed, beforeKillRuns, type CheckResult, spanText } from "@mesolite/base";
import { beforeKillOf } from "../containers/check-probe.ts";
import { sandboxOf } from "../state/sandbox-path.ts";
import { type KillIntent, taskIdOf, type TaskRun } from "../state/task-run.ts";
import { log, type Turn } from "../state/turn.ts";
import { reportKilling, save } from "../updates/task-report.ts";
import { armKillTimer } from "./kill-timer.ts";

/** What is to run before SIGTERM, or does already. A task that never ran, or has had its signal, has nothing to prepare any more. */
export function commandBefore({ phase, kill, task }: TaskRun): BeforeKill | undefined {
  if (phase !== "running" || (kill && kill.command === undefined)) return undefined;
  const found = beforeKillOf(task.info);
  return found?.ok ? found.value : undefined;
}

/**
 * When SIGTERM and SIGKILL come at the latest, with a command of at most `limitMs` before. A later request can only bring them forward.
 * @param mostMs for all of it, the command included
 */
export function timesWithCommand(
  previous: KillIntent | undefined,
  { limitMs, graceMs, mostMs, nowMs }: Readonly<Record<"limitMs" | "graceMs" | "mostMs" | "nowMs", number>>,
): Pick<KillIntent, "startedAtMs" | "deadlineMs"> {
  const former = previous ? previous.deadlineMs - previous.startedAtMs : Infinity;
  const grace = Math.min(graceMs, former, mostMs);
  const latestMs = Math.min(previous?.startedAtMs ?? nowMs + limitMs, nowMs + mostMs - grace);
  const startedAtMs = Math.max(nowMs, latestMs);
  return { startedAtMs, deadlineMs: startedAtMs + grace };
}

/** Begins the command of a task that is to end. Also after a restart of the agent, which has ended what it ran: with the time that is left. */
export function runCommand(turn: Turn, run: TaskRun, kill: KillIntent, { command }: BeforeKill): void {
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

export function onCommandEnded(turn: Turn, run: TaskRun, result: CheckResult): void {
  if (run.phase !== "running") return;
  save(turn, endCommand(turn, run, problemOf(result)));
}

/** The containerizer says the same, unless it hangs. */
export function onCommandLate(turn: Turn, run: TaskRun): void {
  if (run.phase !== "running" || turn.nowMs < (run.kill?.startedAtMs ?? 0)) return;
  save(turn, endCommand(turn, run, "it timed out"));
}

function problemOf(result: CheckResult): string | undefined {
  if (result.kind === "failed") return result.message;
  if (result.kind !== "command" || result.exitCode === 0) return undefined;
  return `it failed with exit status ${result.exitCode}; its output is in the sandbox`;
}

/** The task's own turn: SIGTERM now, and its whole grace from now on. Returns it as it is to be saved. */
export function endCommand(turn: Turn, run: TaskRun, problem: string | undefined): TaskRun {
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
