import { taskForAgent } from "../../outbox/downgrade.ts";
import { authorizeLaunch } from "../../permissions/team-launch.ts";
import { noteLaunch } from "../../sharing/requests.ts";
import type { AcceptedOffers, OperationPortion } from "../../state/accept.ts";
import { noteRefusal } from "../../state/framework.ts";
import { send, type Turn } from "../../turn.ts";
import { completeExecutor, completeTask, dropTask, recordExecutor, recordTask, versionsOf } from "./launch.ts";
import { rejectTask } from "./reject.ts";
import { groupProblem } from "./validate-task.ts";

/**
 * Handles LAUNCH_GROUP. Either all tasks are launched in one executor, or each gets a status update with the reason for the
 * rejection.
 */
export function launchGroup(turn: Turn, accepted: AcceptedOffers, { operation, tasks: given }: OperationPortion): void {
  const { framework, agentId } = accepted;
  const agent = turn.state.agents.get(agentId);
  if (!agent?.connected || accepted.isLost) {
    for (const task of given) dropTask(turn, accepted, task, agent);
    return;
  }
  const allowed = authorizeLaunch(turn.state, accepted, agent, { tasks: given, executor: operation.launch_group?.executor });
  if (!allowed.ok) {
    noteRefusal(framework, allowed.error, turn.nowMs);
    for (const task of given) rejectTask(turn, framework, task, "TASK_ERROR", "REASON_TASK_GROUP_UNAUTHORIZED", allowed.error);
    return;
  }
  const executor = allowed.value.executor && completeExecutor(accepted, allowed.value.executor);
  const tasks = allowed.value.tasks.map((task) => completeTask(accepted, task));
  const problem =
    operation.id === undefined
      ? groupProblem(turn.state, accepted, agent, executor, tasks)
      : "The 'id' field cannot be set on a LAUNCH_GROUP operation";
  if (problem !== undefined || !executor) {
    const message = `Task group is invalid: ${problem}`;
    for (const task of given) rejectTask(turn, framework, task, "TASK_ERROR", "REASON_TASK_GROUP_INVALID", message);
    return;
  }
  const isNew = recordExecutor(turn, accepted, agent, executor);
  const members = tasks.map((task) => ({ ...task, executor }));
  for (const task of members) recordTask(turn, accepted, agent, task);
  noteLaunch(turn, accepted, tasks, executor);
  send(turn, agent.pid, {
    name: "mesos.internal.RunTaskGroupMessage",
    body: {
      framework: framework.info,
      executor,
      task_group: { tasks: members.map((task) => taskForAgent(agent, task)) },
      resource_version_uuids: versionsOf(agent),
      launch_executor: isNew,
    },
  });
}
