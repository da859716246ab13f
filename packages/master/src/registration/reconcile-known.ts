import { must } from "@mesolite/base";
import { type internal, isTerminal } from "@mesolite/wire";
import { addExecutor, executorsOnAgent, findExecutor, removeExecutor } from "../accounting/executors.ts";
import { offerBan } from "../accounting/offer-ban.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { addTask, findTask, removeTask, tasksOnAgent } from "../accounting/tasks.ts";
import { traitsOf } from "../agents/sync.ts";
import { reclaimLostTasks } from "../agents/uncheckpointed-tasks.ts";
import { rescindOffer } from "../offers/give-back.ts";
import type { ExecutorRecord } from "../state/executor.ts";
import { completedKey } from "../state/framework-tasks.ts";
import { statusOf } from "../state/task-status.ts";
import type { TaskRecord } from "../state/task.ts";
import { killAgain } from "../tasks/kill.ts";
import type { Turn } from "../turn.ts";
import { reportedExecutors, reportedFrameworks, reportedTasks, usedBy } from "./report.ts";

/** What the agent is to do about its report. */
export interface Reconciliation {
  /**
   * What it has to answer with status updates: tasks that it did not mention. The launch may have been lost, or may have arrived after it
   * reported; only the agent can tell.
   */
  readonly missing: readonly internal.ReconcileTasksMessage[];
  /** What it is to kill, once it is acknowledged. */
  readonly kills: readonly internal.KillTaskMessage[];
}

/** Makes the master's and a known agent's ideas of its tasks and executors meet again. */
export function reconcileKnownAgent(turn: Turn, agentId: string, message: internal.ReregisterSlaveMessage): Reconciliation {
  reportedFrameworks(turn, message);
  const { tasks, kills } = reportedTasks(turn, agentId, message);
  const missing = missingTasks(turn, agentId, tasks);
  dropMissingExecutors(turn, agentId, message, missing);
  takeInUnknown(turn, agentId, tasks, reportedExecutors(turn, agentId, message));
  const again = tasks.flatMap((task) => killAgain(turn, task, findTask(turn.state, task.frameworkId, task.id)) ?? []);
  return { missing, kills: [...kills, ...again] };
}

function missingTasks(turn: Turn, agentId: string, reported: readonly TaskRecord[]): internal.ReconcileTasksMessage[] {
  const mentioned = new Set(reported.map((task) => `${task.frameworkId}/${task.id}`));
  const byFramework = new Map<string, TaskRecord[]>();
  for (const task of tasksOnAgent(turn.state, agentId)) {
    if (mentioned.has(`${task.frameworkId}/${task.id}`)) continue;
    // It ended and the agent has forgotten it: the acknowledgement had arrived.
    if (isTerminal(task.state)) removeTask(turn, task, "completed");
    else {
      const others = byFramework.get(task.frameworkId);
      if (others) others.push(task);
      else byFramework.set(task.frameworkId, [task]);
    }
  }
  return [...byFramework].map(([frameworkId, tasks]) => ({
    framework_id: { value: frameworkId },
    framework: turn.state.frameworks.get(frameworkId)?.info,
    statuses: tasks.map((task) =>
      statusOf(turn, task, task.forwardedState ?? task.state, "REASON_RECONCILIATION", "Reconciliation request"),
    ),
  }));
}

/**
 * Work that this master does not know: of a framework that was forgotten while the agent was away, or reported lost. The states of known tasks come
 * with the updates that the agent now sends again. The allocator learns of held resources only with a new agent: it gets one.
 */
function takeInUnknown(turn: Turn, agentId: string, tasks: readonly TaskRecord[], executors: readonly ExecutorRecord[]): void {
  const { state, allocator, nowMs } = turn;
  // A terminal one that is unknown here has been acknowledged while the report was under way; so has one that ended here, if later messages
  // overtook the report on a new connection. What it holds may be another's by now.
  const unknown = tasks.filter((task) => !isTerminal(task.state) && !findTask(state, task.frameworkId, task.id));
  const newTasks = reclaimLostTasks(turn, unknown).filter((task) => !hasEnded(turn, task));
  const newExecutors = executors.filter((executor) => !findExecutor(state, agentId, executor.frameworkId, executor.id));
  if (newTasks.length === 0 && newExecutors.length === 0) return;
  for (const offer of offersOnAgent(turn, agentId)) rescindOffer(turn, offer);
  for (const executor of newExecutors) addExecutor(turn, executor);
  for (const task of newTasks) addTask(turn, task);
  const agent = must(state.agents.get(agentId), `agent ${agentId}`);
  const used = usedBy(tasksOnAgent(state, agentId), executorsOnAgent(state, agentId));
  allocator.removeAgent(agentId);
  const active = offerBan(state, agent) === undefined;
  allocator.addAgent({ id: agentId, traits: traitsOf(agent), total: agent.total, used, active }, nowMs);
}

function hasEnded({ state }: Turn, { frameworkId, agentId, id }: TaskRecord): boolean {
  return state.tasks.get(frameworkId)?.completed.has(completedKey(agentId, id)) ?? false;
}

/** The launch of an executor may be on its way with that of its task: it stays until the agent has answered for the task. */
function dropMissingExecutors(
  turn: Turn,
  agentId: string,
  message: internal.ReregisterSlaveMessage,
  missing: readonly internal.ReconcileTasksMessage[],
): void {
  const present = new Set((message.executor_infos ?? []).map((e) => `${e.framework_id?.value}/${e.executor_id.value}`));
  for (const { framework_id, statuses = [] } of missing)
    for (const { executor_id } of statuses) present.add(`${framework_id.value}/${executor_id?.value}`);
  for (const executor of executorsOnAgent(turn.state, agentId)) {
    if (!present.has(`${executor.frameworkId}/${executor.id}`)) removeExecutor(turn, executor);
  }
}
