import type { Labels, Resource } from "@mesolite/wire";
import { underscoredId } from "../runspec/path-id.ts";
import { instanceIdOfTask } from "./task-id.ts";

/** The resources and persistent volumes that an agent holds for an instance, starting with the instance's first launch. */
export interface Reservation {
  /** The framework that made the reservation, as recorded in its labels. */
  readonly frameworkId: string;
  readonly volumes: readonly ReservedVolume[];
  /** Whether the agent has reported a task that uses the reservation. Until then, the ACCEPT that creates it may have failed. */
  readonly isConfirmed: boolean;
}

export interface ReservedVolume {
  readonly containerPath: string;
  readonly uuid: string;
  /** The full name of a named volume. Mesos has it as a shared volume, and `containerPath` is `sandboxPathOf(name)`. */
  readonly name?: string | undefined;
  /** The UUID of the first volume, if this one has replaced it in a move or a restore. */
  readonly originId?: string | undefined;
  /** When an operation created the volume. It is always later than that of the volume that it replaces. */
  readonly copiedAtMs?: number | undefined;
  /** Absent if it is unknown, as in the records of Apache Marathon. */
  readonly sizeMiB?: number | undefined;
  /**
   * Set while it is unknown whether the volume was really created. This applies to a volume that was added to an already
   * confirmed reservation, until the agent reports a task that uses the volume.
   */
  readonly isPending?: true | undefined;
}

export function confirmedVolumes(volumes: readonly ReservedVolume[]): readonly ReservedVolume[] {
  return volumes.filter(({ isPending }) => !isPending);
}

/** Returns 0 if no operation has created any of the volumes. */
export function copyTimeOf(volumes: readonly ReservedVolume[] = []): number {
  return Math.max(0, ...volumes.map(({ copiedAtMs = 0 }) => copiedAtMs));
}

export function hasVolume(volumes: readonly ReservedVolume[], volume: ReservedVolume | undefined): boolean {
  return volumes.some(({ uuid }) => uuid === volume?.uuid);
}

export function volumesExcept(
  volumes: readonly ReservedVolume[],
  excluded: readonly ReservedVolume[] = [],
): readonly ReservedVolume[] {
  return volumes.filter((volume) => !hasVolume(excluded, volume));
}

/** The inverse of {@link persistenceIdOf}. Returns undefined for a resource that is not a volume of Marathon. */
export function volumeOf({ disk, scalar, shared, reservations }: Resource): ReservedVolume | undefined {
  const [, containerPath, uuid] = /^[^#]+#(.+)#([^#]+)$/s.exec(disk?.persistence?.id ?? "") ?? [];
  if (containerPath === undefined || uuid === undefined) return undefined;
  const [originId, time] =
    reservations
      ?.at(-1)
      ?.labels?.labels?.find(({ key }) => key === copyLabel)
      ?.value?.split("@") ?? [];
  const lineage = Number(time) > 0 ? { originId, copiedAtMs: Number(time) } : undefined;
  return { containerPath, uuid, sizeMiB: scalar?.value, ...lineage, ...(shared && { name: containerPath.replaceAll("@", "/") }) };
}

/** Returns the name of the volume's directory on the agent: "/db/pg", "data" -> "db_pg#data#<uuid>". */
export function persistenceIdOf(appId: string, { containerPath, uuid }: ReservedVolume): string {
  return `${underscoredId(appId)}#${containerPath}#${uuid}`;
}

/**
 * The keys of the reservation labels, which are the same as in Apache Marathon. Despite its name, `marathon_task_id` holds the
 * instance ID. Until Marathon 1.7, it held the ID of the instance's first task.
 */
const frameworkLabel = "marathon_framework_id";
const instanceLabel = "marathon_task_id";

/**
 * The label that records the instance number, so that a volume keeps its number even if its instance is no longer in the store.
 */
const numberLabel = "mesolite_instance_number";

/** `ORIGIN@TIME` on the disk of a volume that an operation has created. It orders the copies of a volume if the store is lost. */
const copyLabel = "mesolite_copy_of";

export function reservationLabels({ frameworkId, instanceId, number }: Holder, volume?: ReservedVolume): Labels {
  return {
    labels: [
      { key: frameworkLabel, value: frameworkId },
      { key: instanceLabel, value: instanceId },
      ...(number === undefined ? [] : [{ key: numberLabel, value: String(number) }]),
      ...(volume?.copiedAtMs ? [{ key: copyLabel, value: `${volume.originId ?? volume.uuid}@${volume.copiedAtMs}` }] : []),
    ],
  };
}

/** The framework and the instance that a resource is reserved for. */
export interface Holder {
  readonly frameworkId: string;
  readonly instanceId: string;
  readonly number?: number | undefined;
}

export function holderOf({ reservations }: Resource): Holder | undefined {
  const labels = reservations?.at(-1)?.labels?.labels;
  const value = (key: string): string | undefined => labels?.find((label) => label.key === key)?.value;
  const [frameworkId, id] = [value(frameworkLabel), value(instanceLabel)];
  if (frameworkId === undefined || id === undefined) return undefined;
  const number = value(numberLabel) ?? "";
  return { frameworkId, instanceId: instanceIdOfTask(id) ?? id, number: /^\d{1,9}$/.test(number) ? Number(number) : undefined };
}
