import { type internal, isTerminal, type scheduler } from "@mesolite/wire";
import { findTask, replaceTask } from "../accounting/tasks.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import { stepTask } from "../state/task-machine.ts";
import type { TaskRecord } from "../state/task.ts";
import { count, log, send, type Turn } from "../turn.ts";
import { reconcileTask } from "./reconcile.ts";

/**
 * Handles KILL by forwarding it to the agent. The kill is also recorded, so that it can be resent after a reconnect. An unknown
 * task is reconciled instead.
 */
export function killTask(turn: Turn, framework: FrameworkRecord, kill: scheduler.Call_Kill): void {
  count(turn, "messages_kill_task");
  const task = findTask(turn.state, framework.id, kill.task_id.value);
  if (!task) return reconcileTask(turn, framework, kill.task_id.value, kill.agent_id?.value);
  if (kill.agent_id && kill.agent_id.value !== task.agentId) {
    const message = `Ignoring KILL of task ${task.id} of framework ${framework.id}: the call specifies agent ${kill.agent_id.value}`;
    return log(turn, "warn", `${message}, but the task is on ${task.agentId}`);
  }
  replaceTask(turn, task, stepTask(task, { kind: "killRequested", policy: kill.kill_policy }));
  const agent = turn.state.agents.get(task.agentId);
  if (!agent?.connected) return log(turn, "info", `Task ${task.id} will be killed when agent ${task.agentId} reconnects`);
  send(turn, agent.pid, {
    name: "mesos.internal.KillTaskMessage",
    body: { framework_id: { value: framework.id }, task_id: kill.task_id, kill_policy: kill.kill_policy },
  });
}

/**
 * Returns the kill message to resend if the master was asked to kill a task and the reregistering agent reports it as still
 * running.
 * @param known the master's record of the task
 */
export function killToResend(
  turn: Turn,
  reported: TaskRecord,
  known: TaskRecord | undefined,
): internal.KillTaskMessage | undefined {
  if (!known?.kill || known.agentId !== reported.agentId || isTerminal(reported.state)) return undefined;
  const { id, frameworkId, agentId } = reported;
  log(turn, "info", `Resending the kill request for task ${id} of framework ${frameworkId} to agent ${agentId}`);
  return { framework_id: { value: frameworkId }, task_id: { value: id }, kill_policy: known.kill.policy };
}
