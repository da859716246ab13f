import { err, ok, type Result, sameBytes, machineShutdownText } from "@mesolite/base";
import type { ExecutorInfo, FrameworkInfo, internal, TaskInfo } from "@mesolite/wire";
import { assignGpus } from "../gpus/assign-gpus.ts";
import { requestLaunch } from "../gpus/request-launch.ts";
import { reregister } from "../registration/registration.ts";
import { usesUnknownResources } from "../resources/checkpoint.ts";
import { memoryProblem } from "../state/advertised-info.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { acceptsTasks } from "../state/executor-record.ts";
import { type FrameworkRecord, hasCapability, newFramework, schedulerPid } from "../state/framework-record.ts";
import { gpuCount } from "../state/gpu.ts";
import { log, type Turn } from "../state/turn.ts";
import { isUsableId } from "../store/store-keys.ts";
import { rememberFramework, reviveFramework, saveFramework } from "../tasks/completion.ts";
import { sendExecutorExited } from "../updates/exited-executor.ts";
import { sendResourceVersion } from "../updates/resource-version.ts";
import { agentStatus, type StatusFields, uuidBytes } from "../updates/task-status.ts";
import { enqueueUpdate, streamKey } from "../updates/task-updates.ts";
import { launchCommand } from "./command/launch-command.ts";
import { launchHosted } from "./custom/launch-hosted.ts";
import { launchGroup } from "./default/launch-group.ts";
import { type LaunchContext, specOf } from "./launch-context.ts";

/** A request to launch one task or a task group. Either all of its tasks are launched or none. */
interface Launch {
  readonly framework: FrameworkInfo;
  readonly frameworkId: string;
  readonly schedulerPid: string | undefined;
  /** Undefined for a command task. */
  readonly executor: ExecutorInfo | undefined;
  readonly tasks: readonly TaskInfo[];
  readonly isGroup: boolean;
  readonly versions: readonly internal.ResourceVersionUUID[];
  /**
   * True if the master recorded the executor as new, and false if the master expects the executor to be running already. Old
   * masters do not set this field.
   */
  readonly isNewExecutor: boolean | undefined;
}

/** The terminal status for tasks whose launch is rejected. */
type Refusal = Omit<StatusFields, "source">;

export function onRunTask(turn: Turn, body: internal.RunTaskMessage): void {
  launch(turn, {
    framework: body.framework,
    frameworkId: body.framework.id?.value ?? body.framework_id?.value ?? "",
    schedulerPid: schedulerPid(body.pid),
    executor: body.task.executor,
    tasks: [body.task],
    isGroup: false,
    versions: body.resource_version_uuids ?? [],
    isNewExecutor: body.launch_executor,
  });
}

export function onRunTaskGroup(turn: Turn, body: internal.RunTaskGroupMessage): void {
  launch(turn, {
    framework: body.framework,
    frameworkId: body.framework.id?.value ?? "",
    schedulerPid: undefined,
    executor: body.executor,
    tasks: body.task_group.tasks ?? [],
    isGroup: true,
    versions: body.resource_version_uuids ?? [],
    isNewExecutor: body.launch_executor,
  });
}

function launch(turn: Turn, request: Launch): void {
  const { frameworkId } = request;
  const ignored = reasonToIgnore(turn, request);
  if (ignored) return log(turn, ignored.level, `Ignoring ${nameOf(request)}: ${ignored.why}`);
  const problem = launchProblem(turn, request);
  if (problem) {
    refuse(turn, request, problem);
    return rememberFramework(turn, request.framework, frameworkId, request.schedulerPid);
  }
  const started = start(turn, request);
  if (started.ok) return log(turn, "info", `Launching ${nameOf(request)} of framework ${frameworkId}`);
  refuse(turn, request, launchFailed(started.error));
  rememberFramework(turn, request.framework, frameworkId, request.schedulerPid);
}

function nameOf({ tasks, isGroup }: Launch): string {
  const ids = tasks.map((task) => task.task_id.value).join(", ");
  return isGroup ? `the task group of ${ids}` : `task ${ids}`;
}

/**
 * Returns the reason to ignore a launch that is a duplicate or is addressed to another agent. Such a launch gets no status
 * update, because reporting a failure would mark a running task as terminated.
 */
function reasonToIgnore(turn: Turn, request: Launch): { readonly level: "warn" | "error"; readonly why: string } | undefined {
  const { state } = turn;
  const { frameworkId, tasks } = request;
  if (!isUsableId(frameworkId)) return { level: "error", why: `'${frameworkId}' is not a valid framework ID` };
  const agentId = agentIdOf(state);
  if (agentId === undefined) return { level: "error", why: "this agent has not been registered yet" };
  // While a new agent registers, two different masters may each assign it an ID. The agent keeps only one of the IDs, and has no
  // resources for tasks that are addressed to the other.
  const foreign = tasks.find((task) => task.agent_id.value !== agentId);
  if (foreign) return { level: "warn", why: `it is addressed to agent ${foreign.agent_id.value}, but this is agent ${agentId}` };
  const existing = state.frameworks.get(frameworkId);
  if (existing?.terminating) return { level: "warn", why: `framework ${frameworkId} is being shut down` };
  const isDuplicate = ({ task_id }: TaskInfo): boolean =>
    existing?.runs.has(task_id.value) === true || state.streams.has(streamKey(frameworkId, task_id.value));
  return tasks.some(isDuplicate)
    ? { level: "warn", why: `framework ${frameworkId} already has a task with that ID on this agent` }
    : undefined;
}

/** Runs the checks that can reject a launch before its container spec is built. */
function launchProblem(turn: Turn, request: Launch): Refusal | undefined {
  const { framework, executor, tasks, versions } = request;
  const isPartitionAware = hasCapability(framework, "PARTITION_AWARE");
  if (turn.state.drain || turn.state.machineShutdown) {
    // The first message has the same wording as in Mesos.
    const message = turn.state.drain ? "Task was received while agent was already draining" : machineShutdownText;
    return { state: isPartitionAware ? "TASK_DROPPED" : "TASK_LOST", reason: "REASON_AGENT_DRAINING", message };
  }
  const resources = [...(executor?.resources ?? []), ...tasks.flatMap((task) => task.resources ?? [])];
  if (outdatedResources(turn, resources, versions)) {
    // Resend the resource version. The master may have an old version because a message was delayed, and all its future launches
    // would then fail.
    sendResourceVersion(turn);
    const state = isPartitionAware ? "TASK_DROPPED" : "TASK_LOST";
    return { state, reason: "REASON_INVALID_OFFERS", message: "Task assumes outdated resource state" };
  }
  if (usesUnknownResources(turn.state, resources)) {
    reregister(turn);
    const message = "The checkpointed resources being used by the task or task group are unknown to the agent"; // The same wording as Mesos.
    return { state: isPartitionAware ? "TASK_DROPPED" : "TASK_LOST", reason: "REASON_RESOURCES_UNKNOWN", message };
  }
  const ids = [...tasks.map((task) => task.task_id.value), ...(executor ? [executor.executor_id.value] : [])];
  const unusable = ids.find((id) => !isUsableId(id));
  if (unusable !== undefined) {
    const message = `'${unusable}' is not a valid task ID: expected 1 to 255 characters without slashes or control characters. The IDs '.' and '..' are not allowed`;
    return { state: "TASK_ERROR", reason: "REASON_TASK_INVALID", message };
  }
  const problem = executor && executorProblem(turn, request, executor.executor_id.value);
  if (problem === undefined) return undefined;
  return { state: isPartitionAware ? "TASK_DROPPED" : "TASK_LOST", reason: "REASON_EXECUTOR_TERMINATED", message: problem };
}

function executorProblem({ state }: Turn, { frameworkId, isNewExecutor }: Launch, executorId: string): string | undefined {
  const existing = state.frameworks.get(frameworkId)?.executors.get(executorId);
  if (existing) return acceptsTasks(existing) ? undefined : `Executor ${executorId} is terminating and accepts no more tasks`;
  // If the master expects the executor to be running, it has not yet received the message that reports the executor's exit. Do
  // not start a new executor with the same ID: when that message arrives, the master would treat the new executor as exited and
  // offer its resources again.
  return isNewExecutor === false ? `The task cannot start because its executor ${executorId} has terminated` : undefined;
}

/**
 * Whether the launch assumes outdated resources. The master sends the resource versions that it knew when it made the offer, so a
 * mismatch means that the offer was based on a different agent state.
 */
function outdatedResources(
  turn: Turn,
  resources: NonNullable<TaskInfo["resources"]>,
  versions: readonly internal.ResourceVersionUUID[],
): boolean {
  if (versions.length === 0) return false;
  // This agent has no resource providers, so resources from a provider are always outdated.
  if (resources.some((resource) => resource.provider_id !== undefined)) return true;
  const ours = versions.find((version) => version.resource_provider_id === undefined);
  return ours === undefined || !sameBytes(ours.uuid.value, uuidBytes(turn.state.resourceVersion));
}

function launchFailed(message: string): Refusal {
  const reason = "REASON_CONTAINER_LAUNCH_FAILED";
  return { state: "TASK_FAILED", reason, message: `Failed to launch container: ${message}` };
}

/** Starts the tasks. On failure, leaves the state unchanged and returns a message for the status updates of all the tasks. */
function start(turn: Turn, request: Launch): Result<undefined> {
  const { executor, tasks, isGroup } = request;
  const { diskShortage } = turn.state;
  // Reject launches while the disk is full. A launch writes a large checkpoint, and the store's reserved disk space must remain
  // available for killing tasks.
  if (diskShortage !== undefined) return err(`the agent's disk is full: ${diskShortage}`);
  const tooLarge = memoryProblem(
    turn.state,
    tasks.flatMap(({ resources = [] }) => resources),
  );
  if (tooLarge !== undefined) return err(tooLarge);
  const prepared = launchContextOf(turn, request);
  if (!prepared.ok) return prepared;
  const context = prepared.value;
  if (executor?.type === "DEFAULT") return launchGroup(turn, context, executor, tasks);
  if (executor) return launchHosted(turn, context, executor, tasks, isGroup);
  const [task] = tasks;
  if (!task) return ok(undefined);
  const spec = specOf(turn, context, task, { kind: "command", taskId: task.task_id.value, executorId: task.task_id.value });
  if (!spec.ok) return spec;
  launchCommand(turn, context.framework(), task, spec.value);
  requestLaunch(turn, { spec: spec.value, attempt: 1 });
  return ok(undefined);
}

function launchContextOf(turn: Turn, request: Launch): Result<LaunchContext> {
  const { framework: info, frameworkId, schedulerPid: pid, executor, tasks } = request;
  const newExecutor = executor && isAlive(turn, frameworkId, executor.executor_id.value) ? undefined : executor;
  const assigned = assignGpus(
    turn.state,
    [newExecutor, ...tasks].map((one) => gpuCount(one?.resources)),
  );
  if (!assigned.ok) return assigned;
  const [executorGpus, ...ofTasks] = assigned.value;
  const taskGpus = new Map(tasks.map(({ task_id }, i) => [task_id.value, ofTasks[i]]));
  return ok({ info, frameworkId, executorGpus, taskGpus, framework: () => frameworkOf(turn, info, frameworkId, pid) });
}

function frameworkOf(turn: Turn, info: FrameworkInfo, frameworkId: string, pid: string | undefined): FrameworkRecord {
  const { state } = turn;
  const existing = state.frameworks.get(frameworkId);
  if (existing) return existing;
  const framework = reviveFramework(state, frameworkId) ?? newFramework(info, frameworkId, pid);
  framework.info = info;
  framework.pid = pid;
  state.frameworks.set(frameworkId, framework);
  saveFramework(turn, framework);
  return framework;
}

function refuse(turn: Turn, { frameworkId, executor, tasks, isNewExecutor }: Launch, refusal: Refusal): void {
  for (const { task_id } of tasks) {
    log(turn, "warn", `Not launching task ${task_id.value} of framework ${frameworkId}: ${refusal.message}`);
    enqueueUpdate(turn, agentStatus(turn, frameworkId, task_id.value, { ...refusal, source: "SOURCE_AGENT" }));
  }
  // The master has already recorded a new executor for this launch. Report that executor as exited, so that the master removes
  // it. The exception is an executor that is running because another launch arrived first: the master must keep that executor
  // until it really exits.
  const runs = executor && isAlive(turn, frameworkId, executor.executor_id.value);
  if (executor && isNewExecutor && !runs)
    sendExecutorExited(turn, frameworkId, executor.executor_id.value, { kind: "exited", code: 1 });
}

function isAlive({ state }: Turn, frameworkId: string, executorId: string): boolean {
  const executor = state.frameworks.get(frameworkId)?.executors.get(executorId);
  return executor !== undefined && executor.phase !== "ended";
}
