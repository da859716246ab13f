import { array, boolean, enumOf, type Infer, number, object, string } from "./schema.ts";
import { timestamp } from "./definition-parts.ts";

const kind = enumOf(["move", "backup", "restore", "export", "import"], "What the operation does.");

export const volumeOperationRequestSchema = object(
  {
    kind,
    target: string("The ID of an app, pod or job, the full name of a named volume, or the ID of a volume or its beginning."),
    to: string(
      "For a move, a restore or an import: the machine name, host name or ID of the agent. By default, Marathon chooses one.",
    ).optional(),
    from: string(
      "For a restore: whose backup to use, in the form of `target`. The default is `target`. An unused volume that is named by its ID is copied directly.",
    ).optional(),
    at: timestamp("For a restore: use the latest backup at or before this time.").optional(),
    backup: string("For a restore: the ID of the backup, or its beginning.").optional(),
  },
  "A request to move, back up, restore, export or import volumes.",
).named("VolumeOperationRequest");

export const volumeOperationSchema = object(
  {
    id: string("The ID of the operation."),
    kind,
    target: string("The app, pod, job or named volume."),
    volumeIds: array(string("An ID."), "The volumes that are read or replaced."),
    stops: array(string("An ID."), "The apps, pods and jobs that stop and start again."),
    from: string("The machine that has the volumes at the start.").optional(),
    to: string("The machine that gets the new volumes.").optional(),
    step: enumOf(
      ["planned", "waiting", "reserving", "copying", "stopping", "finishing", "starting", "done", "failed", "cancelled"],
      "The progress. `planned` is the result of a dry run. An export or import accepts the request for its content from `copying` on.",
    ),
    message: string("What the operation waits for, or why it failed.").optional(),
    doneBytes: number("The bytes that the step has processed.").optional(),
    totalBytes: number("The bytes that the step has to process.").optional(),
    backup: object(
      { id: string("Its ID."), time: timestamp("Its time.") },
      "The backup that was saved or is restored.",
    ).optional(),
    isScheduled: boolean("The backup schedule started the operation.").optional(),
    startedAt: timestamp("The time of the request."),
    finishedAt: timestamp("The time at which the operation ended.").optional(),
  },
  "Work on the volumes that must stay together on one agent.",
).named("VolumeOperation");

export const volumeOperationListSchema = object(
  { operations: array(volumeOperationSchema, "The operations, newest first.") },
  "A list of volume operations.",
).named("VolumeOperationList");

export type VolumeOperationRequest = Infer<typeof volumeOperationRequestSchema>;
export type VolumeOperation = Infer<typeof volumeOperationSchema>;
