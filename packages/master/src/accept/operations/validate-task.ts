import { idProblem, sameBytes } from "@mesolite/base";
import {
  containsResources,
  formatResources,
  isRevocable,
  limitsProblem,
  scalarTotal,
  sumResources,
  validateResources,
} from "@mesolite/resources";
import { ExecutorInfo, type Resource, type TaskInfo, withExecutorSecrets, withoutValue } from "@mesolite/wire";
import { findExecutor } from "../../accounting/executors.ts";
import type { AcceptedOffers } from "../../state/accept.ts";
import type { AgentRecord } from "../../state/agent.ts";
import type { MasterState } from "../../state/master-state.ts";
import { additionalCopies } from "./shared-volumes.ts";
import { checkProblem, healthCheckProblem } from "./validate-check.ts";
import { containerPathProblem } from "./volumes.ts";

/**
 * The maximum number of tasks in a group. A group is launched without interruption, so a larger group would block the master for
 * too long.
 */
const maxGroupSize = 500;

/**
 * Returns an error unless the whole group can be launched. The optional fields of the executor and the tasks must already be
 * filled in (see `completeTask`).
 */
export function groupProblem(
  state: MasterState,
  accepted: AcceptedOffers,
  agent: AgentRecord,
  executor: ExecutorInfo | undefined,
  tasks: readonly TaskInfo[],
): string | undefined {
  if (!executor) return "Task group needs an 'executor'";
  if (tasks.length === 0) return "Task group cannot be empty";
  if (tasks.length > maxGroupSize) return `Task group has ${tasks.length} tasks, more than the limit of ${maxGroupSize}`;
  const ids = new Set(tasks.map((task) => task.task_id.value));
  if (ids.size < tasks.length) return "Task group has two tasks with the same ID";
  const problem = executorProblem(state, accepted, agent, executor, "group");
  if (problem !== undefined) return problem;
  for (const task of tasks) {
    const wrong = memberProblem(state, accepted, agent, executor, task);
    if (wrong !== undefined) return `Task '${task.task_id.value}' is invalid: ${wrong}`;
  }
  return mixedContainerProblem(executor, tasks) ?? fitProblem(state, accepted, executor, tasks);
}

function memberProblem(
  state: MasterState,
  accepted: AcceptedOffers,
  agent: AgentRecord,
  executor: ExecutorInfo,
  task: TaskInfo,
): string | undefined {
  if (task.executor && !sameExecutor(task.executor, executor))
    return "Task's 'executor' must be the same as the executor of its group";
  if (executor.type === "DEFAULT" && !task.command) return "'TaskInfo.command' must be set for the default executor";
  if (task.container?.type === "DOCKER") return "Docker containers are not supported in a task group: use type MESOS";
  if (task.container?.network_infos?.length)
    return "Tasks in a group share their executor's network: set 'NetworkInfos' on the executor, not on the task";
  return (
    identityProblem(state, accepted, task) ??
    durationsProblem(task) ??
    checksProblem(task) ??
    taskResourcesProblem(accepted, task.resources ?? []) ??
    taskLimitsProblem(agent, task)
  );
}

/** Returns an error if the task cannot be launched with the remaining accepted resources. Cheap checks run first. */
export function taskProblem(
  state: MasterState,
  accepted: AcceptedOffers,
  agent: AgentRecord,
  task: TaskInfo,
): string | undefined {
  return (
    identityProblem(state, accepted, task) ??
    programProblem(task) ??
    durationsProblem(task) ??
    checksProblem(task) ??
    taskResourcesProblem(accepted, task.resources ?? []) ??
    (task.executor && executorProblem(state, accepted, agent, task.executor, "task")) ??
    (task.executor && mixedContainerProblem(task.executor, [task])) ??
    taskLimitsProblem(agent, task) ??
    fitProblem(state, accepted, task.executor, [task])
  );
}

function identityProblem(state: MasterState, { framework, agentId }: AcceptedOffers, task: TaskInfo): string | undefined {
  const id = task.task_id.value;
  const problem = idProblem(id);
  if (problem !== undefined) return `Task has an invalid ID: ${problem}`;
  const tasks = state.tasks.get(framework.id);
  if (tasks?.active.has(id)) return `Task has a duplicate ID: '${id}' is in use`;
  if (tasks?.unreachable.has(id)) return `Task has a duplicate ID: '${id}' is used by a task on an unreachable agent`;
  if (task.agent_id.value === agentId) return undefined;
  return `Task specifies agent ${task.agent_id.value}, but the accepted offers belong to agent ${agentId}`;
}

function programProblem(task: TaskInfo): string | undefined {
  const { command, executor } = task;
  if (command && executor) return "Task must have either a 'command' or an 'executor', but has both";
  if (!command && !executor) return "Task must have either a 'command' or an 'executor', but has neither";
  return undefined;
}

function durationsProblem(task: TaskInfo): string | undefined {
  if ((task.kill_policy?.grace_period?.nanoseconds ?? 0) < 0) return "Task's 'kill_policy.grace_period' must not be negative";
  if ((task.max_completion_time?.nanoseconds ?? 0) < 0) return "Task's 'max_completion_time' must not be negative";
  return undefined;
}

function checksProblem({ health_check, check }: TaskInfo): string | undefined {
  return (health_check && healthCheckProblem(health_check)) ?? (check && checkProblem(check));
}

function taskResourcesProblem(accepted: AcceptedOffers, resources: readonly Resource[]): string | undefined {
  if (resources === accepted.validResources) return undefined;
  const problem = amountsProblem(accepted.role, "Task", resources, true);
  if (problem === undefined) accepted.validResources = resources;
  return problem;
}

function amountsProblem(role: string, subject: string, resources: readonly Resource[], required: boolean): string | undefined {
  if (required && resources.length === 0) return `${subject} uses no resources`;
  const problem = validateResources(resources);
  if (problem !== undefined) return `${subject} uses invalid resources: ${problem}`;
  const foreign = resources.find((resource) => resource.allocation_info?.role !== role);
  if (foreign) {
    return `${subject} uses resources allocated to role '${foreign.allocation_info?.role}', but the accepted offers are allocated to role '${role}'`;
  }
  for (const resource of resources) {
    const wrongPath = containerPathProblem(resource);
    if (wrongPath !== undefined) return `${subject} uses invalid resources: ${wrongPath}`;
  }
  const mixed = mixedResource(resources);
  return mixed && `${subject} mixes revocable and non-revocable '${mixed.name}'`;
}

function mixedResource(resources: readonly Resource[]): Resource | undefined {
  return resources.find((r) => r.revocable && resources.some((other) => other.name === r.name && !other.revocable));
}

/** An executor and its tasks share a container, whose CPUs have one priority and are evicted together. */
function mixedContainerProblem(executor: ExecutorInfo, tasks: readonly TaskInfo[]): string | undefined {
  const parts = [executor, ...tasks].map(({ resources = [] }) => resources);
  if (!parts.some((part) => part.some(isRevocable))) return undefined;
  const mixed = mixedResource(sumResources(parts));
  return (
    mixed && `${tasks.length === 1 ? "Task" : "Task group"} and its executor mix revocable and non-revocable '${mixed.name}'`
  );
}

function executorProblem(
  state: MasterState,
  accepted: AcceptedOffers,
  agent: AgentRecord,
  executor: ExecutorInfo,
  launches: "task" | "group",
): string | undefined {
  const { framework, role } = accepted;
  const id = executor.executor_id.value;
  const problem = idProblem(id);
  if (problem !== undefined) return `Executor has an invalid ID: ${problem}`;
  if (executor.framework_id?.value !== framework.id) {
    return `ExecutorInfo specifies framework '${executor.framework_id?.value}' instead of '${framework.id}'`;
  }
  const type = executor.type ?? "CUSTOM";
  if (type !== "CUSTOM" && launches === "task") return "'ExecutorInfo.type' must be 'CUSTOM' in a LAUNCH operation";
  const wrong = type === "DEFAULT" ? defaultExecutorProblem(executor) : undefined;
  if (wrong !== undefined) return wrong;
  if (type !== "DEFAULT" && !executor.command) return "'ExecutorInfo.command' must be set for a 'CUSTOM' executor";
  if ((executor.shutdown_grace_period?.nanoseconds ?? 0) < 0) return "'ExecutorInfo.shutdown_grace_period' must not be negative";
  const known = findExecutor(state, agent.id, framework.id, id);
  if (known && !sameExecutor(known.info, executor)) {
    return `ExecutorInfo is not compatible with the running executor of ID '${id}'`;
  }
  return amountsProblem(role, "Executor", executor.resources ?? [], false);
}

const minExecutorCpus = 0.01;
const minExecutorMemMiB = 32;

/**
 * Validates a default executor. Like Mesos, this function rejects an executor with too few resources. Mesolite's own default
 * executor needs no resources, but the task group may run on an Apache Mesos agent, whose executor does.
 */
function defaultExecutorProblem({ executor_id, command, container, resources = [] }: ExecutorInfo): string | undefined {
  const id = executor_id.value;
  if (command) return "'ExecutorInfo.command' must not be set for the default executor";
  if (container && container.type !== "MESOS") return "'ExecutorInfo.container.type' must be 'MESOS' for the default executor";
  if (container?.mesos?.image) return "'ExecutorInfo.container.mesos.image' must not be set for the default executor";
  if (!((scalarTotal(resources, "cpus") ?? 0) >= minExecutorCpus))
    return `Executor '${id}' uses less than ${minExecutorCpus} cpus`;
  if (!((scalarTotal(resources, "mem") ?? 0) >= minExecutorMemMiB))
    return `Executor '${id}' uses less than ${minExecutorMemMiB} MB of mem`;
  return scalarTotal(resources, "disk") === undefined ? `Executor '${id}' uses no disk` : undefined;
}

/**
 * Compares two executors by their protobuf encoding. Comparing them as text would hide the difference between an unset field and
 * a default value, which matters to agents. Secret values are ignored, because the master does not keep them for a running
 * executor.
 */
function sameExecutor(known: ExecutorInfo, wanted: ExecutorInfo): boolean {
  return sameBytes(ExecutorInfo.encode(known), ExecutorInfo.encode(withExecutorSecrets(wanted, withoutValue)));
}

function fitProblem(
  state: MasterState,
  accepted: AcceptedOffers,
  executor: ExecutorInfo | undefined,
  tasks: readonly TaskInfo[],
): string | undefined {
  const { framework, agentId, remaining } = accepted;
  const isNew = executor && !findExecutor(state, agentId, framework.id, executor.executor_id.value);
  const needed = sumResources([...tasks.map((task) => task.resources ?? []), (isNew && executor.resources) || []]);
  if (containsResources([...remaining, ...additionalCopies(accepted, needed)], needed)) return undefined;
  const what = tasks.length === 1 ? "Task" : "Task group";
  const subject = isNew ? `${what} and its executor use` : `${what} uses`;
  return `${subject} more resources ${brief(needed)} than available ${brief(remaining)}`;
}

/**
 * The maximum length of a resource list in an error message. Without a limit, thousands of port ranges would make each rejection
 * message megabytes long, and there can be thousands of rejections.
 */
const maxTextLength = 2_000;

function brief(resources: readonly Resource[]): string {
  const text = formatResources(resources);
  return text.length > maxTextLength ? `${text.slice(0, maxTextLength)}...` : text;
}

function taskLimitsProblem(agent: AgentRecord, { limits = {}, resources = [] }: TaskInfo): string | undefined {
  if (Object.keys(limits).length === 0) return undefined;
  if (!agent.capabilities.has("TASK_RESOURCE_LIMITS")) return `Agent ${agent.id} cannot enforce the task's resource limits`;
  const problem = limitsProblem(limits, resources);
  return problem && `Task ${problem}`;
}
