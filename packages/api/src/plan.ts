/** The response of `?dryRun=true`: what a change would do. */
import { adviceSchema, causeSchema, masterProblemSchema, unmatchedAgentSchema } from "./explain.ts";
import { reasonCountSchema, textSchema as text } from "./offer-explanation.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, string, union, unknown } from "./schema.ts";
import { volumeSchema } from "./tasks.ts";

const differenceSchema = object(
  {
    path: string("The path of the field, as in validation errors: /healthChecks(0)/path."),
    before: unknown("The current value. Absent if the field is added.").optional(),
    after: unknown("The new value. Absent if the field is removed.").optional(),
  },
  "A field that changes.",
).named("Difference");
export type Difference = Infer<typeof differenceSchema>;

const planWarningSchema = union(
  [
    object(
      { code: literal("missingDependency"), dependency: string("The ID of the dependency."), text },
      "A dependency does not exist.",
    ),
    object(
      {
        code: literal("deadlineTooShort"),
        deadlineSeconds: number("The deadline."),
        minSeconds: number("How long a new instance must run before it counts."),
        text,
      },
      "No instance can meet the deadline.",
    ),
    object({ code: literal("canariesCoverAll"), text }, "The update does not pause."),
    object(
      {
        code: literal("volumeKeepsSize"),
        containerPath: string("The path of the volume."),
        sizeMiB: number("Its current size."),
        requestedMiB: number("The size in the definition."),
        text,
      },
      "A reused volume is not resized.",
    ),
  ],
  "A valid setting that probably does not have the intended effect.",
).named("PlanWarning");
export type PlanWarning = Infer<typeof planWarningSchema>;

const volumeChangeSchema = object(
  {
    ...volumeSchema.fields,
    action: enumOf(
      ["delete", "retain", "reuse", "skip"],
      "`delete`: the volume is destroyed. `retain`: it loses its owner and keeps its data. `reuse`: an instance starts on this retained volume. `skip`: this retained volume has another role or path, so the app starts without it.",
    ),
  },
  "What a change does to a persistent volume.",
);
export type VolumeChange = Infer<typeof volumeChangeSchema>;

const change = {
  id: string("The ID."),
  change: enumOf(["create", "update", "remove"], "The kind of change."),
  differences: array(differenceSchema, "The fields that an update changes."),
};

const groupPlanSchema = object(change, "A group whose settings change, or that is created or removed without any app.");
export type GroupPlan = Infer<typeof groupPlanSchema>;

const appPlanSchema = object(
  {
    ...change,
    isJob: boolean("True for a job.").optional(),
    isPod: boolean("True for a pod.").optional(),
    restarts: boolean("Whether existing instances are replaced."),
    canary: object(
      {
        instances: integer("The number of instances that are replaced before the pause."),
        pauseSeconds: number("The length of the pause. If absent, the update waits for a promotion.").optional(),
      },
      "Present if the update pauses.",
    ).optional(),
    volumes: array(volumeChangeSchema, "The affected persistent volumes.").optional(),
    warnings: array(string(), "The warnings in English.").optional(),
    warningDetails: array(planWarningSchema, "The same warnings with codes and parameters.").optional(),
    start: integer("The instances that start."),
    stop: integer("The instances that stop."),
    keep: integer("The instances that keep running."),
    placement: array(
      object(
        { agentId: string("The agent ID."), host: string("Its host name."), instances: integer("The number of instances.") },
        "An agent.",
      ),
      "Where the new instances would run now. Absent if the available capacity is unknown.",
    ).optional(),
    waiting: integer("The instances that could not be placed.").optional(),
    causes: array(causeSchema, "Why instances would wait.").optional(),
    agents: array(unmatchedAgentSchema, "The agents that come closest to matching.").optional(),
    help: array(adviceSchema, "Suggestions that would let the instances start.").optional(),
  },
  "What a change does to one app, pod or job.",
).named("AppPlan");
export type AppPlan = Infer<typeof appPlanSchema>;

const actionSchema = object(
  { action: string("The action."), app: string("The app ID.").optional(), pod: string("The pod ID.").optional() },
  "A deployment action.",
);

export const planSchema = object(
  {
    steps: array(object({ actions: array(actionSchema, "The concurrent actions.") }, "A step."), "The deployment steps."),
    deployments: array(
      object({ id: string("The deployment ID.") }, "A deployment."),
      "The deployments in progress that lock these apps. The change then requires force=true.",
    ),
    apps: array(appPlanSchema, "The affected apps, pods and jobs."),
    groups: array(groupPlanSchema, "The affected groups.").optional(),
    excluded: array(reasonCountSchema, "The agents that the master does not offer to Marathon.").optional(),
    problem: string("Why the placement is unknown or incomplete, in English.").optional(),
    problemDetail: masterProblemSchema.optional(),
  },
  "What a change would do.",
).named("Plan");
export type Plan = Infer<typeof planSchema>;
