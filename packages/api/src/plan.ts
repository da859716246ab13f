/** The response of `?dryRun=true`: what a change would do. */
import { adviceSchema, masterProblemSchema } from "./explain.ts";
import { unmatchedAgentSchema } from "./mismatches.ts";
import { causeSchema } from "./causes.ts";
import { amountsSchema, frameworkFields, textSchema as text } from "./explain-fields.ts";
import { reasonCountSchema } from "./offer-explanation.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, string, union, unknown } from "./schema.ts";
import { labelIssueFields } from "./service-status.ts";
import { entitlementSchema } from "./sharing.ts";
import { dataPlanSchema } from "./volume-operations.ts";
import { volumeSchema } from "./volumes.ts";
import { objectionSchema } from "./objections.ts";

const differenceSchema = object(
  {
    path: string("The path of the field, in the same format as in validation errors, such as /healthChecks(0)/path."),
    before: unknown("The current value. Absent if the field is added.").optional(),
    after: unknown("The new value. Absent if the field is removed.").optional(),
    isMasked: boolean("True if the values are masked, because they may come from variables of a Compose project.").optional(),
    containerPath: string("For a change of uploaded files, the path at which they are mounted.").optional(),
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
        deadlineSeconds: number("The deployment deadline of the definition."),
        minSeconds: number("How long a new instance must run before the deployment counts it as successful."),
        text,
      },
      "The deployment deadline is too short for any new instance to succeed.",
    ),
    object(
      { code: literal("canariesCoverAll"), text },
      "The number of canary instances is at least the total number of instances, so the update does not pause.",
    ),
    object(
      {
        code: literal("volumeKeepsSize"),
        containerPath: string("The path of the volume."),
        sizeMiB: number("The current size of the volume."),
        requestedMiB: number("The size that the definition requests."),
        text,
      },
      "A volume keeps its size, because its data does not fit in the requested size, or its agent has no room.",
    ),
    object(
      {
        code: literal("dataLeftBehind"),
        path: string("The directory in the container."),
        command: string("The command that downloads the data."),
        text,
      },
      "The new container of a Compose service starts without the data that the old one has outside its volumes.",
    ),
    object(
      {
        code: literal("retainedDataUnused"),
        containerPath: string("The volume's path."),
        command: string("The command that copies the retained data."),
        text,
      },
      "An added volume starts empty, although an earlier instance has left a volume with that path.",
    ),
    object({ code: literal("passwordWithoutHttps"), claim: string("The route."), text }, "`basicAuth` works over plain HTTP."),
    object(
      { code: literal("portBypassesRule"), claim: string("The port."), text },
      "A published port lacks a route's access rule.",
    ),
    object({ code: literal("ignoredLabel"), ...labelIssueFields, text }, "A load balancer label has no effect."),
    object(
      {
        code: literal("setuidWithheld"),
        grant: string("How an administrator can allow it, in English. Absent if the definition has to change.").optional(),
        text,
      },
      "Setuid programs have no effect, because the container may not run as root.",
    ),
    object(
      {
        code: literal("capabilitiesWithheld"),
        capabilities: array(string(), "The names of the capabilities."),
        grant: string("How an administrator can allow the first of them, in English. Absent for a pod.").optional(),
        text,
      },
      "The policy removes some of Docker's default capabilities.",
    ),
  ],
  "A valid setting that probably does not have the intended effect.",
).named("PlanWarning");
export type PlanWarning = Infer<typeof planWarningSchema>;

export const volumeSizeSchema = object(
  {
    sizeMiB: integer("The new size limit.")
      .min(1)
      .max(2 ** 31 - 1)
      .optional("no limit"),
  },
  "A request to change the size of a volume.",
).named("VolumeSize");

const volumeChangeSchema = object(
  {
    ...volumeSchema.fields,
    action: enumOf(
      ["delete", "retain", "reuse", "skip", "resize"],
      "What happens to the volume. `delete`: the volume is destroyed. `retain`: the volume keeps its data, but no longer has an owner. `reuse`: an instance starts on this retained volume. `skip`: this retained volume has a different role or path, so the app starts without it. `resize`: the volume gets another size and keeps its data.",
    ),
    newSizeMiB: number("For `resize`, the new size. Absent if the limit is removed.").optional(),
  },
  "What a change does to a persistent volume.",
);
export type VolumeChange = Infer<typeof volumeChangeSchema>;

const plannedPreemptionSchema = object(
  {
    ...frameworkFields,
    appId: string("The ID of the app, pod or job, if the tasks belong to one that the caller may view.").optional(),
    tasks: integer("The number of tasks."),
    amounts: amountsSchema.describe("The resources of all these tasks."),
    hosts: array(string(), "The first few hosts on which the tasks run."),
    entitlement: entitlementSchema,
    text,
  },
  "Running tasks that the master would preempt.",
).named("PlannedPreemption");
export type PlannedPreemption = Infer<typeof plannedPreemptionSchema>;

const change = {
  id: string("The ID."),
  change: enumOf(["create", "update", "remove"], "The kind of change."),
  differences: array(differenceSchema, "The fields that an update changes."),
};

const groupPlanSchema = object(change, "A group whose settings change, or a group without apps that is created or removed.");
export type GroupPlan = Infer<typeof groupPlanSchema>;

const appPlanSchema = object(
  {
    ...change,
    isJob: boolean("True for a job.").optional(),
    isPod: boolean("True for a pod.").optional(),
    restarts: boolean("Whether existing instances are replaced."),
    canary: object(
      {
        instances: integer("The number of canary instances, which are replaced before the update pauses."),
        pauseSeconds: number("The length of the pause. If absent, the update pauses until it is promoted.").optional(),
        weight: number("The percentage of traffic that the canary instances receive.").optional(),
      },
      "The canary phase. Present if the update pauses after it has replaced the canary instances.",
    ).optional(),
    volumes: array(volumeChangeSchema, "The affected persistent volumes.").optional(),
    copies: array(
      object(
        {
          appId: string("The app that has the original."),
          containerPath: string("The path of the original."),
          to: string("The full name of the named volume."),
        },
        "A copy of an instance's volume.",
      ),
      "The named volumes that get existing data before the app starts. Each is listed with its first user.",
    ).optional(),
    isIsolatedLater: boolean("True if a second step restarts the app again, to isolate it.").optional(),
    addedVolumes: array(string(), "The new volumes that existing instances get.").optional(),
    warnings: array(string(), "The warnings in English.").optional(),
    warningDetails: array(planWarningSchema, "The same warnings as in `warnings`, with codes and parameters.").optional(),
    stopsFirst: boolean("True if the update stops old instances before their replacements are ready.").optional(),
    schedule: string("Present for a scheduled app: its cron expression and time zone, or `disabled`.").optional(),
    runsOnce: boolean("Present for a migration: whether the deployment runs it.").optional(),
    start: integer("The number of instances that would start."),
    stop: integer("The number of instances that would stop."),
    keep: integer("The number of instances that would keep running."),
    placement: array(
      object(
        {
          agentId: string("The agent ID."),
          host: string("The host name of the agent."),
          instances: integer("The number of instances."),
        },
        "An agent.",
      ),
      "One possible placement of the new instances. If several agents are equally suitable, the deployment may choose others. Absent if the available capacity is unknown.",
    ).optional(),
    preempts: array(
      plannedPreemptionSchema,
      "The tasks that would give way to this placement. Absent if there are none.",
    ).optional(),
    waiting: integer("The number of instances that could not be placed.").optional(),
    outage: object(
      {
        instances: integer("The number of instances."),
        secrets: array(string(), "Present if these missing secrets are the only cause.").optional(),
      },
      "Working instances that the update would stop although their replacements cannot run. Absent if there are none, or if the placement is unknown.",
    ).optional(),
    causes: array(causeSchema, "Why some instances could not be placed and would have to wait.").optional(),
    agents: array(unmatchedAgentSchema, "The agents that come closest to matching.").optional(),
    help: array(adviceSchema, "Suggestions that would let the instances start.").optional(),
  },
  "What a change does to one app, pod or job.",
).named("AppPlan");
export type AppPlan = Infer<typeof appPlanSchema>;

const secretPlanSchema = object(
  {
    name: string("The name of the secret."),
    change: enumOf(
      ["create", "update", "keep", "refresh"],
      "`keep`: the request has a value that was rotated out, or that it may not replace, so the stored value stays. `refresh`: the value stays, but some instances have an older one.",
    ),
    changedAt: string("The time at which the stored value was set.").optional(),
    changedBy: string("The principal that set the stored value.").optional(),
    earlierVersion: string("With `keep`, the version of the earlier value that the request has, for a week.").optional(),
    hasOtherSupplier: boolean(
      "With `keep`, whether one of the two values came from elsewhere. `accept=otherValues` replaces it.",
    ).optional(),
    meantFor: string("With `hasOtherSupplier`, the secret of another project that got this value from the checkout.").optional(),
    apps: array(string(), "The apps and pods that start or restart with the value."),
    otherApps: array(string(), "The apps and pods outside the request, whose instances keep the old value."),
  },
  "The effect of a release on a secret. Nothing in it is derived from the value.",
).named("SecretPlan");
export type SecretPlan = Infer<typeof secretPlanSchema>;

const actionSchema = object(
  { action: string("The action."), app: string("The app ID.").optional(), pod: string("The pod ID.").optional() },
  "A deployment action.",
);

export const planSchema = object(
  {
    steps: array(object({ actions: array(actionSchema, "The concurrent actions.") }, "A step."), "The deployment steps."),
    deployments: array(
      object({ id: string("The deployment ID.") }, "A deployment."),
      "The deployments that are already changing the affected apps. If there are any, the change requires force=true.",
    ),
    apps: array(appPlanSchema, "The affected apps, pods and jobs."),
    groups: array(groupPlanSchema, "The affected groups.").optional(),
    secrets: array(secretPlanSchema, "The affected secrets, for `POST /v2/releases`.").optional(),
    data: dataPlanSchema.optional(),
    keptVariables: array(string(), "The stored variables that a rollback does not return to their earlier values.").optional(),
    objections: array(objectionSchema, "The harms that make Marathon reject the change if the request has `enforce`.").optional(),
    orphans: array(string(), "The services from other Compose files of the project, which keep running.").optional(),
    undoneReleases: array(
      object(
        {
          id: string("The project."),
          number: integer("The release."),
          principal: string("Its author."),
          commit: string("Its commit."),
        },
        "A current release.",
      ),
      "The releases that the objections `outdatedCheckout` are about.",
    ).optional(),
    stuckServices: array(
      string(),
      "The failing services that block `deployments`. If present, the release replaces those deployments without `force`.",
    ).optional(),
    excluded: array(reasonCountSchema, "The agents that the master does not offer to Marathon.").optional(),
    problem: string("An English explanation of why the placement is unknown or incomplete.").optional(),
    problemDetail: masterProblemSchema.optional(),
  },
  "What a change would do.",
).named("Plan");
export type Plan = Infer<typeof planSchema>;
