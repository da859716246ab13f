import { err, ok, type Result, sameBytes } from "@mesolite/base";
import type { ExecutorInfo, FrameworkInfo, internal, TaskInfo } from "@mesolite/wire";
import { registerAnew } from "../registration/registration.ts";
import { usesUnknown } from "../resources/checkpoint.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { takesTasks } from "../state/executor-record.ts";
import { type FrameworkRecord, hasCapability, newFramework, schedulerPid } from "../state/framework-record.ts";
import { log, type Turn } from "../state/turn.ts";
import { isUsableId } from "../store/store-keys.ts";
import { rememberFramework, reviveFramework, saveFramework } from "../tasks/completion.ts";
import { tellExecutorExited } from "../updates/exited-executor.ts";
import { tellVersion } from "../updates/resource-version.ts";
import { agentStatus, type StatusFields, uuidBytes } from "../updates/task-status.ts";
import { enqueueUpdate, streamKey } from "../updates/task-updates.ts";
import { launchCommand } from "./command/launch-command.ts";
import { launchHosted } from "./custom/launch-hosted.ts";
import { launchGroup } from "./default/launch-group.ts";
import { type LaunchPlace, specOf } from "./launch-place.ts";

/** One task, or the tasks of a group: all of them are launched, or none. */
interface Launch {
  readonly framework: FrameworkInfo;
  readonly frameworkId: string;
  readonly schedulerPid: string | undefined;
  /** Absent: the task brings a command. */
  readonly executor: ExecutorInfo | undefined;
  readonly tasks: readonly TaskInfo[];
  readonly isGroup: boolean;
  readonly versions: readonly internal.ResourceVersionUUID[];
  /** The master has entered the executor as a new one (true), or counts on one that is here (false); an old one does not say. */
  readonly isNewExecutor: boolean | undefined;
}

/** Why tasks are not launched, as their terminal status. */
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

function launch(turn: Turn, asked: Launch): void {
  const { frameworkId } = asked;
  const ignored = reasonToIgnore(turn, asked);
  if (ignored) return log(turn, ignored.level, `Ignoring ${nameOf(asked)}: ${ignored.why}`);
  const problem = launchProblem(turn, asked);
  if (problem) {
    refuse(turn, asked, problem);
    return rememberFramework(turn, asked.framework, frameworkId, asked.schedulerPid);
  }
  const started = start(turn, asked);
  if (started.ok) return log(turn, "info", `Launching ${nameOf(asked)} of framework ${frameworkId}`);
  refuse(turn, asked, launchFailed(started.error));
  rememberFramework(turn, asked.framework, frameworkId, asked.schedulerPid);
}

function nameOf({ tasks, isGroup }: Launch): string {
  const ids = tasks.map((task) => task.task_id.value).join(", ");
  return isGroup ? `the task group of ${ids}` : `task ${ids}`;
}

/** What is not for this agent, or is here already, gets no answer: a failure would end a task that runs. */
function reasonToIgnore(turn: Turn, asked: Launch): { readonly level: "warn" | "error"; readonly why: string } | undefined {
  const { state } = turn;
  const { frameworkId, tasks } = asked;
  if (!isUsableId(frameworkId)) return { level: "error", why: `'${frameworkId}' is not a valid framework ID` };
  const agentId = agentIdOf(state);
  if (agentId === undefined) return { level: "error", why: "this agent has not been registered yet" };
  // Two masters may each have admitted an agent that had no id yet: it goes on as one of them, and what is meant for the other has no room here.
  const foreign = tasks.find((task) => task.agent_id.value !== agentId);
  if (foreign) return { level: "warn", why: `it is addressed to agent ${foreign.agent_id.value}, but this is agent ${agentId}` };
  const existing = state.frameworks.get(frameworkId);
  if (existing?.terminating) return { level: "warn", why: `framework ${frameworkId} is being shut down` };
  const isHere = ({ task_id }: TaskInfo): boolean =>
    existing?.runs.has(task_id.value) === true || state.streams.has(streamKey(frameworkId, task_id.value));
  return tasks.some(isHere)
    ? { level: "warn", why: `framework ${frameworkId} already has a task with that ID on this agent` }
    : undefined;
}

/** Everything that can speak against a launch before anybody looks at what is to run. */
function launchProblem(turn: Turn, asked: Launch): Refusal | undefined {
  const { framework, executor, tasks, versions } = asked;
  const isPartitionAware = hasCapability(framework, "PARTITION_AWARE");
  if (turn.state.drain) {
    const message = "Task was received while agent was already draining"; // Mesos's words.
    return { state: isPartitionAware ? "TASK_DROPPED" : "TASK_LOST", reason: "REASON_AGENT_DRAINING", message };
  }
  const resources = [...(executor?.resources ?? []), ...tasks.flatMap((task) => task.resources ?? [])];
  if (outdatedResources(turn, resources, versions)) {
    tellVersion(turn); // The master may hold an older one for ours, which came late: then it would launch in vain from now on.
    const state = isPartitionAware ? "TASK_DROPPED" : "TASK_LOST";
    return { state, reason: "REASON_INVALID_OFFERS", message: "Task assumes outdated resource state" };
  }
  if (usesUnknown(turn.state, resources)) {
    registerAnew(turn);
    const message = "The checkpointed resources being used by the task or task group are unknown to the agent"; // Mesos's words.
    return { state: isPartitionAware ? "TASK_DROPPED" : "TASK_LOST", reason: "REASON_RESOURCES_UNKNOWN", message };
  }
  const ids = [...tasks.map((task) => task.task_id.value), ...(executor ? [executor.executor_id.value] : [])];
  const unusable = ids.find((id) => !isUsableId(id));
  if (unusable !== undefined) {
    const message = `'${unusable}' is not a valid task ID: expected 1 to 255 characters without slashes or control characters, other than '.' and '..'`;
    return { state: "TASK_ERROR", reason: "REASON_TASK_INVALID", message };
  }
  const problem = executor && executorProblem(turn, asked, executor.executor_id.value);
  if (problem === undefined) return undefined;
  return { state: isPartitionAware ? "TASK_DROPPED" : "TASK_LOST", reason: "REASON_EXECUTOR_TERMINATED", message: problem };
}

function executorProblem({ state }: Turn, { frameworkId, isNewExecutor }: Launch, executorId: string): string | undefined {
  const existing = state.frameworks.get(frameworkId)?.executors.get(executorId);
  if (existing) return takesTasks(existing) ? undefined : `Executor ${executorId} is terminating and accepts no more tasks`;
  // The news of its end is on its way: the master would take it for the end of a new one, and give away what that one holds.
  return isNewExecutor === false ? `Executor ${executorId}, which was to run the task, has terminated` : undefined;
}

/** The master copies the versions that it knew when it offered; another one means that the offer was made of another state of ours. */
function outdatedResources(
  turn: Turn,
  resources: NonNullable<TaskInfo["resources"]>,
  versions: readonly internal.ResourceVersionUUID[],
): boolean {
  if (versions.length === 0) return false;
  // No resource provider is known to this agent, so that its resources are always outdated.
  if (resources.some((resource) => resource.provider_id !== undefined)) return true;
  const ours = versions.find((version) => version.resource_provider_id === undefined);
  return ours === undefined || !sameBytes(ours.uuid.value, uuidBytes(turn.state.resourceVersion));
}

function launchFailed(message: string): Refusal {
  const reason = "REASON_CONTAINER_LAUNCH_FAILED";
  return { state: "TASK_FAILED", reason, message: `Failed to launch container: ${message}` };
}

/** An error is a sentence for the status of all its tasks; nothing has changed then. */
function start(turn: Turn, asked: Launch): Result<undefined> {
  const { executor, tasks, isGroup } = asked;
  const { diskShortage } = turn.state;
  // The checkpoint of a launch is large, and the store's reserve is needed to kill tasks.
  if (diskShortage !== undefined) return err(`the agent's disk is full: ${diskShortage}`);
  const place = placeOf(turn, asked);
  if (executor?.type === "DEFAULT") return launchGroup(turn, place, executor, tasks);
  if (executor) return launchHosted(turn, place, executor, tasks, isGroup);
  const [task] = tasks;
  if (!task) return ok(undefined);
  const spec = specOf(turn, place, task, { kind: "command", taskId: task.task_id.value, executorId: task.task_id.value });
  if (!spec.ok) return spec;
  launchCommand(turn, place.framework(), task, spec.value);
  turn.effects.push({ kind: "launchContainer", spec: spec.value, attempt: 1 });
  return ok(undefined);
}

function placeOf(turn: Turn, { framework: info, frameworkId, schedulerPid: pid }: Launch): LaunchPlace {
  return { info, frameworkId, framework: () => frameworkOf(turn, info, frameworkId, pid) };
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
  // The master has entered a new executor already; this takes it out again. One that runs here was started by a launch that has overtaken this
  // one: it stays in the master's books until its own end.
  const runs = executor && isAlive(turn, frameworkId, executor.executor_id.value);
  if (executor && isNewExecutor && !runs)
    tellExecutorExited(turn, frameworkId, executor.executor_id.value, { kind: "exited", code: 1 });
}

function isAlive({ state }: Turn, frameworkId: string, executorId: string): boolean {
  const executor = state.frameworks.get(frameworkId)?.executors.get(executorId);
  return executor !== undefined && executor.phase !== "ended";
}
