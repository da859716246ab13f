import { networkLabels, parseIpv4, parseRange, rangeContains, sameBytes, toValidUuid } from "@mesolite/base";
import { type internal, isTerminal, type NetworkInfo, type TaskStatus } from "@mesolite/wire";
import { withGpuLabels } from "../../gpus/gpu-labels.ts";
import type { ExecutorRecord } from "../../state/executor-record.ts";
import { taskIdOf, type TaskRun } from "../../state/task-run.ts";
import { log, send, type Turn } from "../../state/turn.ts";
import { completeRun } from "../../tasks/completion.ts";
import { resizeExecutor } from "../../tasks/resize-executor.ts";
import { save } from "../../updates/task-report.ts";
import { containerStatus, statusOverride } from "../../updates/task-status.ts";
import { enqueueUpdate, streamKey, withStatus } from "../../updates/task-updates.ts";
import { shutDownIfIdle, shutDownCustom } from "./shutdown.ts";
import { sendToExecutor } from "./send-to-executor.ts";

/**
 * The maximum number of unacknowledged updates per task. Further non-terminal updates are dropped. Only an executor that floods
 * the agent with updates reaches this limit.
 */
const maxPendingUpdates = 500;

/**
 * Handles a status update from an executor. The update is acknowledged once it is stored, without waiting for the framework.
 * Updates that cannot be applied are also acknowledged, because the executor would otherwise retry them forever.
 */
export function onExecutorUpdate(turn: Turn, executor: ExecutorRecord, status: TaskStatus): void {
  const { uuid } = status;
  if (uuid?.length !== 16) return reject(turn, executor, status, "the update has no valid 16-byte uuid");
  if (status.state === "TASK_STAGING") {
    // Executors must not send TASK_STAGING. The v1 API rejects such an update with 400. A v0 driver cannot receive an error
    // response, so its executor is shut down, as in Apache Mesos.
    reject(turn, executor, status, "executors must not send this state. Shutting down the executor");
    return shutDownCustom(turn, executor, "requested");
  }
  // The agent accepts any 16 bytes from an executor, but an Apache Mesos master requires a valid UUID.
  const problem = applyUpdate(turn, executor, status, toValidUuid(uuid));
  if (problem !== undefined) reject(turn, executor, status, problem);
  sendToExecutor(turn, executor, { type: "ACKNOWLEDGED", acknowledged: { task_id: status.task_id, uuid } });
  if (isTerminal(status.state)) shutDownIfIdle(turn, executor);
}

function reject(turn: Turn, { executorId }: ExecutorRecord, { task_id, state }: TaskStatus, why: string): void {
  turn.state.counters.invalidStatusUpdates++;
  log(turn, "warn", `Ignoring ${state} of task ${task_id.value} from executor ${executorId}: ${why}`);
}

/** @returns the reason if the update is rejected */
function applyUpdate(turn: Turn, executor: ExecutorRecord, status: TaskStatus, uuid: Uint8Array): string | undefined {
  const framework = turn.state.frameworks.get(executor.frameworkId);
  const run = framework?.runs.get(status.task_id.value);
  if (!framework || run?.kind !== "hosted" || run.executorId !== executor.executorId) return "the executor has no such task";
  if (run.phase === "launching") return "the task has not been delivered to the executor yet";
  const waiting = turn.state.streams.get(streamKey(run.frameworkId, taskIdOf(run)))?.pending ?? [];
  const isKnown =
    run.task.statuses.some((one) => one.uuid && sameBytes(one.uuid, uuid)) ||
    waiting.some(({ update }) => update.uuid && sameBytes(update.uuid, uuid));
  if (isKnown) return undefined; // The executor has resent the update because the acknowledgement was lost.
  if (run.phase === "ended") return `the task is already in the terminal state ${run.task.state}`;
  const isTerminalUpdate = isTerminal(status.state);
  if (!isTerminalUpdate && waiting.length >= maxPendingUpdates)
    return `${waiting.length} updates of the task are already waiting for acknowledgement`;
  const update = updateOf(turn, executor, run, status, uuid);
  const updated: TaskRun = {
    ...run,
    ...(executor.network?.joined && { network: executor.network }),
    task: withStatus(run.task, update),
    ...(isTerminalUpdate && { phase: "ended" }),
  };
  save(turn, updated);
  if (!framework.terminating) enqueueUpdate(turn, update);
  if (isTerminalUpdate) resizeExecutor(turn, executor);
  if (isTerminalUpdate && framework.terminating) completeRun(turn, run.frameworkId, taskIdOf(run));
  return undefined;
}

/** Completes the executor's status with the fields that only the agent knows. */
function updateOf(
  turn: Turn,
  executor: ExecutorRecord,
  run: TaskRun,
  reported: TaskStatus,
  uuid: Uint8Array,
): internal.StatusUpdate {
  const agent_id = turn.state.info.id ?? { value: "" };
  const executor_id = { value: executor.executorId };
  const timestamp = reported.timestamp ?? turn.nowMs / 1000;
  const { pid, network } = executor;
  const ours = containerStatus({ ...run, pid, network }, turn.state.hostNetworks);
  const claimed = reported.container_status?.network_infos;
  const isAssigned =
    network?.joined !== undefined || claimed?.some((info) => claimsClusterNetwork(info, turn.state.clusterRange));
  const status: TaskStatus = {
    ...reported,
    ...statusOverride(turn.state, run.frameworkId, reported.task_id.value, reported),
    agent_id,
    executor_id,
    timestamp,
    uuid,
    ...(run.gpus && { labels: withGpuLabels(turn.state, run, reported.labels) }),
    source: "SOURCE_EXECUTOR",
    container_status: {
      ...ours,
      ...reported.container_status,
      ...(isAssigned && { network_infos: ours.network_infos }),
      container_id: reported.container_status?.container_id ?? ours.container_id,
    },
  };
  return { framework_id: { value: run.frameworkId }, executor_id, agent_id, status, timestamp, uuid };
}

/** Other machines open networks and direct traffic according to statuses, so only the agent may report such an address. */
function claimsClusterNetwork({ labels, ip_addresses = [] }: NetworkInfo, clusterRange: string | undefined): boolean {
  if (labels?.labels?.some(({ key }) => key === networkLabels.id)) return true;
  const range = parseRange(clusterRange ?? "");
  if (!range) return false;
  // Names, other notations and IPv4-mapped addresses could also stand for an address in the range.
  return ip_addresses.some(({ ip_address: address = "" }) =>
    parseIpv4(address) === undefined ? !/^[1-9a-f][\da-f]{3}:/i.test(address) : rangeContains(range, address),
  );
}

/** Forwards an executor's message to its scheduler. Delivery is best effort. */
export function onExecutorMessage(turn: Turn, { frameworkId, executorId }: ExecutorRecord, data: Uint8Array): void {
  const { masterPid, info } = turn.state;
  if (masterPid === undefined || !info.id) return;
  const body = { agent_id: info.id, framework_id: { value: frameworkId }, executor_id: { value: executorId }, data };
  send(turn, masterPid, { name: "mesos.internal.ExecutorToFrameworkMessage", body });
}
