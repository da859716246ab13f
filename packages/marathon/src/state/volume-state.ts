import type { UploadTerms } from "@mesolite/base";
import type { AgentInfo, Instance } from "../model/instance.ts";
import { confirmedVolumes, type ReservedVolume } from "../model/reservation.ts";
import type { VolumeOrigin } from "../model/volume-operation.ts";
import { VolumeReports } from "./volume-reports.ts";

/** Persistent volumes that were created for one instance. The labels of their reservation name that instance. */
export interface InstanceVolumes {
  readonly instanceId: string;
  readonly appId: string;
  readonly frameworkId: string;
  readonly role: string;
  readonly agent: AgentInfo;
  readonly volumes: readonly ReservedVolume[];
  /** When the record was created. */
  readonly sinceMs: number;
}

/**
 * Why volumes have no owner. `appRemoved`: a group update or a rollback removed their app. `restored`: the restored backup does not
 * contain their instance. `imported`: the import could not take over their instance. `discovered`: an agent has them, and the store has
 * no record of them. `dropped`: the definition no longer has them. `moved`, `replaced`: an operation has switched to new volumes.
 * `unfinished`: they are the incomplete copy of an operation that was lost with the store.
 */
export type RetentionReason =
  | "appRemoved"
  | "restored"
  | "imported"
  | "discovered"
  | "dropped"
  | "moved"
  | "replaced"
  | "unfinished";

/** Volumes without an owner. They stay until a client deletes them, or until their app needs another instance. */
export interface RetainedVolumes extends InstanceVolumes {
  readonly reason: RetentionReason;
  /** The instance number, if the app had `instanceNumbers`. */
  readonly number?: number | undefined;
  /** The replica number, if the app was a Compose service. */
  readonly replica?: number | undefined;
  /**
   * The incarnation number to continue from. It is never lower than the number of the instance's last task, so that the next task
   * gets a new ID.
   */
  readonly incarnation: number;
  /** When the data was last in use. 0 means unknown, so that volumes with a known time are reused first. */
  readonly stoppedAtMs: number;
  /**
   * Set if a client has deleted an app that is not a Compose service. The clients of Apache Marathon do that to get away from an
   * agent, so a new app with the same ID does not wait for these volumes.
   */
  readonly isOptional?: true | undefined;
  /** The CPU, memory and ports of the instance have been unreserved. */
  readonly isTrimmed?: boolean;
  /**
   * Set for the copy of an operation that the store does not know, until it is clear whether the copy is the current one.
   * `unchecked`: it waits for its agent's report. `conflicting`: a user must choose between it and an older copy.
   */
  readonly doubt?: "unchecked" | "conflicting" | undefined;
  /** Set for an old copy whose users could not be stopped, unless its agent has reported that they have not written since. */
  readonly divergence?: "unknown" | "written" | undefined;
}

/** Whether an operation has left the volumes behind. They are never reused. */
export function isOldCopy({ reason }: RetainedVolumes): boolean {
  return reason === "moved" || reason === "replaced" || reason === "unfinished";
}

/** A client's request to destroy volumes. Marathon destroys no volume without this record. */
export interface VolumeDeletion extends InstanceVolumes {
  /** The volumes are believed to be destroyed. The record stays for a while, in case the operation did not reach the agent. */
  readonly isDone?: boolean;
  /** A named volume is offered even while it is mounted, but cannot be destroyed until these users have stopped. */
  readonly mountedBy?: readonly VolumeMounter[] | undefined;
}

/**
 * The current copy of a named volume. `appId` is the volume's full name, and `instanceId` identifies its reservation, although no
 * such instance exists. Other copies are therefore retained and deleted in the same way as the volumes of instances.
 */
export interface NamedVolumeRecord extends InstanceVolumes {
  readonly volumes: readonly [ReservedVolume];
  /** Stays through moves and restores, because rollbacks need it. */
  readonly copiedFrom?: VolumeOrigin | undefined;
  /** The configurations that were launched with the volume and may still have tasks. Their definitions may be gone. */
  readonly mountedBy?: readonly VolumeMounter[];
  /** Tasks that have no instance any more, and may still be writing. No writer is launched until the master reports their end. */
  readonly strayTaskIds?: readonly string[] | undefined;
  /** The terms of the latest change of the volume's upload. Another copy of the volume does not inherit them. */
  readonly upload?: Omit<UploadTerms, "isRequired"> & {
    readonly sha256: string;
    /** The deployment of an enforced change. */
    readonly requiredBy?: { readonly appId: string; readonly version: string } | undefined;
  };
}

export interface VolumeMounter extends Pick<Instance, "appId" | "configVersion"> {
  readonly isWritable: boolean;
}

/** Named volumes by full name, and by the apps and runs in `mountedBy`. */
export class NamedIndex extends Map<string, NamedVolumeRecord> {
  readonly #byMounter = new Map<string, Set<string>>();

  override set(name: string, record: NamedVolumeRecord): this {
    this.#forget(name);
    for (const { appId } of record.mountedBy ?? [])
      this.#byMounter.set(appId, (this.#byMounter.get(appId) ?? new Set<string>()).add(name));
    return super.set(name, record);
  }

  override delete(name: string): boolean {
    this.#forget(name);
    return super.delete(name);
  }

  mountedBy(appId: string): readonly NamedVolumeRecord[] {
    return [...(this.#byMounter.get(appId) ?? [])].flatMap((name) => this.get(name) ?? []);
  }

  #forget(name: string): void {
    for (const { appId } of this.get(name)?.mountedBy ?? []) {
      const names = this.#byMounter.get(appId);
      if (names?.delete(name) && names.size === 0) this.#byMounter.delete(appId);
    }
  }
}

/** The latest attempt to give a named volume another size. */
export interface NamedResize {
  readonly uuid: string;
  readonly sizeMiB: number;
  /** Whether the users are kept stopped. */
  readonly isHolding: boolean;
  /** How often the users have been stopped for this size. */
  readonly stops: number;
  /** When all users had stopped. */
  readonly stoppedAtMs?: number | undefined;
}

/** Retained volumes by instance id and by app. */
export class RetainedIndex extends Map<string, RetainedVolumes> {
  readonly #byApp = new Map<string, Map<string, RetainedVolumes>>();

  override set(instanceId: string, retained: RetainedVolumes): this {
    const siblings = this.#byApp.get(retained.appId) ?? new Map<string, RetainedVolumes>();
    this.#byApp.set(retained.appId, siblings.set(instanceId, retained));
    return super.set(instanceId, retained);
  }

  override delete(instanceId: string): boolean {
    const appId = this.get(instanceId)?.appId ?? "";
    const siblings = this.#byApp.get(appId);
    siblings?.delete(instanceId);
    if (siblings?.size === 0) this.#byApp.delete(appId);
    return super.delete(instanceId);
  }

  ofApp(appId: string): readonly RetainedVolumes[] {
    return [...(this.#byApp.get(appId)?.values() ?? [])];
  }
}

/** Everything about persistent volumes that is not part of an instance. Maps are keyed by instance id, unless noted. */
export interface VolumeState {
  /** Keyed by full name. */
  readonly named: NamedIndex;
  /** Keyed by full name. This map is not stored. */
  readonly resizes: Map<string, NamedResize>;
  readonly reports: VolumeReports;
  /** Whether a poll has ended, so that the named volumes that the store does not know have been found. */
  hasPolled: boolean;
  readonly retained: RetainedIndex;
  readonly deletions: Map<string, VolumeDeletion>;
  /**
   * Reservations that are waiting for an offer, so that they can be unreserved or destroyed. The entries expire, because requesting
   * offers for one role delays the launches of all other roles. This map is not stored.
   */
  readonly cleanups: Map<string, { readonly role: string; readonly agentId: string; readonly untilMs: number }>;
  /** Reservations that were released after the last poll was sent. The result of that poll may still list them. */
  readonly releasedSincePoll: Set<string>;
  /**
   * UUIDs of volumes that the master did not list although their agent was connected. Marathon reports these volumes but takes no
   * action. This set is not stored.
   */
  readonly missing: Set<string>;
  /** The start of the polling backoff. The poll interval grows with the time since then. */
  pollSinceMs: number;
  /** When the last poll was sent. */
  polledAtMs: number;
  nextPollAtMs: number;
}

export function newVolumeState(
  retained: readonly RetainedVolumes[],
  deletions: readonly VolumeDeletion[],
  named: readonly NamedVolumeRecord[] = [],
): VolumeState {
  const index = new RetainedIndex();
  for (const one of retained) index.set(one.instanceId, one);
  const byName = new NamedIndex();
  for (const record of named) byName.set(record.appId, record);
  return {
    named: byName,
    resizes: new Map(),
    reports: new VolumeReports(),
    hasPolled: false,
    retained: index,
    deletions: new Map(deletions.map((deletion) => [deletion.instanceId, deletion])),
    cleanups: new Map(),
    releasedSincePoll: new Set(),
    missing: new Set(),
    pollSinceMs: 0,
    polledAtMs: 0,
    nextPollAtMs: Number.POSITIVE_INFINITY,
  };
}

/** Returns undefined for an instance without a reservation. */
export function volumesOfInstance(instance: Instance, nowMs: number): InstanceVolumes | undefined {
  const { id: instanceId, appId, role, reservation } = instance;
  if (!reservation) return undefined;
  const agent = instance.agent ?? { agentId: "", host: "", attributes: [] };
  return { instanceId, appId, frameworkId: reservation.frameworkId, role, agent, volumes: reservation.volumes, sinceMs: nowMs };
}

/** The record that retains the volumes of an instance. Returns undefined for an instance without a reservation. */
export function retainedOf(instance: Instance, reason: RetentionReason, nowMs: number): RetainedVolumes | undefined {
  const owned = volumesOfInstance(instance, nowMs);
  if (!owned) return undefined;
  const { number, replica, task, goal, stoppedAtMs = instance.sinceMs, hasOptionalData: isOptional } = instance;
  const lastUseMs = goal === "Running" ? nowMs : stoppedAtMs;
  const incarnation = task?.incarnation ?? 0;
  const volumes = confirmedVolumes(owned.volumes);
  return { ...owned, volumes, reason, number, replica, incarnation, stoppedAtMs: lastUseMs, isOptional };
}
