import type { internal, KillPolicy } from "@mesolite/wire";
import { endIdle } from "../executors/custom/shutdown.ts";
import { killRun } from "../executors/kill-task.ts";
import type { Drain } from "../state/agent-state.ts";
import { log, put, type Turn } from "../state/turn.ts";
import { encodeDrain } from "../store/agent-checkpoint.ts";
import { drainKey } from "../store/store-keys.ts";
import { commandBefore } from "../tasks/before-kill.ts";

/** DrainSlaveMessage. It comes again with every registration until an operator activates the agent. */
export function onDrain(turn: Turn, { config }: internal.DrainSlaveMessage): void {
  const { state } = turn;
  if (state.frameworks.size === 0) return log(turn, "info", "Drain requested: no tasks are running");
  const drain: Drain = { config, startedAtMs: state.drain?.startedAtMs ?? turn.nowMs };
  if (!state.drain) log(turn, "warn", "Draining at an operator's request: killing all tasks");
  state.drain = drain;
  put(turn, drainKey, encodeDrain(drain));
  goOnDraining(turn);
}

/** Also after a restart. Who is being killed already has no more time than before. */
export function goOnDraining(turn: Turn): void {
  const { drain, frameworks } = turn.state;
  if (!drain) return;
  const most = drain.config.max_grace_period;
  for (const { runs, executors, terminating } of [...frameworks.values()]) {
    if (terminating) continue;
    for (const taskId of [...runs.keys()]) {
      const run = runs.get(taskId); // The end of one may have taken others along.
      if (!run) continue;
      // What runs a command first shares the time between that and its usual grace.
      const policy = commandBefore(run) ? undefined : policyOf(drain, run.task.info.kill_policy);
      killRun(turn, run, policy, most && most.nanoseconds / 1e6);
    }
    for (const executor of [...executors.values()]) endIdle(turn, executor);
  }
}

/** No task gets more than the drain's grace period. One that names none gets that, and without either the usual one. */
function policyOf({ config }: Drain, own: KillPolicy | undefined): KillPolicy | undefined {
  const most = config.max_grace_period;
  const wanted = own?.grace_period;
  return most && (!wanted || most.nanoseconds < wanted.nanoseconds) ? { grace_period: most } : undefined;
}

/** When nothing is left here, tasks may come again: whether they do is the master's business. */
export function endDrain(turn: Turn): void {
  const { state } = turn;
  if (!state.drain || state.frameworks.size > 0) return;
  log(turn, "info", "Drained: no tasks are running any more");
  state.drain = undefined;
  put(turn, drainKey, undefined);
}
