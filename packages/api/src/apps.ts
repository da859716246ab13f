/** Apps with their runtime state, and their versions. */
import { appDefinitionSchema } from "./app-definition.ts";
import { timestamp } from "./definition-parts.ts";
import { restartsSchema, rolloutSchema } from "./history.ts";
import { array, boolean, enumOf, type Infer, integer, number, object, string } from "./schema.ts";
import { readinessCheckResults, taskFailureSchema, taskSchema } from "./tasks.ts";

export const deploymentRefs = array(object({ id: string("The ID of the deployment.") }), "The deployments in progress.");

const taskCounts = object(
  {
    staged: integer("The number of tasks that have been launched but are not running yet."),
    running: integer("The number of running tasks."),
    healthy: integer("The number of tasks that pass their health checks. 0 for an app without health checks."),
    unhealthy: integer("The number of tasks that fail a health check."),
  },
  "Task counts.",
);

const taskGroupStats = object(
  {
    stats: object(
      {
        counts: taskCounts,
        lifeTime: object(
          { averageSeconds: number("The mean running time."), medianSeconds: number("The median running time.") },
          "How long the started tasks have been running.",
        ).optional(),
      },
      "The statistics.",
    ),
  },
  "Statistics for one category of an app's tasks.",
).named("TaskGroupStats");

const taskStats = object(
  {
    startedAfterLastScaling: taskGroupStats
      .describe("The tasks that were launched since the app was last changed or scaled.")
      .optional(),
    withLatestConfig: taskGroupStats.describe("Tasks with the current configuration.").optional(),
    withOutdatedConfig: taskGroupStats.describe("Tasks with an older configuration.").optional(),
    totalSummary: taskGroupStats.describe("All tasks.").optional(),
  },
  "Task statistics by version. Categories without tasks are omitted.",
).named("TaskStats");

/**
 * The fields that `?embed=` adds to a definition. Strict Marathon clients reject unknown keys. A new field therefore needs its own
 * new `embed` value, and must be returned only when the client requests that value.
 */
export const appStatusSchema = object({
  tasksStaged: taskCounts.fields.staged.optional(),
  tasksRunning: taskCounts.fields.running.optional(),
  tasksHealthy: taskCounts.fields.healthy.optional(),
  tasksUnhealthy: taskCounts.fields.unhealthy.optional(),
  tasksUnreachable: integer("The number of tasks on unreachable agents. Mesolite only.").optional(),
  tasksUnconfirmed: integer(
    "The number of tasks on missing agents. They also count in their last known state. Mesolite only.",
  ).optional(),
  restarts: restartsSchema.optional(),
  rollout: rolloutSchema.optional(),
  ended: object(
    {
      complete: integer("The number of instances that are complete."),
      failed: integer("The number of instances that have failed with no retry left."),
    },
    "The instances of an app with a `lifecycle` that are not restarted. Returned only with `embed=restarts`. Mesolite only.",
  ).optional(),
  deployments: deploymentRefs.optional(),
  readinessCheckResults: readinessCheckResults.optional(),
  lastTaskFailure: taskFailureSchema.optional(),
  tasks: array(taskSchema, "The tasks.").optional(),
  taskStats: taskStats.optional(),
  tasksStats: taskStats
    .describe("The same data as `taskStats`. Marathon has used the name `tasksStats` since version 1.9.")
    .optional(),
});

export const appSchema = appDefinitionSchema
  .extend(
    appStatusSchema.fields,
    "The definition of an app, together with its runtime state. The route and the `embed` parameter determine which state fields are included.",
  )
  .named("App");

export const appListSchema = object({ apps: array(appSchema, "The apps.") }, "A list of apps.").named("AppList");

export const appResponseSchema = object({ app: appSchema }, "One app.").named("AppResponse");

export const appWildcardSchema = object(
  { "*": array(appSchema, "The apps.") },
  "All apps in a group and its subgroups. Returned if the requested ID ends with `/*`.",
).named("AppWildcardResponse");

const principal = string("The principal that created the version. Absent if it is unknown.").optional();

const versionRecord = object(
  {
    version: timestamp("The version."),
    isCurrent: boolean("Whether this is the current version."),
    health: enumOf(["healthy", "never", "unknown"], "Whether this configuration has ever been healthy."),
    instances: integer("The number of instances. Absent if the app sets `onEveryAgent`.").optional(),
    lastConfigChangeAt: timestamp("The version that introduced this configuration."),
    principal,
  },
  "A stored version of an app or pod.",
).named("VersionRecord");

export const versionsSchema = array(string(), "The stored versions, newest first.");

export const versionListSchema = object(
  {
    versions: versionsSchema,
    history: array(versionRecord, "Details of each version. Returned only with `embed=history`. Mesolite only.").optional(),
  },
  "The stored versions of an app or pod.",
).named("VersionList");

export const groupVersionListSchema = object(
  {
    versions: versionsSchema,
    history: array(object({ version: timestamp("The version."), principal }, "A stored version."), "Details of each version."),
  },
  "The stored versions of a group. Mesolite only.",
).named("GroupVersionList");

export type TaskCounts = Infer<typeof taskCounts>;
export type TaskGroupStats = Infer<typeof taskGroupStats>;
export type TaskStats = Infer<typeof taskStats>;
export type AppStatus = Infer<typeof appStatusSchema>;
export type App = Infer<typeof appSchema>;
export type AppList = Infer<typeof appListSchema>;
export type AppResponse = Infer<typeof appResponseSchema>;
export type AppWildcardResponse = Infer<typeof appWildcardSchema>;
export type VersionRecord = Infer<typeof versionRecord>;
export type VersionList = Infer<typeof versionListSchema>;
