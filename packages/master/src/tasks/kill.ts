import { type internal, isTerminal, type KillPolicy, type scheduler } from "@mesolite/wire";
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
  sendKill(turn, task, policyOf(task, kill.kill_policy));
}

/** Only the master may declare a preemption, and a task stays preempted if its framework kills it too. */
function policyOf(task: TaskRecord, requested: KillPolicy | undefined): KillPolicy | undefined {
  const preemption_message = task.kill?.policy?.preemption_message;
  return requested?.preemption_message === preemption_message ? requested : { ...requested, preemption_message };
}

/** Records the kill and sends it to the agent, or leaves that to the agent's reregistration. */
export function sendKill(turn: Turn, task: TaskRecord, policy: KillPolicy | undefined): void {
  replaceTask(turn, task, stepTask(task, { kind: "killRequested", policy }));
  const agent = turn.state.agents.get(task.agentId);
  if (!agent?.connected) return log(turn, "info", `Task ${task.id} will be killed when agent ${task.agentId} reconnects`);
  send(turn, agent.pid, {
    name: "mesos.internal.KillTaskMessage",
    body: { framework_id: { value: task.frameworkId }, task_id: { value: task.id }, kill_policy: policy },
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
