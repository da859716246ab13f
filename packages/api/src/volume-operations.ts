import { array, boolean, enumOf, type Infer, number, object, string } from "./schema.ts";
import { timestamp } from "./definition-parts.ts";

const usedBackup = object(
  {
    id: string("Its ID."),
    time: timestamp("Its time."),
    release: number("The release of its project at that time.").optional(),
  },
  "The backup that was saved or is restored.",
);

export const dataPlanSchema = object(
  {
    from: string("The project that has the backups."),
    volumes: array(
      object(
        {
          name: string("The full name of a named volume. For `perInstance`, the app ID and the path, separated by a colon."),
          state: enumOf(
            ["filled", "kept", "files", "empty", "perInstance"],
            "Only `filled` gets a backup. `kept`: the volume exists. `files`: it starts with uploaded files. `empty`: the other project lacks it, or its backups are disabled. `perInstance`: it is not a named volume.",
          ),
          source: string("The volume of the other project.").optional(),
          backup: usedBackup.optional(),
        },
        "A volume.",
      ),
      "The volumes of the project.",
    ),
    secrets: array(string(), "The secrets and variables of the other project, on which the data may depend. None is copied."),
  },
  "The effect of a release's `dataFrom`.",
).named("DataPlan");
export type DataPlan = Infer<typeof dataPlanSchema>;

const kind = enumOf(
  ["move", "backup", "restore", "export", "import", "verify", "download"],
  "What the operation does. `verify` restores a backup to a scratch directory. `download` is an export of one path in a backup.",
);

export const volumeOperationRequestSchema = object(
  {
    kind,
    target: string(
      "The ID of an app, pod or job, the full name of a named volume, or the ID of a volume or its beginning. A backup, restore, import or verification of an app, pod or job covers the volumes that it writes in its own group.",
    ),
    to: string(
      "For a move, a restore, an import, a verification or a download: the machine name, host name or ID of the agent. By default, Marathon chooses one.",
    ).optional(),
    from: string(
      "For a restore: whose backup to use, in the form of `target`. The default is `target`. An unused volume that is named by its ID is copied directly.",
    ).optional(),
    at: timestamp("For a restore, a verification or a download: use the latest backup at or before this time.").optional(),
    backup: string("Instead of `at`: the ID of the backup, or its beginning.").optional(),
    path: string("For a download: a file or directory, as a path in the container or relative to the volume.").optional(),
    skipMigrations: boolean("For a restore or an import: start the services without running their migrations again.").optional(),
    machineIsOff: boolean(
      "For a restore or an import: whether the volumes' machine may be assumed to be off if it is unreachable. With `false`, the operation fails instead.",
    ).optional("`true`"),
  },
  "A request to move, back up, restore, export or import volumes.",
).named("VolumeOperationRequest");

export const volumeOperationSchema = object(
  {
    id: string("The ID of the operation."),
    kind,
    target: string("The app, pod, job or named volume."),
    volumeIds: array(string("An ID."), "The volumes that are read or replaced."),
    replaces: array(string("A name."), "The volumes that get other data, by their full names or as `APP:PATH`.").optional(),
    moves: array(string("A name."), "The volumes that are copied to the other machine with their current data.").optional(),
    stops: array(string("An ID."), "The apps, pods and jobs that stop and start again."),
    migrations: array(string("An ID."), "The migrations that run again on the new data.").optional(),
    unreachableMachine: string(
      "In a dry run: the machine whose tasks cannot be stopped, and which must therefore be off.",
    ).optional(),
    from: string("The machine that has the volumes at the start.").optional(),
    to: string("The machine that gets the new volumes.").optional(),
    step: enumOf(
      ["planned", "waiting", "reserving", "copying", "stopping", "finishing", "starting", "done", "failed", "cancelled"],
      "The progress. `planned` is the result of a dry run. An export or import accepts the request for its content from `copying` on.",
    ),
    message: string("What the operation waits for, or why it failed. For a dry run or a success, a warning.").optional(),
    doneBytes: number("The bytes that the step has processed.").optional(),
    totalBytes: number("The bytes that the step has to process.").optional(),
    backup: usedBackup.optional(),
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
