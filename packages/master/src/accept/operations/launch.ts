import { must } from "@mesolite/base";
import { subtractResources, sumResources, toPostRefinement } from "@mesolite/resources";
import {
  type ExecutorInfo,
  type internal,
  type Resource,
  type TaskInfo,
  type TaskStatus_Reason,
  withExecutorSecrets,
  withoutValue,
  withTaskSecrets,
} from "@mesolite/wire";
import { addExecutor, findExecutor } from "../../accounting/executors.ts";
import { addTask } from "../../accounting/tasks.ts";
import { taskForAgent } from "../../outbox/downgrade.ts";
import { authorizeLaunch } from "../../permissions/team-launch.ts";
import { noteLaunch } from "../../sharing/requests.ts";
import type { AcceptedOffers, OperationPortion } from "../../state/accept.ts";
import type { AgentRecord } from "../../state/agent.ts";
import { driverPid, type FrameworkRecord, noteRefusal } from "../../state/framework.ts";
import type { TaskDefinition, TaskRecord } from "../../state/task.ts";
import { send, type Turn } from "../../turn.ts";
import { rejectTask } from "./reject.ts";
import { takeAdditionalCopies } from "./shared-volumes.ts";
import { completeHealthCheck } from "./validate-check.ts";
import { taskProblem } from "./validate-task.ts";

/** Handles LAUNCH. Each task is launched or rejected independently. */
export function launch(turn: Turn, accepted: AcceptedOffers, { operation, tasks }: OperationPortion): void {
  if (operation.id !== undefined) return rejectLaunchWithId(turn, accepted, tasks);
  for (const given of tasks) {
    const { framework, agentId } = accepted;
    const agent = turn.state.agents.get(agentId);
    if (!agent?.connected || accepted.isLost) {
      dropTask(turn, accepted, given, agent);
      continue;
    }
    const allowed = authorizeLaunch(turn.state, accepted, agent, { tasks: [given] });
    if (!allowed.ok) {
      noteRefusal(framework, allowed.error, turn.nowMs);
      rejectTask(turn, framework, given, "TASK_ERROR", "REASON_TASK_UNAUTHORIZED", allowed.error);
      continue;
    }
    const task = completeTask(accepted, must(allowed.value.tasks[0], "the authorized task"));
    const problem = taskProblem(turn.state, accepted, agent, task);
    if (problem === undefined) launchTask(turn, accepted, agent, task);
    else rejectTask(turn, framework, given, "TASK_ERROR", "REASON_TASK_INVALID", problem);
  }
}

/**
 * Rejects a LAUNCH operation that has an ID. Setting an ID requests operation status updates, but a launch reports its outcome
 * only through task status updates.
 */
function rejectLaunchWithId(turn: Turn, { framework }: AcceptedOffers, tasks: readonly TaskInfo[]): void {
  const message = "The 'id' field cannot be set on a LAUNCH operation";
  for (const task of tasks) rejectTask(turn, framework, task, "TASK_ERROR", "REASON_TASK_INVALID", message);
}

/** Drops a task for a reason unrelated to the task itself. The framework may retry it elsewhere. */
export function dropTask(
  turn: Turn,
  { framework, agentId }: AcceptedOffers,
  task: TaskInfo,
  agent: AgentRecord | undefined,
): void {
  const drop = (reason: TaskStatus_Reason, message: string): void =>
    rejectTask(turn, framework, task, "TASK_DROPPED", reason, message);
  if (!agent) drop("REASON_AGENT_REMOVED", `Agent ${agentId} has been removed`);
  else if (!agent.connected) drop("REASON_AGENT_DISCONNECTED", `Agent ${agentId} is disconnected`);
  else drop("REASON_INVALID_OFFERS", `Agent ${agentId} or its resources changed while the ACCEPT call was being processed`);
}

/**
 * Fills in the fields that schedulers may omit (allocation role, executor's framework ID, health check type) and converts
 * resources to post-refinement format.
 */
export function completeTask(accepted: AcceptedOffers, given: TaskInfo): TaskInfo {
  const task = given.health_check ? { ...given, health_check: completeHealthCheck(given.health_check) } : given;
  const resources = completeResources(accepted, task.resources);
  const { executor } = task;
  return executor ? { ...task, resources, executor: completeExecutor(accepted, executor) } : { ...task, resources };
}

export function completeExecutor(accepted: AcceptedOffers, executor: ExecutorInfo): ExecutorInfo {
  const framework_id = executor.framework_id ?? { value: accepted.framework.id };
  return { ...executor, framework_id, resources: completeResources(accepted, executor.resources) };
}

/**
 * Fills in the allocation role of a task's resources and converts them to post-refinement format. If the previous task in the
 * call had equal resources, its result is reused. The comparison is cheap because equal resources are decoded to the same object;
 * see codec/interned.ts in the wire package.
 */
function completeResources(accepted: AcceptedOffers, given: readonly Resource[] = []): readonly Resource[] {
  const last = accepted.lastResources;
  if (last && given.length === last.given.length && given.every((resource, i) => resource === last.given[i]))
    return last.completed;
  const allocation_info = { role: accepted.role };
  const completed = toPostRefinement(given).map((r) => (r.allocation_info?.role === undefined ? { ...r, allocation_info } : r));
  accepted.lastResources = { given, completed, sum: sumResources([completed]) };
  return completed;
}

function launchTask(turn: Turn, accepted: AcceptedOffers, agent: AgentRecord, task: TaskInfo): void {
  const { framework } = accepted;
  const isNew = recordExecutor(turn, accepted, agent, task.executor);
  recordTask(turn, accepted, agent, task);
  noteLaunch(turn, accepted, [task], task.executor);
  send(turn, agent.pid, {
    name: "mesos.internal.RunTaskMessage",
    body: {
      framework_id: { value: framework.id },
      framework: framework.info,
      task: taskForAgent(agent, task),
      pid: driverPid(framework) ?? "",
      launch_executor: isNew,
      resource_version_uuids: versionsOf(agent),
    },
  });
}

/** The agent's resource version, sent with a launch. The agent drops launches that are based on a different version. */
export function versionsOf({ resourceVersion }: AgentRecord): readonly internal.ResourceVersionUUID[] | undefined {
  return resourceVersion ? [{ uuid: { value: resourceVersion } }] : undefined;
}

/**
 * Records an executor unless it is already running.
 * @returns whether the agent must start an executor, which is always true for a command task
 */
export function recordExecutor(
  turn: Turn,
  accepted: AcceptedOffers,
  agent: AgentRecord,
  executor: ExecutorInfo | undefined,
): boolean {
  if (!executor) return true;
  const { framework, role } = accepted;
  if (findExecutor(turn.state, agent.id, framework.id, executor.executor_id.value)) return false;
  const resources = sumResources([executor.resources ?? []]);
  takeAdditionalCopies(turn, accepted, resources);
  const id = executor.executor_id.value;
  const info = withExecutorSecrets(executor, withoutValue);
  addExecutor(turn, { id, frameworkId: framework.id, agentId: agent.id, info, role, resources });
  accepted.remaining = subtractResources(accepted.remaining, resources);
  return true;
}

/** Records a task and subtracts its resources from the accepted offers. */
export function recordTask(turn: Turn, accepted: AcceptedOffers, agent: AgentRecord, task: TaskInfo): void {
  const resources = heldBy(accepted, task);
  takeAdditionalCopies(turn, accepted, resources);
  addTask(turn, newTask(accepted.framework, agent.id, accepted.role, resources, task));
  accepted.remaining = subtractResources(accepted.remaining, resources);
}

/** Returns the task's normalized resources, excluding its executor's. */
function heldBy({ lastResources }: AcceptedOffers, { resources = [] }: TaskInfo): readonly Resource[] {
  return resources === lastResources?.completed ? lastResources.sum : sumResources([resources]);
}

function newTask(
  framework: FrameworkRecord,
  agentId: string,
  role: string,
  resources: readonly Resource[],
  task: TaskInfo,
): TaskRecord {
  const user = task.command?.user ?? task.executor?.command?.user;
  const definition = withTaskSecrets<TaskDefinition>(
    {
      name: task.name,
      task_id: task.task_id,
      framework_id: framework.info.id ?? { value: framework.id },
      executor_id: task.executor?.executor_id,
      agent_id: task.agent_id,
      resources, // This array is shared with the task record, because a copy for each of 100,000 tasks would be expensive.
      labels: task.labels,
      discovery: task.discovery,
      container: task.container,
      health_check: task.health_check,
      kill_policy: task.kill_policy,
      user,
      limits: task.limits,
    },
    withoutValue,
  );
  const executorId = task.executor?.executor_id.value ?? "";
  return {
    id: task.task_id.value,
    frameworkId: framework.id,
    agentId,
    executorId,
    role,
    resources,
    definition,
    state: "TASK_STAGING",
    statuses: [],
  };
}
