import { array, boolean, enumOf, type Infer, number, object, string } from "./schema.ts";
import { timestamp } from "./definition-parts.ts";

export const volumeSchema = object(
  {
    id: string("The ID of the volume."),
    kind: enumOf(
      ["hostPath", "external"],
      "Present for a place that Marathon does not manage. `containerPath` is then its path on the machine or its name.",
    ).optional(),
    isUnsaved: boolean("The volume is not part of the scheduled backups.").optional(),
    name: string("The full name of a named volume, such as `/shop/media`. A volume of one instance has none.").optional(),
    usedBy: array(string("An ID."), "The apps, pods and jobs that mount a named volume.").optional(),
    files: object(
      {
        state: enumOf(
          ["empty", "uploaded", "written"],
          "`uploaded`: a new version replaces the uploaded files that no task has changed. `written`: the volume has only data, or `isBehind`.",
        ),
        path: string("A file that a task has changed, removed or added.").optional(),
        isBehind: boolean("A conflict at `path` has left a running task with the files of an earlier version.").optional(),
      },
      "Present for a named volume that is empty or has received uploaded files.",
    ).optional(),
    usedMiB: number("The space that the data used at the last measurement.").optional(),
    isUnlimited: boolean("The volume has no size limit, and `sizeMiB` is only what it reserves.").optional(),
    isNearlyFull: boolean("The data is close to the size limit.").optional(),
    lastBackupAt: timestamp("The time of the latest backup.").optional(),
    lastVerifiedAt: timestamp("When a backup last passed a verification.").optional(),
    lacksBackup: boolean("The volume should have a recent backup, and has none.").optional(),
    isBackupUnknown: boolean("Marathon has not been able to read the backup repository yet, so backups may exist.").optional(),
    operationId: string("The operation that is working on the volume.").optional(),
    persistenceId: string("The Mesos persistence ID, which is the name of the directory on the agent."),
    appId: string(
      "The app or pod that owns the volume. If the volume no longer has an owner, the app or pod that owned it last. For a named volume, its full name.",
    ),
    instanceId: string(
      "The instance that owns the volume. If the volume no longer has an owner, the instance that owned it last. For a named volume, the ID of its reservation.",
    ),
    containerPath: string("The path in the container. For a named volume, the last segment of its name."),
    sizeMiB: number(
      "The size of the volume. For a volume that was retained by an older Mesolite release, this field is absent until the agent reports the size.",
    ).optional(),
    role: string("The role of the reservation."),
    agentId: string("The ID of the agent."),
    host: string("The host name of the agent."),
    machine: string("The name of the agent's machine, in a cluster from `mesolite init`.").optional(),
    state: enumOf(
      ["in-use", "suspended", "retained", "deleting", "missing"],
      "The state of the volume. `in-use`: its instance is running or about to start. `suspended`: its app was scaled down. `retained`: it has no owner. `deleting`: its deletion was requested, but it has not been destroyed yet. `missing`: the agent cannot find the volume.",
    ),
    retainedAt: timestamp("The time at which the volume lost its owner.").optional(),
    divergence: enumOf(
      ["unknown", "written"],
      "For a copy that was replaced while its machine was unreachable. `written`: it has changed since, so it may have data that no other copy has.",
    ).optional(),
    retainedBecause: enumOf(
      ["appRemoved", "restored", "imported", "discovered", "dropped", "moved", "replaced", "unfinished"],
      "Why the volume has no owner.",
    ).optional(),
  },
  "A persistent volume.",
).named("Volume");

export const volumeListSchema = object({ volumes: array(volumeSchema, "The volumes.") }, "A list of persistent volumes.").named(
  "VolumeList",
);

export const volumeResponseSchema = object({ volume: volumeSchema }, "One persistent volume.").named("VolumeResponse");

export type Volume = Infer<typeof volumeSchema>;
export type VolumeList = Infer<typeof volumeListSchema>;
export type VolumeResponse = Infer<typeof volumeResponseSchema>;
