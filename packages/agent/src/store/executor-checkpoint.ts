import type { ContainerNetwork, ContainerSpec } from "@mesolite/base";
import { agent, ExecutorInfo } from "@mesolite/wire";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { replaceExecutor } from "../state/executor-table.ts";
import { sandboxOf, type SandboxOwner, withSandbox } from "../state/sandbox-path.ts";
import type { ContainerPhase, KillIntent, TaskRecord } from "../state/task-run.ts";
import { put, type Turn } from "../state/turn.ts";
import { decodeRecord, encodeRecord } from "./record-codec.ts";
import { executorKey } from "./store-keys.ts";
import { decodeTask } from "./task-checkpoint.ts";
import { taskMessage } from "./task-message.ts";

/** The stored fields of an executor other than its ExecutorInfo. */
interface ExecutorHeader {
  readonly kind: ExecutorRecord["kind"];
  readonly containerId: string;
  readonly agentId: string;
  readonly sandboxDir: string;
  readonly spec?: ContainerSpec;
  readonly attempt: number;
  readonly phase: ContainerPhase;
  readonly launchedAtMs: number;
  readonly pid?: number;
  readonly network?: ContainerNetwork;
  readonly kill?: KillIntent;
  readonly hasSubscribed: boolean;
  readonly driverPid?: string;
  readonly taskGpus?: readonly string[];
}

export function encodeExecutor(executor: ExecutorRecord, workDir: string): Uint8Array {
  const { kind, containerId, agentId, spec, attempt, phase, launchedAtMs, pid, network, kill, hasSubscribed } = executor;
  const header: ExecutorHeader = {
    kind,
    containerId,
    agentId,
    sandboxDir: sandboxOf(executor, workDir),
    spec,
    attempt,
    phase,
    launchedAtMs,
    pid,
    network,
    kill,
    hasSubscribed,
    driverPid: executor.driverPid,
    taskGpus: executor.taskGpus,
  };
  return encodeRecord(header, ExecutorInfo.encode(executor.info));
}

/** The inverse of `encodeExecutor`. Throws on malformed bytes. */
export function decodeExecutor(frameworkId: string, bytes: Uint8Array, workDir: string): ExecutorRecord {
  const { header, message } = decodeRecord(bytes);
  const { sandboxDir, ...kept } = header as ExecutorHeader;
  const info = ExecutorInfo.decode(message);
  const executor: ExecutorRecord = {
    ...kept,
    frameworkId,
    executorId: info.executor_id.value,
    info,
    completedTasks: [],
  };
  return withSandbox(executor, sandboxDir, workDir);
}

/** Encodes what the API shows of a completed executor: its record, followed by its tasks. */
export function encodeCompletedExecutor(executor: ExecutorRecord, workDir: string): Uint8Array {
  const record = encodeExecutor({ ...executor, spec: undefined, connection: undefined }, workDir);
  const tasks = agent.Response_GetTasks.encode({ completed_tasks: executor.completedTasks.map(taskMessage) });
  const bytes = new Uint8Array(record.length + tasks.length);
  bytes.set(record);
  bytes.set(tasks, record.length);
  return encodeRecord({ executorLength: record.length }, bytes);
}

/** Decodes the details of a completed executor or command task. */
export function decodeCompleted(frameworkId: string, bytes: Uint8Array, workDir: string): SandboxOwner {
  const { header, message } = decodeRecord(bytes);
  const { infoLength, executorLength } = header as { infoLength: number; executorLength?: number };
  if (executorLength !== undefined) return decodeCompletedExecutor(frameworkId, executorLength, message, workDir);
  return decodeTask(frameworkId, message.slice(0, infoLength), message.slice(infoLength), workDir);
}

function decodeCompletedExecutor(
  frameworkId: string,
  executorLength: number,
  bytes: Uint8Array,
  workDir: string,
): ExecutorRecord {
  const { completed_tasks = [] } = agent.Response_GetTasks.decode(bytes.slice(executorLength));
  const completedTasks = completed_tasks.map(({ state, statuses = [], ...task }): TaskRecord => ({
    info: task.user === undefined ? task : { ...task, command: { user: task.user } },
    frameworkId,
    state,
    statuses,
  }));
  return { ...decodeExecutor(frameworkId, bytes.slice(0, executorLength), workDir), completedTasks };
}

export function saveExecutor(turn: Turn, executor: ExecutorRecord): void {
  replaceExecutor(turn.state, executor);
  put(turn, executorKey(executor.frameworkId, executor.executorId), encodeExecutor(executor, turn.state.config.workDir));
}
