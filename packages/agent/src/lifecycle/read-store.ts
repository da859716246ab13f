import { type ContainerSpec, err, errorMessage, formatOf, migrateStore, must, ok, type Put, type Result } from "@mesolite/base";
import { AgentInfo, decodeUtf8, internal, Operation } from "@mesolite/wire";
import type { CompletedHeader } from "../sandboxes/sandbox-gc.ts";
import type { Drain, GcEntry, OperationRecord, PendingUpdate, UpdateStream } from "../state/agent-state.ts";
import type { AgentConfig } from "../state/config.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { isOpen } from "../state/executor-table.ts";
import { type FrameworkRecord, newFramework } from "../state/framework-record.ts";
import { type CheckpointedResources, noCheckpointedResources } from "../state/checkpointed-resources.ts";
import type { SandboxOwner } from "../state/sandbox-path.ts";
import { taskIdOf, type TaskRun } from "../state/task-run.ts";
import { decodeDrain, decodeCheckpointedResources } from "../store/agent-checkpoint.ts";
import { decodeCompleted, decodeExecutor } from "../store/executor-checkpoint.ts";
import { decodeRecord } from "../store/record-codec.ts";
import { agentInfoKey, bootIdKey, drainKey, checkpointedResourcesKey } from "../store/store-keys.ts";
import { decodeTask } from "../store/task-checkpoint.ts";
import { newestShown } from "../tasks/completion.ts";
import { isRemovalKill } from "../tasks/kill-policy.ts";
import { firstRetryMs, streamKey } from "../updates/task-updates.ts";
import { migrations } from "./migrations.ts";

/** The decoded contents of the store. */
export interface Recovered {
  readonly info: AgentInfo | undefined;
  readonly bootId: string | undefined;
  readonly kept: CheckpointedResources;
  readonly drain: Drain | undefined;
  readonly frameworks: ReadonlyMap<string, FrameworkRecord>;
  readonly streams: ReadonlyMap<string, UpdateStream>;
  readonly operations: ReadonlyMap<string, OperationRecord>;
  /** Oldest first. */
  readonly gc: readonly GcEntry[];
  /** The writes of the migrations. */
  readonly migrated: readonly Put[];
}

/**
 * Decodes the store. An unreadable key is an error that names the key, because skipping it could lose track of a running
 * container.
 */
export function readStore(stored: ReadonlyMap<string, Uint8Array>, config: AgentConfig): Result<Recovered> {
  const tooNew = migrations.problemWith(formatOf(stored));
  if (tooNew !== undefined) return err(tooNew);
  const { contents: store, puts: migrated } = migrateStore(migrations, stored);
  const identity: Identity = { info: undefined, bootId: undefined, kept: noCheckpointedResources, drain: undefined };
  const reader: Reader = {
    store,
    identity,
    config,
    frameworks: new Map(),
    operations: new Map(),
    pending: new Map(),
    completed: [],
  };
  // In sorted order, framework keys come before task keys, and "info" keys before "run" keys. Each record is therefore read after
  // the records that it refers to.
  for (const key of [...store.keys()].sort()) {
    try {
      readKey(reader, key, store.get(key) as Uint8Array);
    } catch (error) {
      return err(`cannot read the agent's checkpoint record '${key}': ${errorMessage(error)}`);
    }
  }
  addCompleted(reader);
  return ok({
    ...identity,
    frameworks: reader.frameworks,
    streams: streamsOf(reader),
    operations: reader.operations,
    gc: reader.completed.map(({ entry }) => entry),
    migrated,
  });
}

interface Identity {
  info: AgentInfo | undefined;
  bootId: string | undefined;
  kept: CheckpointedResources;
  drain: Drain | undefined;
}

interface Reader {
  readonly identity: Identity;
  readonly store: ReadonlyMap<string, Uint8Array>;
  readonly config: AgentConfig;
  readonly frameworks: Map<string, FrameworkRecord>;
  readonly operations: Map<string, OperationRecord>;
  readonly pending: Map<string, { frameworkId: string; taskId: string; updates: PendingUpdate[] }>;
  readonly completed: { readonly entry: GcEntry; readonly frameworkId: string; readonly executor: SandboxOwner | undefined }[];
}

function readKey(reader: Reader, key: string, value: Uint8Array): void {
  const [kind = "", first = "", second = "", third = ""] = key.split("/");
  switch (kind) {
    case "agent":
      return readIdentity(reader.identity, key, value);
    case "frameworks":
      return readFramework(reader, first, value);
    case "hosts":
      return readExecutor(reader, first, value);
    case "tasks":
      if (third === "run") readTask(reader, key, first, value);
      return;
    case "updates":
      return readUpdate(reader, first, decodeURIComponent(second), Number(third), value);
    case "operations":
      reader.operations.set(first, { operation: Operation.decode(value), retryMs: firstRetryMs });
      return;
    case "completed":
      return readCompleted(reader, key, first, value);
    default:
      return;
  }
}

function readIdentity(identity: Identity, key: string, value: Uint8Array): void {
  if (key === agentInfoKey) identity.info = AgentInfo.decode(value);
  if (key === bootIdKey) identity.bootId = decodeUtf8(value);
  if (key === checkpointedResourcesKey) identity.kept = decodeCheckpointedResources(value);
  if (key === drainKey) identity.drain = decodeDrain(value);
}

function readFramework(reader: Reader, frameworkId: string, value: Uint8Array): void {
  const { framework_info, pid } = internal.Archive_Framework.decode(value);
  reader.frameworks.set(frameworkId, newFramework(framework_info, frameworkId, pid));
}

function readExecutor(reader: Reader, frameworkId: string, value: Uint8Array): void {
  const framework = reader.frameworks.get(frameworkId);
  if (!framework) throw new Error("the record of its framework is missing");
  const executor = decodeExecutor(frameworkId, value, reader.config.workDir);
  framework.executors.set(executor.executorId, executor);
  if (isRemovalKill(executor.kill?.cause)) framework.terminating = true;
}

function readTask(reader: Reader, key: string, frameworkId: string, runBytes: Uint8Array): void {
  const info = reader.store.get(`${key.slice(0, -"run".length)}info`);
  const framework = reader.frameworks.get(frameworkId);
  if (!info || !framework) throw new Error("the record of its framework or its TaskInfo is missing");
  const run = decodeTask(frameworkId, info, runBytes, reader.config.workDir);
  framework.runs.set(taskIdOf(run), run);
  if (isRemovalKill(run.kill?.cause)) framework.terminating = true;
}

function readUpdate(reader: Reader, frameworkId: string, taskId: string, sequence: number, value: Uint8Array): void {
  const key = streamKey(frameworkId, taskId);
  const stream = reader.pending.get(key) ?? { frameworkId, taskId, updates: [] };
  stream.updates.push({ sequence, update: internal.StatusUpdate.decode(value) });
  reader.pending.set(key, stream);
}

function readCompleted(reader: Reader, key: string, frameworkId: string, value: Uint8Array): void {
  const { header, message } = decodeRecord(value);
  const { path, completedAtMs, summary } = header as CompletedHeader;
  const executor = message.length === 0 ? undefined : decodeCompleted(frameworkId, message, reader.config.workDir);
  reader.completed.push({ entry: { path, completedAtMs, key, removing: false, summary }, frameworkId, executor });
}

function addCompleted(reader: Reader): void {
  reader.completed.sort((a, b) => a.entry.completedAtMs - b.entry.completedAtMs);
  for (const { frameworkId, executor } of reader.completed) {
    const framework = reader.frameworks.get(frameworkId);
    if (!framework || !executor) continue;
    framework.completedExecutors = newestShown([...framework.completedExecutors, executor], reader.config);
  }
}

function streamsOf(reader: Reader): ReadonlyMap<string, UpdateStream> {
  const streams = new Map<string, UpdateStream>();
  for (const [key, { frameworkId, taskId, updates }] of reader.pending) {
    streams.set(key, { frameworkId, taskId, pending: updates, retryMs: firstRetryMs });
    const framework = reader.frameworks.get(frameworkId);
    const run = framework?.runs.get(taskId);
    const head = updates[0]?.update;
    if (!framework || !run || !head?.uuid) continue;
    const forwarded = { state: head.status.state, uuid: head.uuid };
    framework.runs.set(taskId, { ...run, task: { ...run.task, forwarded } });
  }
  return streams;
}

/**
 * Returns the specs of the containers that had not terminated when the store was written. Call this before the agent adopts any
 * recovered container, because adoption discards the spec.
 */
export function openContainers(frameworks: Iterable<FrameworkRecord>): readonly ContainerSpec[] {
  return [...frameworks].flatMap(({ executors, runs }) => [
    // List executors first, so that a parent container comes before its nested containers.
    ...[...executors.values()].filter(isOpen).map(specToFind),
    ...[...runs.values()].filter((run) => run.kind !== "hosted" && isOpen(run)).map(specToFind),
  ]);
}

function specToFind({ spec }: TaskRun | ExecutorRecord): ContainerSpec {
  return must(spec, "the spec of a container that has not terminated");
}
