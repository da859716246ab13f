import { type CheckResult, isGoodResult, withoutCheckOutput } from "@mesolite/base";
import { generalProbe, healthProbe } from "../containers/check-probe.ts";
import { type CheckNotes, noteCheck } from "../state/checks/check-notes.ts";
import { newGeneralCheck, stepCheck } from "../state/checks/general-check.ts";
import { healthTimeoutMs, newHealthCheck, scheduleHealth, skipHealth, stepHealth } from "../state/checks/health-check.ts";
import { sandboxOf } from "../state/sandbox-path.ts";
import type { TaskRun } from "../state/task-run.ts";
import type { Turn } from "../state/turn.ts";
import { armCheck, type CheckKind } from "../tasks/check-timers.ts";
import { killGracefully } from "../tasks/kill-gracefully.ts";
import { killGraceMs } from "../tasks/kill-policy.ts";
import { report, save } from "../updates/task-report.ts";
import { replaceRun } from "../updates/task-updates.ts";

/** Starts the checks of a running task. `resumed` is true if the checks were already running before the agent restarted. */
export function startChecks(turn: Turn, run: TaskRun, resumed: boolean): TaskRun {
  const { health_check, check } = run.task.info;
  const startedAtMs = run.startedAtMs ?? turn.nowMs;
  const knownHealthy = run.task.statuses.at(-1)?.healthy;
  const health = health_check && newHealthCheck(health_check, startedAtMs, knownHealthy);
  const general = check && newGeneralCheck(check);
  if (health) armCheck(turn, run, "health", resumed ? health.intervalMs : health.delayMs);
  if (general) armCheck(turn, run, "general", resumed ? general.intervalMs : general.delayMs);
  if (!health && !general) return run;
  const started = { ...run, health, check: general };
  replaceRun(turn.state, started);
  return started;
}

/** Checks stop as soon as the task is being killed. */
function isChecked(run: TaskRun): boolean {
  return run.phase === "running" && run.kill === undefined;
}

export function onCheckDue(turn: Turn, run: TaskRun, kind: CheckKind): void {
  const state = kind === "health" ? run.health : run.check;
  if (!isChecked(run) || !state || state.runningCheckId !== undefined) return;
  const { health_check, check } = run.task.info;
  const { workDir } = turn.state.config;
  const probe =
    kind === "health" ? health_check && healthProbe(run, health_check, workDir) : check && generalProbe(run, check, workDir);
  if (!probe) return;
  const checkId = `${run.containerId}/${kind}/${turn.random.uuid()}`;
  const { containerId } = run;
  const timeoutMs = kind === "health" && run.health ? healthTimeoutMs(run.health, turn.nowMs) : state.timeoutMs;
  turn.effects.push({ kind: "runCheck", checkId, containerId, probe, timeoutMs });
  if (kind === "health" && run.health) {
    replaceRun(turn.state, { ...run, health: { ...run.health, runningCheckId: checkId } });
  } else if (run.check) {
    replaceRun(turn.state, { ...run, check: { ...run.check, runningCheckId: checkId } });
  }
}

export function onCheckFinished(turn: Turn, run: TaskRun, checkId: string, result: CheckResult): void {
  if (!isChecked(run)) return;
  if (run.health?.runningCheckId === checkId) onHealthCheckResult(turn, run, result);
  else if (run.check?.runningCheckId === checkId) onGeneralCheckResult(turn, run, result);
}

/** With a start interval, the first checks of most tasks fail. Logging those would make every start look faulty. */
const quietStartMs = 5_000;

function onHealthCheckResult(turn: Turn, run: TaskRun, result: CheckResult): void {
  if (!run.health) return;
  const reason = failureReason(result);
  const isInconclusive = result.kind === "failed" && result.isInconclusive;
  const isFailedExtra = reason !== undefined && run.health.regularAtMs !== undefined;
  const outcome =
    isInconclusive || isFailedExtra ? skipHealth(run.health) : stepHealth(run.health, reason === undefined, turn.nowMs);
  const isIgnored = reason !== undefined && outcome.report === undefined;
  const logged = isIgnored ? `${reason} (${isInconclusive ? "" : "within the grace period: "}not counted as a failure)` : reason;
  const isEarly = isIgnored && run.health.startIntervalMs !== undefined && turn.nowMs < run.health.startedAtMs + quietStartMs;
  const notes = isEarly || isFailedExtra ? outcome.next.notes : note(turn, run, outcome.next.notes, "health check", logged);
  const scheduled = scheduleHealth({ ...outcome.next, notes }, turn.nowMs);
  let next: TaskRun = { ...run, health: scheduled.next };
  if (outcome.report === undefined) replaceRun(turn.state, next);
  else {
    next = report(turn, next, {
      state: "TASK_RUNNING",
      source: "SOURCE_EXECUTOR",
      reason: "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED",
      message: reason && withoutCheckOutput(reason),
      healthy: outcome.report,
      checkStatus: next.check?.last,
    });
    if (!outcome.kill) save(turn, next);
  }
  armCheck(turn, next, "health", scheduled.inMs);
  if (outcome.kill) {
    const graceMs = killGraceMs(turn.state.config, next.task.info, undefined);
    const times = outcome.next.consecutiveFailures;
    const why = `Killed because its health check failed${times > 1 ? ` ${times} times in a row` : ""}: ${withoutCheckOutput(reason ?? "")}`;
    killGracefully(turn, next, { cause: "unhealthy", graceMs, reason: why });
  }
}

function onGeneralCheckResult(turn: Turn, run: TaskRun, result: CheckResult): void {
  if (!run.check) return;
  const reason = failureReason(result);
  const outcome = stepCheck(run.check, result);
  const notes = note(turn, run, outcome.next.notes, "check", reason);
  let next: TaskRun = { ...run, check: { ...outcome.next, notes } };
  if (!outcome.changed) replaceRun(turn.state, next);
  else {
    next = report(turn, next, {
      state: "TASK_RUNNING",
      source: "SOURCE_EXECUTOR",
      reason: "REASON_TASK_CHECK_STATUS_UPDATED",
      message: reason && withoutCheckOutput(reason),
      healthy: next.task.statuses.at(-1)?.healthy,
      checkStatus: outcome.next.last,
    });
    save(turn, next);
  }
  armCheck(turn, next, "general", outcome.next.intervalMs);
}

/** Returns the reason for a failed result, or undefined for a successful one. */
function failureReason(result: CheckResult): string | undefined {
  if (isGoodResult(result)) return undefined;
  switch (result.kind) {
    case "command":
      return result.message ?? `the check command failed with exit status ${result.exitCode}`;
    case "http":
      return result.message ?? `HTTP status ${result.statusCode}`;
    case "tcp":
      return result.message ?? "TCP connection refused";
    case "failed":
      return result.message;
  }
}

/** Logs the check result in the task's sandbox, where users can read it. */
function note(turn: Turn, run: TaskRun, notes: CheckNotes, name: string, reason: string | undefined): CheckNotes {
  const { next, line } = noteCheck(notes, name, reason, turn.nowMs);
  if (line !== undefined) {
    const sandboxDir = sandboxOf(run, turn.state.config.workDir);
    turn.effects.push({ kind: "noteInSandbox", containerId: run.containerId, sandboxDir, line });
  }
  return next;
}
