import { seesEverything, userOf, Viewer } from "@mesolite/http-api";
import type { master, TaskState, TaskStatus } from "@mesolite/wire";
import type { OperatorSubscribed } from "../events.ts";
import { userOfTask } from "../permissions/visibility.ts";
import { agentMessage } from "../snapshots/agent-message.ts";
import { snapshotCluster } from "../snapshots/cluster-snapshot.ts";
import { frameworkEventMessage } from "../snapshots/framework-message.ts";
import type { TaskUsers } from "../snapshots/visible-event.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import { type TaskRecord, toTask } from "../state/task.ts";
import { log, type Turn } from "../turn.ts";

// What subscribers of the operator API are told. Together with the state that each began with, it is what GET_STATE says of agents,
// frameworks and tasks. Events are made only when somebody listens.

function publish({ state, effects }: Turn, make: () => master.Event, usersOf?: () => TaskUsers): void {
  if (state.subscribers.size === 0) return;
  const users = state.flags.acls && usersOf?.();
  effects.push({ kind: "publish", event: make(), ...(users && { users }) });
}

/** Of whom rules about a task speak. */
function usersOf({ state }: Turn, task: TaskRecord): TaskUsers {
  const id = task.frameworkId;
  const { info } = state.frameworks.get(id) ?? state.completedFrameworks.get(id)?.framework ?? { info: { user: "" } };
  return { framework: userOf(info.user), task: userOfTask(task, info) };
}

/** An agent is part of the cluster: new, or back. What it runs has been told before. */
export function publishAgentAdded(turn: Turn, agentId: string): void {
  const agent = turn.state.agents.get(agentId);
  if (agent) publish(turn, () => ({ type: "AGENT_ADDED", agent_added: { agent: agentMessage(agent) } }));
}

/** An agent is no part of it any more. The original keeps quiet about those that are unreachable or gone: subscribers have them for ever. */
export function publishAgentRemoved(turn: Turn, agentId: string): void {
  publish(turn, () => ({ type: "AGENT_REMOVED", agent_removed: { agent_id: { value: agentId } } }));
}

export function publishFrameworkAdded(turn: Turn, framework: FrameworkRecord): void {
  publish(turn, () => ({ type: "FRAMEWORK_ADDED", framework_added: { framework: frameworkEventMessage(framework) } }));
}

/** A framework has another description, or its scheduler came or went. */
export function publishFrameworkUpdated(turn: Turn, framework: FrameworkRecord): void {
  publish(turn, () => ({ type: "FRAMEWORK_UPDATED", framework_updated: { framework: frameworkEventMessage(framework) } }));
}

/** The last word of a framework: its tasks have ended before. */
export function publishFrameworkRemoved(turn: Turn, { info }: FrameworkRecord): void {
  publish(turn, () => ({ type: "FRAMEWORK_REMOVED", framework_removed: { framework_info: info } }));
}

/** A task is there: launched just now, or known again with its agent. */
export function publishTaskAdded(turn: Turn, task: TaskRecord): void {
  publish(
    turn,
    () => ({ type: "TASK_ADDED", task_added: { task: toTask(task) } }),
    () => usersOf(turn, task),
  );
}

/** @param state the task's latest, of which the status may not tell yet */
export function publishTaskUpdated(turn: Turn, task: TaskRecord, status: TaskStatus, state: TaskState): void {
  publish(
    turn,
    () => ({ type: "TASK_UPDATED", task_updated: { framework_id: { value: task.frameworkId }, status, state } }),
    () => usersOf(turn, task),
  );
}

/** Whether a status tells anything new of a task: agents repeat updates until they are acknowledged. Of checks all results are told. */
export function isNews(before: TaskRecord, after: TaskRecord, { state, reason }: TaskStatus): boolean {
  return (
    before.state !== after.state ||
    before.statuses.at(-1)?.state !== state ||
    reason === "REASON_TASK_CHECK_STATUS_UPDATED" ||
    reason === "REASON_TASK_HEALTH_CHECK_STATUS_UPDATED"
  );
}

/** Mesos's default of --max_operator_event_stream_subscribers. */
const usualMost = 1_000;

/** A subscriber is given what he may see of the cluster now, and every change from now on. Beyond the flag's number the oldest has to go, as in the original. */
export function addSubscriber(turn: Turn, { streamId, principal }: OperatorSubscribed): void {
  const { subscribers, flags } = turn.state;
  const most = flags.maxOperatorEventStreamSubscribers ?? usualMost;
  subscribers.add(streamId);
  for (const oldest of subscribers) {
    if (subscribers.size <= most) break;
    subscribers.delete(oldest);
    turn.effects.push({ kind: "closeStream", streamId: oldest });
    log(
      turn,
      "warn",
      `Closed the oldest event stream ${oldest}: the limit of ${most} subscribers is reached (--max_operator_event_stream_subscribers)`,
    );
  }
  if (!subscribers.has(streamId)) return;
  const viewer = flags.acls ? new Viewer(flags.acls, principal) : seesEverything;
  turn.effects.push({ kind: "sendState", streamId, cluster: snapshotCluster(turn.state, viewer) });
}
