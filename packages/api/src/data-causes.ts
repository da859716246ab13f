/** The causes that concern volumes and other data. */
import { textSchema as text } from "./explain-fields.ts";
import { boolean, enumOf, literal, number, object, string } from "./schema.ts";
import { volumeOperationSchema } from "./volume-operations.ts";
import { agentId, agentStatusSchema, host, hostData, instances } from "./cause-fields.ts";
import { mismatches } from "./mismatches.ts";

const volumeTarget = string("What identifies the volume in a `mesolite volumes` command.");
const volumeFields = {
  volumeId: string("The ID of the volume."),
  volume: string("The container path, or the full name of a named volume."),
  target: volumeTarget,
  host,
  sizeMiB: number("The size limit. Absent if there is none.").optional(),
  text,
};

export const dataCauses = [
  object(
    {
      kind: literal("namedVolume"),
      name: string("The full name of the volume."),
      why: enumOf(
        ["new", "pinned", "lost", "copies", "role", "split", "resizing", "previousWriter"],
        "`new` and `pinned` restrict the choice of agents. The other values prevent the launch.",
      ),
      host: host.optional(),
      other: string("For `role`, the role of the volume. For `split`, the volume that is on another agent.").optional(),
      text,
    },
    "A named volume decides where or when the waiting instances can start.",
  ),
  object(
    {
      kind: literal("waitsForData"),
      instances,
      agentId,
      host,
      taskId: string(
        "The ID of the most recent task of one of the waiting instances. To discard that instance's data, kill this task with wipe=true.",
      ),
      volume: string("The full name of the volume, if it is a named volume. `taskId` is then empty.").optional(),
      target: volumeTarget.optional(),
      volumeId: string("The lost volume whose deletion lets the instance start without it.").optional(),
      isAgentGone: boolean("For `missing`: the agent is no longer part of the cluster.").optional(),
      diskProblem: string("For `missing`: why the agent cannot use the disk, which may still have the data.").optional(),
      why: enumOf(["unreachable", "notOffered", "doesNotFit", "missing"], "Why the volume cannot be used."),
      leftMs: number(
        "The time until a replacement instance starts without the data. Absent if the instance is never replaced.",
      ).optional(),
      mismatches: mismatches.optional(),
      agentStatus: agentStatusSchema.optional(),
      text,
    },
    "Instances are waiting for the agent that has their persistent volumes.",
  ),
  object(
    {
      kind: literal("volumeNearlyFull"),
      ...volumeFields,
      usedMiB: number("The size of the data."),
      suggestedMiB: number("A larger size for which the agent and the team have room, if there is one.").optional(),
      isAtTeamLimit: boolean("Whether the team's disk limit prevents a larger size.").optional(),
      isCompose: boolean("Whether the definition comes from a Compose file."),
    },
    "The data of a volume is close to its size limit, or exceeds it.",
  ),
  object(
    {
      kind: literal("volumeKeepsSize"),
      ...volumeFields,
      requestedMiB: number("The size in the definition, if any.").optional(),
    },
    "A volume could not get the size in its definition when its task started.",
  ),
  object(
    {
      kind: literal("waitsForHostData"),
      ...hostData,
      why: enumOf(["drained", "notOffered", "doesNotFit", "missing"], "Why the machine cannot run the instance."),
      volumeId: string("For `missing`, the ID of the first path that a new machine lacks.").optional(),
      text,
    },
    "Instances are waiting for the machine that has the data of their writable host paths.",
  ),
  object(
    {
      kind: literal("waitsForVolumeOperation"),
      copiesApp: string("Present if a release copies the data of this app into the target.").optional(),
      operationId: string("The ID of the operation."),
      operation: volumeOperationSchema.fields.kind,
      target: volumeOperationSchema.fields.target,
      message: volumeOperationSchema.fields.message,
      text,
    },
    "Instances start when a move, a restore or an import of their volumes has finished.",
  ),
  object(
    {
      kind: literal("volumeOperationDelayed"),
      operationId: string("The ID of the operation."),
      operation: volumeOperationSchema.fields.kind,
      target: volumeOperationSchema.fields.target,
      message: string("What the operation waits for, or why it is retried."),
      text,
    },
    "An operation on the volumes is waiting or being retried. It does not keep instances from running.",
  ),
  object(
    {
      kind: literal("newerVolumeCopy"),
      host,
      volumeId: string("The ID of the newer copy."),
      target: string("The app or volume to restore from the newer copy."),
      needsChoice: boolean("Whether a user must choose the copy. Otherwise Marathon is still checking it."),
      text,
    },
    "Marathon's state was restored from before a move, a restore or an import. No task starts on the older copy.",
  ),
  object(
    { kind: literal("oldVolumeCopy"), host, volumeId: string("The ID of the old copy."), text },
    "Marathon's restored state has an old copy of a volume, and the agent with the newer copy is absent.",
  ),
  object(
    { kind: literal("divergedCopy"), host, volumeId: string("The ID of the old copy."), text },
    "An old copy of a volume was written after its replacement.",
  ),
  object(
    {
      kind: literal("waitsForMigration"),
      migration: string("The ID of the migration."),
      hasFailed: boolean("Whether it has failed."),
      text,
    },
    "Instances start when a migration has run on restored or imported data.",
  ),
] as const;
