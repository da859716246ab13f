import { sumResources, toPostRefinement } from "@mesolite/resources";
import { type ExecutorInfo, type internal, isTerminal, type Resource, type Task } from "@mesolite/wire";
import { findTask, frameworkTasks } from "../accounting/tasks.ts";
import { recoverFramework } from "../frameworks/sync.ts";
import type { ExecutorRecord } from "../state/executor.ts";
import { completedKey } from "../state/framework-tasks.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";
import type { TaskDefinition, TaskRecord } from "../state/task.ts";
import { log, type Turn } from "../turn.ts";

/**
 * Returns the frameworks in an agent's report by ID, except for removed frameworks. If the master does not know a framework, it
 * rebuilds the framework's record from the report.
 */
export function reportedFrameworks(turn: Turn, message: internal.ReregisterSlaveMessage): Map<string, FrameworkRecord> {
  const result = new Map<string, FrameworkRecord>();
  for (const info of message.frameworks ?? []) {
    const id = info.id?.value;
    if (id === undefined || turn.state.completedFrameworks.has(id)) continue;
    result.set(id, turn.state.frameworks.get(id) ?? recoverFramework(turn, id, info));
  }
  return result;
}

/** Returns the reported executors whose frameworks have not been removed. */
export function reportedExecutors(turn: Turn, agentId: string, message: internal.ReregisterSlaveMessage): ExecutorRecord[] {
  return (message.executor_infos ?? []).flatMap((info) => {
    const framework = turn.state.frameworks.get(info.framework_id?.value ?? "");
    return framework ? [reportedExecutor(info, framework, agentId)] : [];
  });
}

/** Returns the resources held by executors and non-terminal tasks, by framework. */
export function usedBy(tasks: readonly TaskRecord[], executors: readonly ExecutorRecord[]): Map<string, readonly Resource[]> {
  const lists = new Map<string, (readonly Resource[])[]>();
  for (const { frameworkId, resources } of [...tasks.filter((task) => !isTerminal(task.state)), ...executors]) {
    const held = lists.get(frameworkId);
    if (held) held.push(resources);
    else lists.set(frameworkId, [resources]);
  }
  return new Map([...lists].map(([frameworkId, held]) => [frameworkId, sumResources(held)]));
}

/** The tasks of an agent's report. */
export interface ReportedTasks {
  /** The tasks that the master accepts. */
  readonly tasks: readonly TaskRecord[];
  /** Kills for duplicate tasks, to send after the reregistration is acknowledged. */
  readonly kills: readonly internal.KillTaskMessage[];
}

/**
 * Returns the tasks that the agent reports, except for those of removed frameworks. The agent kills those tasks when it shuts
 * their framework down.
 */
export function reportedTasks(turn: Turn, agentId: string, message: internal.ReregisterSlaveMessage): ReportedTasks {
  const [tasks, kills]: [TaskRecord[], internal.KillTaskMessage[]] = [[], []];
  for (const task of message.tasks ?? []) {
    const framework = turn.state.frameworks.get(task.framework_id.value);
    const problem = reportProblem(turn.state, agentId, task, framework);
    if (problem !== undefined)
      log(turn, "warn", `Ignoring task ${task.task_id.value} of framework ${task.framework_id.value}, which ${problem}`);
    if (framework === undefined || problem !== undefined) continue;
    const record = reportedTask(task, framework);
    if (!isDuplicate(turn, record)) tasks.push(record);
    else if (!isTerminal(record.state)) {
      kills.push({ framework_id: { value: framework.id }, task_id: { value: record.id } });
    }
  }
  return { tasks, kills };
}

function reportProblem(
  state: MasterState,
  agentId: string,
  task: Task,
  framework: FrameworkRecord | undefined,
): string | undefined {
  // Reject a task whose `agent_id` differs from the agent that reports it. Otherwise, its resources would be charged to one agent
  // and released from the other.
  if (task.agent_id.value !== agentId) return `was reported by agent ${agentId} as a task of agent ${task.agent_id.value}`;
  const isUnknown = framework === undefined && !state.completedFrameworks.has(task.framework_id.value);
  return isUnknown ? "was reported without its framework" : undefined;
}

/**
 * Whether a task with the same ID is already active on another agent. This can happen after a failover, if a framework relaunches
 * a task before the agent that still runs it has reregistered. Active task IDs must be unique per framework, so the master keeps
 * the task that it learned of first.
 */
function isDuplicate(turn: Turn, { id, frameworkId, agentId }: TaskRecord): boolean {
  const known = findTask(turn.state, frameworkId, id);
  if (known === undefined || known.agentId === agentId) return false;
  const task = `Task ${id} of framework ${frameworkId}`;
  log(
    turn,
    "warn",
    `${task} was reported by agent ${agentId} but runs on agent ${known.agentId}; killing the copy on agent ${agentId}`,
  );
  return true;
}

/** Imports the completed tasks that the agent still has, which give a newly elected master its task history. */
export function importCompletedTasks(turn: Turn, message: internal.ReregisterSlaveMessage): void {
  for (const archived of message.completed_frameworks ?? []) {
    const framework = turn.state.frameworks.get(archived.framework_info.id?.value ?? "");
    if (!framework) continue; // An agent lists a framework as completed once the framework runs nothing on that agent, even if the framework is still active in the cluster.
    const { completed } = frameworkTasks(turn.state, framework.id);
    for (const task of archived.tasks ?? []) {
      if (!completed.has(completedKey(task.agent_id.value, task.task_id.value))) completed.push(reportedTask(task, framework));
    }
  }
}

/**
 * Builds the record of a task that an agent reported. An agent without the MULTI_ROLE capability omits the allocation role.
 * Frameworks on such an agent have only one role, so that role is used.
 */
function reportedTask(task: Task, framework: FrameworkRecord): TaskRecord {
  const { state, statuses = [], status_update_state, status_update_uuid } = task;
  const resources = sumResources([ofRole(framework, task.resources)]);
  // The fields are listed, because a rest pattern is many times slower and a failover reports every task.
  const definition = {
    name: task.name,
    task_id: task.task_id,
    framework_id: task.framework_id,
    executor_id: task.executor_id,
    agent_id: task.agent_id,
    resources,
    labels: task.labels,
    discovery: task.discovery,
    container: task.container,
    health_check: task.health_check,
    kill_policy: task.kill_policy,
    user: task.user,
    limits: task.limits,
  } satisfies { [Field in keyof Required<TaskDefinition>]: TaskDefinition[Field] };
  return {
    id: task.task_id.value,
    frameworkId: framework.id,
    agentId: task.agent_id.value,
    executorId: task.executor_id?.value ?? "",
    role: resources[0]?.allocation_info?.role ?? framework.roles[0] ?? "*",
    resources,
    definition,
    state,
    ...(status_update_state && status_update_uuid
      ? { forwardedState: status_update_state, forwardedUuid: status_update_uuid }
      : {}),
    statuses,
  };
}

function reportedExecutor(info: ExecutorInfo, framework: FrameworkRecord, agentId: string): ExecutorRecord {
  const resources = ofRole(framework, info.resources);
  return {
    id: info.executor_id.value,
    frameworkId: framework.id,
    agentId,
    info: { ...info, resources },
    role: resources[0]?.allocation_info?.role ?? framework.roles[0] ?? "*",
    resources: sumResources([resources]),
  };
}

function ofRole(framework: FrameworkRecord, resources: readonly Resource[] = []): readonly Resource[] {
  const role = framework.roles[0] ?? "*";
  return toPostRefinement(resources).map((r) => (r.allocation_info ? r : { ...r, allocation_info: { role } }));
}
