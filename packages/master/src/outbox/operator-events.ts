import { fairSurplus } from "@mesolite/base";
import { seesEverything, userOf, Viewer } from "@mesolite/http-api";
import type { master, TaskState, TaskStatus } from "@mesolite/wire";
import type { OperatorSubscribed } from "../events.ts";
import { scopeOf, userOfTask } from "../permissions/visibility.ts";
import { agentMessage } from "../snapshots/agent-message.ts";
import { snapshotCluster } from "../snapshots/cluster-snapshot.ts";
import { frameworkEventMessage } from "../snapshots/framework-message.ts";
import type { TaskUsers } from "../snapshots/visible-event.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import { type TaskRecord, toTask } from "../state/task.ts";
import { log, type Turn } from "../turn.ts";

// Publishes an event to operator API subscribers. By applying the events to its initial state, a subscriber gets the same agents,
// frameworks and tasks that GET_STATE would return. The event is built only if there are subscribers.

function publish({ state, effects }: Turn, make: () => master.Event, usersOf?: () => TaskUsers): void {
  if (state.subscribers.size === 0) return;
  const users = state.flags.acls && usersOf?.();
  effects.push({ kind: "publish", event: make(), ...(users && { users }) });
}

/** The users that task ACLs are checked against. */
function usersOf({ state }: Turn, task: TaskRecord): TaskUsers {
  const id = task.frameworkId;
  const { info } = state.frameworks.get(id) ?? state.completedFrameworks.get(id)?.framework ?? { info: { user: "" } };
  return { framework: userOf(info.user), task: userOfTask(task, info), scope: scopeOf(task, info) };
}

/** Publishes that an agent joined or rejoined the cluster. Its tasks must have been published first. */
export function publishAgentAdded(turn: Turn, agentId: string): void {
  const agent = turn.state.agents.get(agentId);
  if (agent) publish(turn, () => ({ type: "AGENT_ADDED", agent_added: { agent: agentMessage(agent) } }));
}

/**
 * Publishes that an agent left the cluster. Mesos sends no such event for unreachable or gone agents, so subscribers to a Mesos
 * master never learn of their removal.
 */
export function publishAgentRemoved(turn: Turn, agentId: string): void {
  publish(turn, () => ({ type: "AGENT_REMOVED", agent_removed: { agent_id: { value: agentId } } }));
}

export function publishFrameworkAdded(turn: Turn, framework: FrameworkRecord): void {
  publish(turn, () => ({ type: "FRAMEWORK_ADDED", framework_added: { framework: frameworkEventMessage(framework) } }));
}

/** Publishes that a framework's info changed, or that its scheduler connected or disconnected. */
export function publishFrameworkUpdated(turn: Turn, framework: FrameworkRecord): void {
  publish(turn, () => ({ type: "FRAMEWORK_UPDATED", framework_updated: { framework: frameworkEventMessage(framework) } }));
}

/** The last event for a framework. The terminal updates of its tasks have already been published. */
export function publishFrameworkRemoved(turn: Turn, { info }: FrameworkRecord): void {
  publish(turn, () => ({ type: "FRAMEWORK_REMOVED", framework_removed: { framework_info: info } }));
}

/** Publishes a task that was just launched, or that a reregistering agent reported. */
export function publishTaskAdded(turn: Turn, task: TaskRecord): void {
  publish(
    turn,
    () => ({ type: "TASK_ADDED", task_added: { task: toTask(task) } }),
    () => usersOf(turn, task),
  );
}

/** @param state the task's latest state, which can be ahead of `status` */
export function publishTaskUpdated(turn: Turn, task: TaskRecord, status: TaskStatus, state: TaskState): void {
  publish(
    turn,
    () => ({ type: "TASK_UPDATED", task_updated: { framework_id: { value: task.frameworkId }, status, state } }),
    () => usersOf(turn, task),
  );
}

/** Returns false if a status only repeats an unacknowledged update. The result of a check or health check always counts as new. */
export function isNewStatus(before: TaskRecord, after: TaskRecord, { state, reason }: TaskStatus): boolean {
  return (
    before.state !== after.state ||
    before.statuses.at(-1)?.state !== state ||
    reason === "REASON_TASK_CHECK_STATUS_UPDATED" ||
    reason === "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED"
  );
}

/** Mesos's default of --max_operator_event_stream_subscribers. */
const defaultMaxSubscribers = 1_000;

/**
 * Sends a new subscriber the cluster state that it may see, followed by all later changes. As in Mesos, the oldest subscriber is
 * disconnected when the limit is exceeded, but it is one of the principal that has the most.
 */
export function addSubscriber(turn: Turn, { streamId, principal }: OperatorSubscribed): void {
  const { subscribers, flags } = turn.state;
  const maxSubscribers = flags.maxOperatorEventStreamSubscribers ?? defaultMaxSubscribers;
  subscribers.set(streamId, principal);
  for (const [oldest] of fairSurplus(subscribers, maxSubscribers, ([, holder]) => holder)) {
    subscribers.delete(oldest);
    turn.effects.push({ kind: "closeStream", streamId: oldest });
    log(
      turn,
      "warn",
      `Closed the oldest event stream ${oldest}: the limit of ${maxSubscribers} subscribers is reached (--max_operator_event_stream_subscribers)`,
    );
  }
  if (!subscribers.has(streamId)) return;
  const viewer = flags.acls ? new Viewer(flags.acls, principal) : seesEverything;
  turn.effects.push({ kind: "sendState", streamId, cluster: snapshotCluster(turn.state, viewer) });
}
