import { sumResources } from "@mesolite/resources";
import { isTerminal, type TaskStatus } from "@mesolite/wire";
import { noteEmptied, patchAgent } from "../accounting/agents.ts";
import { executorsOnAgent } from "../accounting/executors.ts";
import { syncExecutorCount } from "../accounting/offer-ban.ts";
import { discardOffer } from "../accounting/offers.ts";
import { countTerminalTask } from "../accounting/task-counters.ts";
import { agentsOfFramework, frameworkTasks, tasksOnAgent } from "../accounting/tasks.ts";
import { clearInverseOfferResponses, rescindFrameworkInverseOffers } from "../offers/inverse-offers.ts";
import { enqueueJob } from "../outbox/job-queue.ts";
import { publishFrameworkRemoved, publishTaskUpdated } from "../outbox/operator-events.ts";
import { sliceOf } from "../state/flags.ts";
import { type FrameworkRecord, noConnection } from "../state/framework.ts";
import type { JobOf } from "../state/job.ts";
import { stepTask } from "../state/task-machine.ts";
import { statusOf } from "../state/task-status.ts";
import type { TaskRecord } from "../state/task.ts";
import { clearTimer, log, type Turn } from "../turn.ts";
import { stopMetering } from "../usage/meters.ts";
import { shutDownFramework } from "./agent-messages.ts";
import { closeConnection } from "./connection.ts";
import { forgetDriverMessages } from "./driver-message-counts.ts";

/**
 * Removes a framework permanently. It is disconnected immediately and its ID is never accepted again. Its offers and tasks, which
 * can number in the thousands, are cleaned up in slices.
 */
export function removeFramework(turn: Turn, framework: FrameworkRecord, because: string): void {
  const { state } = turn;
  log(turn, "info", `Framework ${framework.id} (${framework.info.name}) removed: ${because}`);
  const offerIds = [...(state.offersByFramework.get(framework.id) ?? [])];
  const agentIds = [...agentsOfFramework(state, framework.id)];
  const { active, unreachable, completed } = frameworkTasks(state, framework.id);
  const unkept = Math.max(0, unreachable.size + active.size - completed.capacity);
  rescindFrameworkInverseOffers(turn, framework.id);
  clearInverseOfferResponses(turn, framework.id);
  closeConnection(turn, framework);
  clearTimer(turn, { kind: "failoverTimedOut", frameworkId: framework.id });
  state.frameworks.delete(framework.id);
  forgetDriverMessages(turn, framework);
  turn.allocator.setFrameworkActive(framework.id, false, turn.nowMs);
  complete(turn, framework);
  state.leavingFrameworks.add(framework.id);
  continueRemoval(turn, { kind: "removeFramework", frameworkId: framework.id, offerIds, agentIds, unkept });
}

/** The number of offers and agents that are cleaned up in one slice, which takes a few milliseconds. */
const sliceSize = 200;

/**
 * The maximum number of tasks to remove in one slice, which takes a few milliseconds. The limit is checked only between agents.
 */
const tasksPerSlice = 2_000;

/** Cleans up the next slice of a removed framework's offers and agents. */
export function continueRemoval(turn: Turn, rest: JobOf<"removeFramework">): void {
  const { state, allocator } = turn;
  const { frameworkId, offerIds, agentIds } = rest;
  const maxItems = sliceOf(state.flags, sliceSize);
  for (const id of offerIds.slice(0, maxItems)) {
    const offer = state.offers.get(id);
    if (offer) discardOffer(turn, offer);
  }
  let { unkept } = rest;
  let agents = 0;
  for (let tasks = 0; agents < agentIds.length && agents + offerIds.length < maxItems && tasks < tasksPerSlice; agents++) {
    const killed = removeFromAgent(turn, frameworkId, agentIds[agents] ?? "", unkept);
    unkept = Math.max(0, unkept - killed);
    tasks += killed;
  }
  const next = { ...rest, offerIds: offerIds.slice(maxItems), agentIds: agentIds.slice(agents), unkept };
  if (next.offerIds.length + next.agentIds.length > 0) return enqueueJob(turn, next);
  markUnreachableTasksKilled(turn, frameworkId, unkept);
  allocator.removeFramework(frameworkId);
  state.leavingFrameworks.delete(frameworkId);
  const removed = state.completedFrameworks.get(frameworkId);
  if (removed) publishFrameworkRemoved(turn, removed.framework);
  evictOldestCompleted(turn);
}

/**
 * Shuts the framework down on one agent and marks its tasks there as killed.
 * @param unkept the number of tasks to discard. The first `unkept` tasks are not added to the list of completed tasks.
 * @returns the number of tasks that the framework had on the agent
 */
function removeFromAgent(turn: Turn, frameworkId: string, agentId: string, unkept: number): number {
  const agent = turn.state.agents.get(agentId);
  if (agent) shutDownFramework(turn, agent.pid, frameworkId);
  const tasks = tasksOnAgent(turn.state, agentId, frameworkId);
  for (const task of tasks) if (!isTerminal(task.state)) stopMetering(turn, task);
  markTasksKilled(turn, frameworkId, tasks, unkept);
  clearFrameworkOnAgent(turn, frameworkId, agentId);
  turn.allocator.releaseHoldings(frameworkId, agentId);
  return tasks.length;
}

/** Marks all given tasks killed in bulk. Updating the agent's accounting per task would take seconds with thousands of tasks. */
function markTasksKilled(turn: Turn, frameworkId: string, tasks: readonly TaskRecord[], unkept: number): void {
  const { active, completed } = frameworkTasks(turn.state, frameworkId);
  const running = tasks.filter((task) => !isTerminal(task.state));
  const [any] = running;
  if (any) countTerminalTask(turn, frameworkId, "TASK_KILLED", removedStatus(turn, any), running.length);
  if (turn.state.subscribers.size > 0)
    for (const task of running) publishTaskUpdated(turn, task, removedStatus(turn, task), "TASK_KILLED");
  for (const task of tasks) active.delete(task.id);
  for (const task of tasks.slice(unkept)) completed.push(killed(turn, task));
}

/**
 * Marks the framework's unreachable tasks as killed. This runs last, so that it includes tasks whose agent became unreachable
 * during the removal.
 */
function markUnreachableTasksKilled(turn: Turn, frameworkId: string, unkept: number): void {
  const { unreachable } = frameworkTasks(turn.state, frameworkId);
  markTasksKilled(turn, frameworkId, [...unreachable.values()], unkept);
  unreachable.clear();
}

function killed(turn: Turn, task: TaskRecord): TaskRecord {
  return isTerminal(task.state) ? task : stepTask(task, { kind: "statusUpdated", status: removedStatus(turn, task) });
}

function removedStatus(turn: Turn, task: TaskRecord): TaskStatus {
  return statusOf(turn, task, "TASK_KILLED", "REASON_FRAMEWORK_REMOVED", `Framework ${task.frameworkId} removed`);
}

/** Removes the framework's tasks and executors from the agent's indexes and recomputes its used resources. */
export function clearFrameworkOnAgent(turn: Turn, frameworkId: string, agentId: string): void {
  const { tasksByAgent, executors } = turn.state;
  for (const executor of executorsOnAgent(turn.state, agentId, frameworkId)) stopMetering(turn, executor);
  for (const index of [tasksByAgent, executors]) {
    const byFramework = index.get(agentId);
    byFramework?.delete(frameworkId);
    if (byFramework?.size === 0) index.delete(agentId);
  }
  const tasks = tasksOnAgent(turn.state, agentId).filter((task) => !isTerminal(task.state));
  const holders = [...tasks, ...executorsOnAgent(turn.state, agentId)];
  if (!tasksByAgent.has(agentId)) noteEmptied(turn.state, agentId);
  patchAgent(turn, agentId, { used: sumResources(holders.map((holder) => holder.resources)) });
  syncExecutorCount(turn, agentId);
}

function complete(turn: Turn, framework: FrameworkRecord): void {
  const last: FrameworkRecord = { ...framework, phase: "disconnected", connection: noConnection(framework) };
  turn.state.completedFrameworks.set(framework.id, { id: framework.id, framework: last, unregisteredAtMs: turn.nowMs });
}

/**
 * Evicts the oldest completed frameworks. A framework whose removal is still in progress is kept, so that its ID cannot be reused
 * yet.
 */
function evictOldestCompleted({ state }: Turn): void {
  const { completedFrameworks, leavingFrameworks, flags, tasks } = state;
  for (const oldest of completedFrameworks.keys()) {
    if (completedFrameworks.size <= flags.maxCompletedFrameworks) break;
    if (leavingFrameworks.has(oldest)) continue;
    completedFrameworks.delete(oldest);
    tasks.delete(oldest);
  }
}
