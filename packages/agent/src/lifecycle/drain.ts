import type { internal } from "@mesolite/wire";
import { shutDownIfIdle } from "../executors/custom/shutdown.ts";
import { killForDrain } from "../executors/kill-task.ts";
import type { Drain } from "../state/agent-state.ts";
import { log, put, type Turn } from "../state/turn.ts";
import { encodeDrain } from "../store/agent-checkpoint.ts";
import { drainKey } from "../store/store-keys.ts";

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
  for (const { runs, executors, terminating } of [...frameworks.values()]) {
    if (terminating) continue;
    for (const taskId of [...runs.keys()]) {
      const run = runs.get(taskId); // Killing one task may have terminated others.
      if (run) killForDrain(turn, run, drain.config.max_grace_period);
    }
    for (const executor of [...executors.values()]) shutDownIfIdle(turn, executor);
  }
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
