import { type ContainerNetwork, keptBytes, networkLabels, machineShutdownText } from "@mesolite/base";
import type {
  CheckStatusInfo,
  ContainerID,
  ContainerStatus,
  ExecutorID,
  internal,
  Labels,
  NetworkInfo,
  NetworkInfo_IPAddress,
  TaskID,
  TaskResourceLimitation,
  TaskState,
  TaskStatus,
  TaskStatus_Reason,
  TaskStatus_Source,
} from "@mesolite/wire";
import { withGpuLabels } from "../gpus/gpu-labels.ts";
import type { Drain } from "../state/agent-state.ts";
import { emptyStatus } from "../state/checks/general-check.ts";
import { type FrameworkRecord, hasCapability } from "../state/framework-record.ts";
import type { TaskRun } from "../state/task-run.ts";
import type { Turn } from "../state/turn.ts";

/** The fields that differ between a task's status updates. */
export interface StatusFields {
  readonly state: TaskState;
  readonly source: TaskStatus_Source;
  readonly message?: string;
  readonly reason?: TaskStatus_Reason;
  readonly launchProgress?: string;
  readonly healthy?: boolean;
  readonly data?: Uint8Array;
  readonly checkStatus?: CheckStatusInfo;
  readonly limitation?: TaskResourceLimitation;
  readonly labels?: Labels;
}

/** Builds a status update for a task that has a container. */
export function runStatus(turn: Turn, run: TaskRun, fields: StatusFields): internal.StatusUpdate {
  const check = run.task.info.check;
  return statusUpdate(turn, run.frameworkId, run.task.info.task_id, fields, {
    // A command task's executor ID equals its task ID, so the object is shared.
    executorId: run.kind === "command" ? run.task.info.task_id : { value: run.executorId },
    checkStatus: fields.checkStatus ?? (check && emptyStatus(check)),
    containerStatus: containerStatus(run, turn.state.hostNetworks),
    labels: withGpuLabels(turn.state, run, fields.labels),
  });
}

/** Builds a status update for a task that never got a container. */
export function agentStatus(turn: Turn, frameworkId: string, taskId: string, fields: StatusFields): internal.StatusUpdate {
  return statusUpdate(turn, frameworkId, { value: taskId }, fields, {});
}

interface ContainerFields {
  readonly executorId?: ExecutorID;
  readonly checkStatus?: CheckStatusInfo;
  readonly containerStatus?: ContainerStatus;
  readonly labels?: Labels | undefined;
}

function statusUpdate(
  turn: Turn,
  frameworkId: string,
  taskId: TaskID,
  fields: StatusFields,
  container: ContainerFields,
): internal.StatusUpdate {
  const uuid = uuidBytes(turn.random.uuid());
  const timestamp = turn.nowMs / 1000;
  const agentId = turn.state.info.id ?? { value: "" };
  const { executorId, containerStatus } = container;
  const { state, reason, message } = { ...fields, ...statusOverride(turn.state, frameworkId, taskId.value, fields) };
  const status: { -readonly [Field in keyof TaskStatus]: TaskStatus[Field] } = {
    task_id: taskId,
    state,
    source: fields.source,
    agent_id: agentId,
    executor_id: executorId,
    timestamp,
    uuid,
    container_status: containerStatus,
  };
  // Set optional fields only if they have a value, because undefined properties still use memory. Most tasks have two statuses,
  // and neither has any of these fields.
  if (message !== undefined) status.message = message;
  if (reason !== undefined) status.reason = reason;
  if (fields.launchProgress !== undefined) status.launch_progress = fields.launchProgress;
  if (fields.data !== undefined) status.data = fields.data;
  if (fields.healthy !== undefined) status.healthy = fields.healthy;
  if (container.checkStatus !== undefined) status.check_status = container.checkStatus;
  if (container.labels !== undefined) status.labels = container.labels;
  if (fields.limitation !== undefined) status.limitation = fields.limitation;
  return { framework_id: { value: frameworkId }, executor_id: executorId, agent_id: agentId, status, timestamp, uuid };
}

/**
 * Returns the container's ID, addresses and PID. A container on the host network reports the agent's address. The previous status
 * object is reused if nothing has changed.
 */
export function containerStatus(run: TaskRun, hostNetworks: readonly NetworkInfo[]): ContainerStatus {
  const network_infos = run.network ? ownNetworks(run, run.network, hostNetworks) : hostNetworks;
  const last = run.task.statuses.at(-1)?.container_status;
  if (last?.network_infos === network_infos && last.executor_pid === run.pid) return last;
  return { container_id: containerIdOf(run), network_infos, executor_pid: run.pid };
}

export function containerIdOf({ containerId, parentId }: Pick<TaskRun, "containerId" | "parentId">): ContainerID {
  return parentId === undefined ? { value: containerId } : { value: containerId, parent: { value: parentId } };
}

function ownNetworks(run: TaskRun, own: ContainerNetwork, hostNetworks: readonly NetworkInfo[]): readonly NetworkInfo[] {
  if (!own.joined) return [engineNetwork(run, own, hostNetworks)];
  return own.joined.map(({ name, id, labels }) => ({
    ip_addresses: own.ipAddresses.map(ipAddress),
    name,
    labels: { labels: [{ key: networkLabels.id, value: id }, ...own.labels, ...labels] },
  }));
}

function engineNetwork(run: TaskRun, own: ContainerNetwork, hostNetworks: readonly NetworkInfo[]): NetworkInfo {
  return {
    ip_addresses: own.ipAddresses.length > 0 ? own.ipAddresses.map(ipAddress) : hostNetworks[0]?.ip_addresses,
    name: run.task.info.container?.network_infos?.[0]?.name,
    labels: own.labels.length > 0 ? { labels: own.labels } : undefined,
  };
}

/** @param agentPid `slave(1)@ip:port` */
export function hostNetworks(agentPid: string): readonly NetworkInfo[] {
  return [{ ip_addresses: [ipAddress(agentPid.slice(agentPid.indexOf("@") + 1, agentPid.lastIndexOf(":")))] }];
}

function ipAddress(address: string): NetworkInfo_IPAddress {
  return { protocol: address.includes(":") ? "IPv6" : "IPv4", ip_address: address };
}

interface DrainContext {
  readonly drain: Drain | undefined;
  readonly machineShutdown?: string;
  readonly frameworks: ReadonlyMap<string, FrameworkRecord>;
}

type StatusOverride = Pick<TaskStatus, "state" | "reason" | "message">;

/** Returns the fields that replace those of a status because of a preemption, a drain or the machine's shutdown. */
export function statusOverride(
  context: DrainContext,
  frameworkId: string,
  taskId: string,
  status: StatusOverride,
): StatusOverride | undefined {
  const run = context.frameworks.get(frameworkId)?.runs.get(taskId);
  return (
    (run && preemptionOverride(run, status)) ??
    drainOverride(context, frameworkId, taskId, status.state) ??
    (context.machineShutdown === undefined ? undefined : shutdownOverride(run, status))
  );
}

function shutdownOverride(run: TaskRun | undefined, status: StatusOverride): StatusOverride | undefined {
  const isFailedByKill = run?.kill?.cause === "requested" && mayBeCausedByKill(status);
  if (status.state !== "TASK_KILLED" && !isFailedByKill) return undefined;
  const message = status.message ? `${machineShutdownText}. ${status.message}` : machineShutdownText;
  return { state: "TASK_KILLED", reason: "REASON_AGENT_DRAINING", message };
}

function mayBeCausedByKill({ state, reason }: StatusOverride): boolean {
  return state === "TASK_FAILED" && (reason === undefined || reason === "REASON_EXECUTOR_TERMINATED");
}

/**
 * Many custom executors respond to a kill by exiting, or report the signal as a failure. Such a task is reported as killed, so that
 * its framework does not count the preemption as a failure. A failure with another cause, such as a memory limit, stays unchanged.
 */
function preemptionOverride({ preemption, kill }: TaskRun, { state, reason }: StatusOverride): StatusOverride | undefined {
  if (preemption === undefined) return undefined;
  const failedByKill = mayBeCausedByKill({ state, reason });
  if (state !== "TASK_KILLING" && state !== "TASK_KILLED" && !failedByKill) return undefined;
  const message = kill?.commandProblem === undefined ? preemption : `${preemption}. ${kill.commandProblem}`;
  return { state: failedByKill ? "TASK_KILLED" : state, reason: "REASON_CONTAINER_PREEMPTED", message };
}

/**
 * Returns the state and reason for a task that is being killed by a drain. If the agent will be marked gone, a partition-aware
 * framework gets TASK_GONE_BY_OPERATOR instead of TASK_KILLED. Apache Mesos replaces TASK_KILLING in the same way, but Mesolite
 * leaves that state unchanged.
 */
function drainOverride(
  { drain, frameworks }: DrainContext,
  frameworkId: string,
  taskId: string,
  state: TaskState,
): Pick<TaskStatus, "state" | "reason"> | undefined {
  if (state !== "TASK_KILLING" && state !== "TASK_KILLED") return undefined;
  const framework = frameworks.get(frameworkId);
  if (!drain && !framework?.runs.get(taskId)?.isEvacuated) return undefined;
  const info = framework?.info;
  const isGone = state === "TASK_KILLED" && drain?.config.mark_gone && info && hasCapability(info, "PARTITION_AWARE");
  return { state: isGone ? "TASK_GONE_BY_OPERATOR" : state, reason: "REASON_AGENT_DRAINING" };
}

/** Converts a UUID from text to its 16 bytes. */
export function uuidBytes(text: string): Uint8Array {
  const hex = text.replaceAll("-", "");
  const bytes = new Uint8Array(16);
  for (let i = 0; i < 16; i++) bytes[i] = Number.parseInt(hex.slice(2 * i, 2 * i + 2), 16);
  return keptBytes(bytes, 0, bytes.length); // Use a compact copy, because every status of a task keeps its UUID in memory.
}
