import { isTerminal, type Resource } from "@mesolite/wire";
import { publishTaskAdded } from "../outbox/operator-events.ts";
import { newFrameworkTasks, type FrameworkTasks } from "../state/framework-tasks.ts";
import type { MasterState } from "../state/master-state.ts";
import type { TaskRecord } from "../state/task.ts";
import { setTimer, type Turn } from "../turn.ts";
import { startMetering, stopMetering } from "../usage/meters.ts";
import { noteEmptied, release, use } from "./agents.ts";
import { joinGang, leaveGang } from "./gangs.ts";

/** Returns the framework's tasks, creating an empty collection if needed. */
export function frameworkTasks(state: MasterState, frameworkId: string): FrameworkTasks {
  let tasks = state.tasks.get(frameworkId);
  if (!tasks) {
    tasks = newFrameworkTasks(state.flags.maxCompletedTasksPerFramework);
    state.tasks.set(frameworkId, tasks);
  }
  return tasks;
}

export function findTask(state: MasterState, frameworkId: string, taskId: string): TaskRecord | undefined {
  return state.tasks.get(frameworkId)?.active.get(taskId);
}

/** Returns the active tasks on an agent, optionally only those of one framework. */
export function tasksOnAgent(state: MasterState, agentId: string, ofFramework?: string): TaskRecord[] {
  const result: TaskRecord[] = [];
  for (const [frameworkId, ids] of state.tasksByAgent.get(agentId) ?? []) {
    if (ofFramework !== undefined && frameworkId !== ofFramework) continue;
    const active = state.tasks.get(frameworkId)?.active;
    for (const id of ids) {
      const task = active?.get(id);
      if (task) result.push(task);
    }
  }
  return result;
}

/** Ids of the agents on which the framework has tasks or executors. */
export function agentsOfFramework(state: MasterState, frameworkId: string): Set<string> {
  const ids = new Set<string>();
  for (const [agentId, byFramework] of state.tasksByAgent) if (byFramework.has(frameworkId)) ids.add(agentId);
  for (const [agentId, byFramework] of state.executors) if (byFramework.has(frameworkId)) ids.add(agentId);
  return ids;
}

/** Adds an active task. A non-terminal task holds resources, which the allocator must already have charged to the framework. */
export function addTask(turn: Turn, task: TaskRecord): void {
  enter(turn, task);
  if (!isTerminal(task.state)) use(turn, task.agentId, task.resources);
}

/**
 * Like `addTask` for many tasks on one agent.
 * @param held sums that add up to the resources of the non-terminal tasks
 */
export function addTasks(turn: Turn, agentId: string, tasks: readonly TaskRecord[], held: Iterable<readonly Resource[]>): void {
  for (const task of tasks) enter(turn, task);
  for (const resources of held) use(turn, agentId, resources);
}

function enter(turn: Turn, task: TaskRecord): void {
  const { state } = turn;
  publishTaskAdded(turn, task);
  if (!isTerminal(task.state)) {
    startMetering(turn, task);
    joinGang(state, task);
  }
  frameworkTasks(state, task.frameworkId).active.set(task.id, task);
  let byFramework = state.tasksByAgent.get(task.agentId);
  if (!byFramework) state.tasksByAgent.set(task.agentId, (byFramework = new Map()));
  let ids = byFramework.get(task.frameworkId);
  if (!ids) byFramework.set(task.frameworkId, (ids = new Set()));
  ids.add(task.id);
}

/** Replaces the record of an active task; its resources are released when it has become terminal. */
export function replaceTask(turn: Turn, before: TaskRecord, after: TaskRecord): void {
  if (before === after) return;
  frameworkTasks(turn.state, after.frameworkId).active.set(after.id, after);
  if (!isTerminal(before.state) && isTerminal(after.state)) releaseTask(turn, after);
}

function releaseTask(turn: Turn, task: TaskRecord): void {
  stopMetering(turn, task);
  leaveGang(turn.state, task);
  if (turn.state.schedulerTasks?.has(task.id)) setTimer(turn, 0, { kind: "schedulerTaskEnded", taskId: task.id });
  release(turn, task.frameworkId, task.agentId, task.resources);
}

/**
 * Removes a task from the active tasks. If the task is not terminal, its resources are released.
 * @param last the record to keep, if it differs from the active one
 */
export function removeTask(turn: Turn, task: TaskRecord, into: "completed" | "unreachable", last: TaskRecord = task): void {
  const tasks = frameworkTasks(turn.state, task.frameworkId);
  tasks.active.delete(task.id);
  dropFromIndex(turn, task);
  if (!isTerminal(task.state)) releaseTask(turn, task);
  if (into === "completed") tasks.completed.push(last);
  else keepUnreachable(tasks, last, turn.state.flags.maxUnreachableTasksPerFramework);
}

function dropFromIndex(turn: Turn, task: TaskRecord): void {
  const { tasksByAgent } = turn.state;
  const byFramework = tasksByAgent.get(task.agentId);
  const ids = byFramework?.get(task.frameworkId);
  ids?.delete(task.id);
  if (ids?.size === 0) byFramework?.delete(task.frameworkId);
  if (byFramework?.size !== 0) return;
  tasksByAgent.delete(task.agentId);
  noteEmptied(turn.state, task.agentId);
}

function keepUnreachable(tasks: FrameworkTasks, task: TaskRecord, limit: number): void {
  tasks.unreachable.delete(task.id);
  tasks.unreachable.set(task.id, task);
  for (const oldest of tasks.unreachable.keys()) {
    if (tasks.unreachable.size <= limit) break;
    tasks.unreachable.delete(oldest);
  }
}
