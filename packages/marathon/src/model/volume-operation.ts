import type { Amounts, VolumeOperation, VolumeOperationRequest } from "@mesolite/api";
import type { Transfer, VolumeLocation } from "@mesolite/base";
import type { AgentInfo } from "./instance.ts";
import type { VolumeWriter } from "./replica.ts";
import type { ReservedVolume } from "./reservation.ts";

/** Volumes under one reservation. `instanceId` is the ID in the reservation's labels, also for a named volume. */
export interface VolumeCopy {
  readonly instanceId: string;
  readonly appId: string;
  readonly frameworkId: string;
  readonly role: string;
  readonly agent: AgentInfo;
  readonly volumes: readonly ReservedVolume[];
  readonly sinceMs: number;
}

/** The volumes of one instance, one named volume, or one host path. */
export interface VolumeSet {
  /** The ID of the app or pod, or the full name of the named volume. */
  readonly owner: string;
  readonly isNamed: boolean;
  /** A host path has no reservation. Its path and ID are in `parts`, and `users` are the apps that mount it or a part of it. */
  readonly hostPath?: { readonly users: readonly string[] } | undefined;
  readonly role: string;
  /** Absent if the volumes have never been created. */
  readonly current?: VolumeCopy | undefined;
  readonly parts: readonly VolumePart[];
  /** The new volumes, one for each part. Set when Marathon requests their reservation. */
  readonly next?: VolumeCopy | undefined;
}

export interface VolumePart {
  readonly containerPath: string;
  /** The ID of the current volume. */
  readonly uuid?: string | undefined;
  readonly sizeMiB?: number | undefined;
  /** Where the data of the new volume comes from. A backup and an export have no new volume. */
  readonly source?: DataSource | undefined;
  /** The replicas that wrote the data, if it comes from a backup or another volume. */
  readonly writers?: readonly VolumeWriter[] | undefined;
}

export type DataSource =
  | { readonly kind: "copy"; readonly uuid: string; readonly agentId: string; readonly from: VolumeLocation }
  | { readonly kind: "restore"; readonly snapshotId: string; readonly name: string }
  | { readonly kind: "import" };

/** One attempt at a transfer. No ID is used twice, so the result of an earlier attempt cannot complete a later one. */
export interface TransferOrder {
  readonly id: string;
  readonly agentId: string;
  readonly transfer: Transfer | { readonly kind: "outdate"; readonly persistenceIds: readonly string[] };
}

/** The per-instance volume that a release has copied into a named volume. */
export interface VolumeOrigin {
  readonly appId: string;
  readonly instanceId: string;
  readonly containerPath: string;
  /** The version of the release. */
  readonly version: string;
}

/** The stored form of an operation. */
export interface VolumeOperationRecord extends Pick<
  VolumeOperation,
  "id" | "kind" | "target" | "volumeIds" | "stops" | "from" | "step" | "message" | "backup" | "isScheduled" | "migrations"
> {
  /** Orders the operations. */
  readonly sequence: number;
  /** The `sequence` of the first operation of the same request. */
  readonly batch: number;
  readonly request: VolumeOperationRequest;
  readonly principal?: string | undefined;
  readonly sets: readonly VolumeSet[];
  /** Set for the restore of a release. Its source is still in use, so the operation stops that instance too. */
  readonly copiedFrom?: VolumeOrigin | undefined;
  /** Set for the restore with which a release fills new volumes from another project's backups. */
  readonly isFill?: true | undefined;
  /** The agent of the new volumes. Without it, Marathon chooses one. */
  readonly to?: AgentInfo | undefined;
  /** The apps that stop because they depend on `migrations`. */
  readonly dependants?: readonly string[] | undefined;
  /** For a backup, the configuration version of the migrations that wait for it. */
  readonly beforeMigration?: string | undefined;
  /** The images that the new agent has got. */
  readonly pulledImages?: readonly string[] | undefined;
  /** For a move, the apps that were healthy. If one does not start on the new agent, the volumes move back. */
  readonly wereHealthy?: readonly string[] | undefined;
  /** Set for that second move, which is not reversed. */
  readonly isReturn?: boolean | undefined;
  /** Set from the switch until the old copies are marked. A store that is restored later must not find them unmarked. */
  readonly marksOldCopies?: boolean | undefined;
  readonly waitsForCapacity?: boolean | undefined;
  /** Set when the operation waits for job runs. Further runs then wait for the operation. */
  readonly holdsRuns?: true | undefined;
  /** The ID in the labels of the resources that are held for the users of named volumes. */
  readonly holdId?: string | undefined;
  /** The resources per instance of each user when the new agent was chosen. */
  readonly checkedAmounts?: Readonly<Record<string, Amounts>> | undefined;
  readonly order?: TransferOrder | undefined;
  /** The number of transfers that the current step has completed. */
  readonly passes: number;
  /** The number of failed attempts in the current step. */
  readonly failures: number;
  readonly retryAtMs?: number | undefined;
  readonly startedAtMs: number;
  /** When the current step began. */
  readonly sinceMs: number;
  readonly finishedAtMs?: number | undefined;
}

/** Whether the operation fills new volumes and switches to them. The others only read. */
export function isReplacing({ kind }: Pick<VolumeOperation, "kind">): boolean {
  return kind === "move" || kind === "restore" || kind === "import";
}

/** Whether the operation reads only a backup, and not the volumes. */
export function readsBackup({ kind }: Pick<VolumeOperation, "kind">): boolean {
  return kind === "verify" || kind === "download";
}

/** @param kind that of an operation or a transfer */
export function usesRepository(kind: VolumeOperation["kind"] | TransferOrder["transfer"]["kind"]): boolean {
  return ["backup", "restore", "hostRestore", "verify", "download"].includes(kind);
}

/** Whether the old data may have been replaced. An agent exchanges a host path before Marathon switches. */
export function isIrreversible({ step, sets }: VolumeOperationRecord): boolean {
  return step === "starting" || (step === "finishing" && sets.some(({ hostPath }) => hostPath));
}

/** Returns the new volumes that are not in use yet, and may be incomplete. */
export function partialCopiesOf({ step, sets, finishedAtMs }: VolumeOperationRecord): readonly VolumeCopy[] {
  return step === "starting" || finishedAtMs !== undefined
    ? []
    : sets.flatMap(({ next, hostPath }) => (next && !hostPath ? next : []));
}

/** Returns the name by which users know an agent. In a cluster from `mesolite init`, its host is only an IP address. */
export function machineOf({ attributes, host }: AgentInfo): string {
  const machine = attributes.find(({ name }) => name === "machine");
  return machine?.text?.value ?? machine?.scalar?.value.toString() ?? host;
}

export function destinationOf({ sets, to }: VolumeOperationRecord): string | undefined {
  const agent = sets[0]?.next?.agent ?? to;
  return agent && machineOf(agent);
}

/** Whether the new volume has other data than the one that it replaces. */
export function getsOtherData({ source, uuid }: VolumePart): boolean {
  return source?.kind !== "copy" || source.uuid !== uuid;
}
