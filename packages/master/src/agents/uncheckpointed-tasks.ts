/**
 * When an agent disconnects, the master reports the agent's tasks as lost if their framework does not use checkpointing. If the
 * agent comes back with these tasks, the master kills them, because the framework may have replaced them by then.
 */
import { isTerminal } from "@mesolite/wire";
import { countTerminalTask } from "../accounting/task-counters.ts";
import { frameworkTasks, tasksOnAgent } from "../accounting/tasks.ts";
import { clearFrameworkOnAgent } from "../frameworks/remove.ts";
import { publishTaskUpdated } from "../outbox/operator-events.ts";
import { sendStatus } from "../outbox/scheduler-events.ts";
import type { AgentRecord } from "../state/agent.ts";
import { completedKey } from "../state/framework-tasks.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";
import { stepTask } from "../state/task-machine.ts";
import { statusOf } from "../state/task-status.ts";
import type { TaskRecord } from "../state/task.ts";
import { log, type Turn } from "../turn.ts";
import { stopMetering } from "../usage/meters.ts";

/**
 * Removes the tasks and executors of frameworks without checkpointing from a disconnected agent. The caller must have rescinded
 * the agent's offers.
 */
export function loseUncheckpointedTasks(turn: Turn, agent: AgentRecord): void {
  const { state } = turn;
  const ids = new Set([...(state.tasksByAgent.get(agent.id)?.keys() ?? []), ...(state.executors.get(agent.id)?.keys() ?? [])]);
  for (const id of ids) {
    const framework = state.frameworks.get(id);
    if (!framework || !isUncheckpointed(state, id)) continue;
    log(turn, "warn", `Framework ${id} does not use checkpointing: its tasks on the disconnected agent ${agent.id} are lost`);
    const { active, completed } = frameworkTasks(state, id);
    for (const task of tasksOnAgent(state, agent.id, id)) {
      active.delete(task.id);
      if (!isTerminal(task.state)) stopMetering(turn, task);
      completed.push(loseTask(turn, framework, task, `Agent ${agent.info.hostname} disconnected`));
    }
    clearFrameworkOnAgent(turn, id, agent.id);
    turn.allocator.releaseHoldings(id, agent.id);
  }
}

/** As in Mesos, the state is TASK_LOST for partition-aware frameworks too. @returns the task's final record */
function loseTask(turn: Turn, framework: FrameworkRecord, task: TaskRecord, message: string): TaskRecord {
  const status = statusOf(turn, task, "TASK_LOST", "REASON_AGENT_DISCONNECTED", message);
  const hasSentTerminalUpdate = task.forwardedState !== undefined && isTerminal(task.forwardedState);
  if (!hasSentTerminalUpdate) sendStatus(turn, framework, status);
  if (isTerminal(task.state)) return task;
  publishTaskUpdated(turn, task, status, "TASK_LOST");
  countTerminalTask(turn, framework.id, "TASK_LOST", status);
  return stepTask(task, { kind: "statusUpdated", status });
}

/**
 * Prepares tasks that the master is about to add. A reregistering agent reports these tasks as running, but the master does not
 * list them as active. The master may have reported such a task as lost earlier. In that case, this function removes the task from
 * the list of completed tasks, because the task holds resources until it is killed.
 * @returns the given tasks, with a kill request added to each task whose framework does not use checkpointing
 */
export function reclaimLostTasks({ state }: Turn, tasks: readonly TaskRecord[]): readonly TaskRecord[] {
  const lost = tasks.filter((task) => isUncheckpointed(state, task.frameworkId));
  for (const frameworkId of new Set(lost.map((task) => task.frameworkId))) {
    const keys = new Set(
      lost.filter((task) => task.frameworkId === frameworkId).map((task) => completedKey(task.agentId, task.id)),
    );
    frameworkTasks(state, frameworkId).completed.remove(
      (old) => old.statuses.at(-1)?.reason === "REASON_AGENT_DISCONNECTED" && keys.has(completedKey(old.agentId, old.id)),
    );
  }
  return tasks.map((task) => (isUncheckpointed(state, task.frameworkId) ? stepTask(task, { kind: "killRequested" }) : task));
}

export function isUncheckpointed({ frameworks }: MasterState, frameworkId: string): boolean {
  return frameworks.get(frameworkId)?.info.checkpoint !== true;
}
