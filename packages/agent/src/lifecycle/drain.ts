import type { internal, KillPolicy } from "@mesolite/wire";
import { shutDownIfIdle } from "../executors/custom/shutdown.ts";
import { killRun } from "../executors/kill-task.ts";
import type { Drain } from "../state/agent-state.ts";
import { log, put, type Turn } from "../state/turn.ts";
import { encodeDrain } from "../store/agent-checkpoint.ts";
import { drainKey } from "../store/store-keys.ts";
import { preKillCommand } from "../tasks/pre-kill-command.ts";

/** Handles DrainSlaveMessage. The master resends it on every registration until an operator reactivates the agent. */
export function onDrain(turn: Turn, { config }: internal.DrainSlaveMessage): void {
  const { state } = turn;
  if (state.frameworks.size === 0) return log(turn, "info", "Drain requested: no tasks are running");
  const drain: Drain = { config, startedAtMs: state.drain?.startedAtMs ?? turn.nowMs };
  if (!state.drain) log(turn, "warn", "Draining at an operator's request: killing all tasks");
  state.drain = drain;
  put(turn, drainKey, encodeDrain(drain));
  continueDrain(turn);
}

/** Kills all tasks. This also runs after a restart, and never extends the deadline of a kill in progress. */
export function continueDrain(turn: Turn): void {
  const { drain, frameworks } = turn.state;
  if (!drain) return;
  const maxGrace = drain.config.max_grace_period;
  for (const { runs, executors, terminating } of [...frameworks.values()]) {
    if (terminating) continue;
    for (const taskId of [...runs.keys()]) {
      const run = runs.get(taskId); // Killing one task may have terminated others.
      if (!run) continue;
      // If the task has a pre-kill command, the drain's maximum grace period must cover both that command and the task's own grace
      // period.
      const policy = preKillCommand(run) ? undefined : policyOf(drain, run.task.info.kill_policy);
      killRun(turn, run, policy, maxGrace && maxGrace.nanoseconds / 1e6);
    }
    for (const executor of [...executors.values()]) shutDownIfIdle(turn, executor);
  }
}

/**
 * Caps a task's grace period at the drain's maximum grace period. A task without a grace period gets that maximum. If neither is
 * set, the default grace period applies.
 */
function policyOf({ config }: Drain, own: KillPolicy | undefined): KillPolicy | undefined {
  const maxGrace = config.max_grace_period;
  const wanted = own?.grace_period;
  return maxGrace && (!wanted || maxGrace.nanoseconds < wanted.nanoseconds) ? { grace_period: maxGrace } : undefined;
}

/**
 * Finishes the drain once the agent has no tasks left. The agent then accepts tasks again, and the master decides whether to send
 * any.
 */
export function endDrain(turn: Turn): void {
  const { state } = turn;
  if (!state.drain || state.frameworks.size > 0) return;
  log(turn, "info", "Drained: no tasks are running any more");
  state.drain = undefined;
  put(turn, drainKey, undefined);
}
