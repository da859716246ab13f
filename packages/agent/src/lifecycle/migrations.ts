/** The migrations of the agent's checkpoints. See `Migrations` for the rules. */
import {
  type ContainerSpec,
  isSameJson,
  Migrations,
  type Put,
  sameBytes,
  type StoreMigration,
  toValidUuid,
} from "@mesolite/base";
import { agent, ExecutorInfo, internal, Task, TaskInfo } from "@mesolite/wire";
import { groupDiskLimitMiB, withoutImpliedSizes } from "../containers/implied-limits.ts";
import { withFilesId } from "../containers/with-files-id.ts";
import type { CompletedHeader } from "../sandboxes/sandbox-gc.ts";
import { summarizeSandbox } from "../sandboxes/sandbox-summary.ts";
import { decodeCompleted } from "../store/executor-checkpoint.ts";
import { decodeRecord, encodeRecord } from "../store/record-codec.ts";
import { frameworkKey } from "../store/store-keys.ts";

type Contents = ReadonlyMap<string, Uint8Array>;

export const migrations = new Migrations<StoreMigration>("The agent's checkpoint", [
  { format: 2, after: "0.1.0", apply: repairUuids },
  { format: 3, after: "0.1.0", apply: summarizeSandboxes },
  { format: 4, after: "0.1.0", apply: removeImpliedLimits },
  { format: 5, after: "0.5.0", apply: addFilesIds },
  { format: 6, after: "0.5.0", apply: removeAdoptionMark },
]);

/** The UUID of an executor's update was stored unchanged, even if it was not valid. */
function repairUuids(store: Contents): readonly Put[] {
  const valid = <T extends { readonly uuid?: Uint8Array | undefined }>(stored: T): T =>
    stored.uuid ? { ...stored, uuid: toValidUuid(stored.uuid) } : stored;
  const inTask = (task: Task): Task => (task.statuses ? { ...task, statuses: task.statuses.map(valid) } : task);
  const inRun = (bytes: Uint8Array): Uint8Array => withMessage(bytes, (task) => Task.encode(inTask(Task.decode(task))));
  const inTasks = (bytes: Uint8Array): Uint8Array =>
    agent.Response_GetTasks.encode({
      completed_tasks: (agent.Response_GetTasks.decode(bytes).completed_tasks ?? []).map(inTask),
    });
  const inDetails = (bytes: Uint8Array): Uint8Array => {
    const { header, message } = decodeRecord(bytes);
    const { infoLength, executorLength } = header as { infoLength?: number; executorLength?: number };
    const at = executorLength ?? infoLength;
    const rest = (executorLength === undefined ? inRun : inTasks)(message.slice(at));
    return encodeRecord(header, Uint8Array.from([...message.subarray(0, at), ...rest]));
  };
  return [
    ...rewrite(store, /^updates\//, (bytes) => {
      const update = internal.StatusUpdate.decode(bytes);
      return internal.StatusUpdate.encode({ ...valid(update), status: valid(update.status) });
    }),
    ...rewrite(store, /^tasks\/.*\/run$/, inRun),
    ...rewrite(store, /^completed\//, (bytes) =>
      withMessage(bytes, (details) => (details.length > 0 ? inDetails(details) : details)),
    ),
  ];
}

/** A completed sandbox had no summary. It can be derived as long as the executor's details are stored. */
function summarizeSandboxes(store: Contents): readonly Put[] {
  return rewrite(store, /^completed\//, (bytes, key) => {
    const { header, message } = decodeRecord(bytes);
    const frameworkId = key.split("/")[1] ?? "";
    const framework = store.get(frameworkKey(frameworkId));
    if ((header as CompletedHeader).summary || message.length === 0 || !framework) return bytes;
    // A summary has no paths, so the work directory does not matter.
    const summary = summarizeSandbox(
      decodeCompleted(frameworkId, message, ""),
      internal.Archive_Framework.decode(framework).framework_info,
    );
    return encodeRecord({ ...(header as CompletedHeader), summary }, message);
  });
}

/** The default size of a volume, and the disk of a pod's executor, were limits. */
function removeImpliedLimits(store: Contents): readonly Put[] {
  return [
    ...rewriteSpecs(store, /^tasks\/.*\/info$/, (spec, info) => ({
      ...spec,
      volumes: withoutImpliedSizes(spec.volumes, TaskInfo.decode(info)),
    })),
    ...rewriteSpecs(store, /^hosts\//, (spec, info, kind) =>
      kind === "default" ? { ...spec, diskMiB: groupDiskLimitMiB(ExecutorInfo.decode(info), spec.diskMiB) } : spec,
    ),
  ];
}

/** The container of a service did not pass its files on to its successor. */
function addFilesIds(store: Contents): readonly Put[] {
  return rewriteSpecs(store, /^tasks\/.*\/info$/, (spec, info) =>
    spec.docker && spec.docker.filesId === undefined ? withFilesId(spec, TaskInfo.decode(info)) : spec,
  );
}

/** An adopted work directory had an undecodable record, which stopped the agents that did not know the mark's file. */
function removeAdoptionMark(store: Contents): readonly Put[] {
  const key = "frameworks/ (this work directory was adopted by a managed machine; do not use or delete it)";
  return store.has(key) ? [{ key, value: undefined }] : [];
}

/** Changes the specs of containers. Those that have terminated have none, or only a few fields of it. */
function rewriteSpecs(
  store: Contents,
  keys: RegExp,
  change: (spec: ContainerSpec, info: Uint8Array, kind: string | undefined) => ContainerSpec,
): readonly Put[] {
  return rewrite(store, keys, (bytes) => {
    const { header, message } = decodeRecord(bytes);
    const { spec, kind } = header as { spec?: ContainerSpec; kind?: string };
    const changed = spec?.volumes && kind !== "hosted" ? change(spec, message, kind) : spec;
    return isSameJson(changed, spec) ? bytes : encodeRecord({ ...(header as object), spec: changed }, message);
  });
}

function withMessage(record: Uint8Array, change: (message: Uint8Array) => Uint8Array): Uint8Array {
  const { header, message } = decodeRecord(record);
  return encodeRecord(header, change(message));
}

function rewrite(store: Contents, keys: RegExp, change: (bytes: Uint8Array, key: string) => Uint8Array): readonly Put[] {
  return [...store].flatMap(([key, bytes]) => {
    try {
      const value = keys.test(key) ? change(bytes, key) : bytes;
      return value === bytes || sameBytes(value, bytes) ? [] : { key, value };
    } catch {
      return []; // `readStore` reports a damaged record by its key.
    }
  });
}
