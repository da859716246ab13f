/**
 * Reads an instance from the store of Apache Marathon 1.4 to 1.11. The format is JSON, with embedded Mesos messages in Base64.
 */
import { Attribute, decodeBase64, type MessageCodec, TaskStatus } from "@mesolite/wire";
import { z } from "zod";
import { type Condition, conditionOf, isTerminal } from "../model/condition.ts";
import type { AgentInfo, ContainerRun, Instance, Task } from "../model/instance.ts";
import type { ReservedVolume, Reservation } from "../model/reservation.ts";
import type { Pod } from "../runspec/pod/pod.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { msOfOldTime } from "./old-values.ts";

/** Marathon 1.4 wrapped the condition name in an object. */
const condition = z.union([z.string(), z.object({ str: z.string() }).transform(({ str }) => str)]);
const volumeIds = z.array(z.object({ containerPath: z.string(), uuid: z.string() })).default([]);
const reservation = z.object({ volumeIds, state: z.object({ name: z.string() }) });
const status = z.object({
  condition,
  stagedAt: z.string(),
  startedAt: z.string().optional(),
  mesosStatus: z.string().optional(),
  networkInfo: z
    .object({
      hostPorts: z.array(z.number()).default([]),
      ipAddresses: z.array(z.object({ ipAddress: z.string(), protocol: z.enum(["IPv4", "IPv6"]).default("IPv4") })).default([]),
    })
    .default({ hostPorts: [], ipAddresses: [] }),
});
// Before Marathon 1.6, the reservation was stored in the task.
const task = z.object({ taskId: z.string(), runSpecVersion: z.string(), status, reservation: reservation.optional() });

export const oldInstanceSchema = z.object({
  instanceId: z.object({ idString: z.string() }),
  agentInfo: z
    .object({
      host: z.string(),
      agentId: z.string().optional(),
      region: z.string().optional(),
      zone: z.string().optional(),
      attributes: z.array(z.string()).default([]),
    })
    .optional(),
  tasksMap: z.record(z.string(), task),
  runSpecVersion: z.string(),
  state: z.object({ condition, since: z.string(), goal: z.enum(["Running", "Stopped", "Decommissioned"]).optional() }),
  reservation: reservation.optional(),
  role: z.string().optional(),
});

export type OldInstance = z.infer<typeof oldInstanceSchema>;
type OldTask = z.infer<typeof task>;

/**
 * An imported instance, without the fields that depend on its app definition. These fields are omitted because the definition may
 * have changed since the instance was launched.
 */
export type ImportedInstance = Omit<Instance, "appId" | "role" | "configVersion" | "unreachableStrategy"> & {
  /** Stored since Marathon 1.9. */
  readonly role?: string;
};

/** @param podAt returns the pod definition at a version, if the instance belongs to a pod */
export function importInstance(
  old: OldInstance,
  frameworkId: string,
  podAt: (versionMs: number) => Pod | undefined = () => undefined,
): ImportedInstance {
  const tasks = Object.values(old.tasksMap);
  const [first] = tasks;
  const mesos = first && statusOf(first);
  const state = stateOf(old, mesos);
  const sinceMs = msOfOldTime(old.state.since) ?? 0;
  const kept = reservationOf(old, first, frameworkId, !isTerminal(state.condition) && state.condition !== "Scheduled");
  const hasAgent = first !== undefined || kept !== undefined;
  const versionMs = msOfOldTime(first?.runSpecVersion ?? old.runSpecVersion) ?? 0;
  const pod = podAt(versionMs);
  return {
    id: old.instanceId.idString,
    ...(old.role === undefined ? {} : { role: old.role }),
    runSpecVersion: timestampOf(versionMs),
    ...state,
    sinceMs,
    createdAtMs: msOfOldTime(first?.status.stagedAt ?? "") ?? sinceMs,
    ...(hasAgent && old.agentInfo ? { agent: agentOf(old.agentInfo, mesos) } : {}),
    ...(first ? { task: pod ? podTaskOf(old, first, tasks, pod) : taskOf(first) } : {}),
    ...(kept ? { reservation: kept } : {}),
  };
}

function statusOf({ status: { mesosStatus } }: OldTask): TaskStatus | undefined {
  return mesosStatus === undefined ? undefined : fromBase64(TaskStatus, mesosStatus);
}

/**
 * The conditions that Marathon 1.4 to 1.7 used for a suspended instance. Such an instance still has its volumes, but its last task
 * has terminated. The app reuses the instance when it scales up.
 */
const suspendedConditions: ReadonlySet<string> = new Set(["reserved", "reservedterminal"]);

const conditions: readonly Condition[] = [
  "Scheduled",
  "Provisioned",
  "Staging",
  "Starting",
  "Running",
  "Killing",
  "Unreachable",
  "UnreachableInactive",
  "Error",
  "Failed",
  "Finished",
  "Killed",
  "Gone",
  "Dropped",
  "Unknown",
];
const conditionsByName: ReadonlyMap<string, Condition> = new Map([
  ...conditions.map((name) => [name.toLowerCase(), name] as const),
  ["created", "Provisioned"], // Used until Marathon 1.7.
]);

function stateOf({ state, tasksMap }: OldInstance, mesos: TaskStatus | undefined): Pick<Instance, "condition" | "goal"> {
  if (suspendedConditions.has(state.condition.toLowerCase())) {
    const last = mesos && conditionOf(mesos);
    return { condition: last && isTerminal(last) ? last : "Finished", goal: state.goal ?? "Stopped" };
  }
  const isLaunched = Object.keys(tasksMap).length > 0;
  return { condition: isLaunched ? conditionOfName(state.condition, mesos) : "Scheduled", goal: state.goal ?? "Running" };
}

/** An unknown condition name must not cause a task to be killed. Reconciliation with the master later provides the real state. */
function conditionOfName(conditionName: string, mesos: TaskStatus | undefined): Condition {
  return conditionsByName.get(conditionName.toLowerCase()) ?? (mesos ? conditionOf(mesos) : "Staging");
}

/**
 * Returns the reservation of the instance's volumes. A reservation that was requested but never used is not imported. If it does
 * exist, it is discovered later and retained.
 */
function reservationOf(
  old: OldInstance,
  oldTask: OldTask | undefined,
  frameworkId: string,
  hasTask: boolean,
): Reservation | undefined {
  const kept = old.reservation ?? oldTask?.reservation;
  if (!kept || (kept.state.name === "new" && !hasTask)) return undefined;
  const volumes: ReservedVolume[] = kept.volumeIds.map(({ containerPath, uuid }) => ({ containerPath, uuid }));
  return { frameworkId, volumes, isConfirmed: true };
}

function agentOf(old: NonNullable<OldInstance["agentInfo"]>, mesos: TaskStatus | undefined): AgentInfo {
  return {
    agentId: old.agentId ?? mesos?.agent_id?.value ?? "",
    host: old.host,
    region: old.region,
    zone: old.zone,
    attributes: old.attributes.flatMap((text) => fromBase64(Attribute, text) ?? []),
  };
}

function taskOf(old: OldTask): Task {
  const mesos = statusOf(old);
  const { stagedAt, startedAt, networkInfo } = old.status;
  const unreachableMs = mesos?.unreachable_time && mesos.unreachable_time.nanoseconds / 1e6;
  const isUnreachable = mesos?.state === "TASK_UNREACHABLE" || mesos?.state === "TASK_LOST";
  const sinceMs = unreachableMs ?? (isUnreachable && mesos.timestamp !== undefined ? mesos.timestamp * 1000 : undefined);
  return {
    id: old.taskId,
    incarnation: Number(/\.(\d+)$/.exec(old.taskId)?.[1] ?? 1),
    stagedAtMs: msOfOldTime(stagedAt) ?? 0,
    startedAtMs: startedAt === undefined ? undefined : msOfOldTime(startedAt),
    hostPorts: networkInfo.hostPorts,
    ipAddresses: networkInfo.ipAddresses,
    message: mesos?.message,
    unreachableSinceMs: sinceMs === undefined ? undefined : Math.round(sinceMs),
    checkStatus: mesos?.check_status,
  };
}

/**
 * Combines the tasks of a pod's containers, in the pod's order, into one task that represents their executor. The executor ID
 * starts with the `instance-` or `marathon-` prefix.
 */
function podTaskOf({ instanceId, state }: OldInstance, first: OldTask, tasks: readonly OldTask[], pod: Pod): Task {
  const [, name = "", prefix = "", uuid = ""] = /^(.+)\.(instance-|marathon-)([^.]+)$/.exec(instanceId.idString) ?? [];
  const placeOf = (task: OldTask): number => pod.containers.findIndex((one) => one.name === containerOf(task.taskId));
  const containers = [...tasks]
    .sort((a, b) => placeOf(a) - placeOf(b))
    .map((old): ContainerRun => {
      const isChecked = pod.containers[placeOf(old)]?.healthCheck !== undefined;
      const own = { condition: conditionOfName(old.status.condition, statusOf(old)), task: taskOf(old) };
      return { name: containerOf(old.taskId) ?? old.taskId, isChecked, sinceMs: msOfOldTime(state.since) ?? 0, ...own };
    });
  const hostPorts = containers.flatMap(({ task: { hostPorts: own } }) => own);
  return { ...taskOf(first), id: `${prefix}${name}.${uuid}`, hostPorts, containers };
}

/**
 * Extracts the container name from a task ID such as "a_b.instance-<uuid>.web.2". Until Marathon 1.7, IDs had no trailing number.
 */
function containerOf(taskId: string): string | undefined {
  return /\.(?:instance-|marathon-)[^.]+\.([^.]+)(?:\.\d+)?$/.exec(taskId)?.[1];
}

/** Used for optional details, so a value that cannot be decoded is omitted. */
function fromBase64<M>(codec: MessageCodec<M>, text: string): M | undefined {
  try {
    const bytes = decodeBase64(text);
    return bytes && codec.decode(bytes);
  } catch {
    return undefined;
  }
}
