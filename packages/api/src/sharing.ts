/** Explains a role's position in a full cluster: who has the resources, what the master does about it, and what would free them. */
import { type Amounts, amountsSchema, frameworkFields, textSchema as text } from "./explain-fields.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, string, union } from "./schema.ts";

const role = string("The role.");
const amounts = amountsSchema;
const needs = amountsSchema.describe("The resources that one task needs.");
const hosts = array(string(), "The host names of the first few agents.");
const agents = integer("The number of agents.");
const leftMs = number("The remaining time in milliseconds.");
const teams = array(string(), "The teams whose settings to change, if every role belongs to a team.").optional();
const tasks = integer("The number of tasks.");
const name = string("The name of the request, such as an app ID. Empty if it has none, or if the caller may not view it.");
const request = { ...frameworkFields, name, tasks };

export const entitlementSchema = enumOf(["guarantee", "fairShare"], "Why the waiting role may take resources from others.");

const victimsSchema = array(
  object({ ...frameworkFields, tasks }, "The victims in one framework and role."),
  "The tasks that give way.",
);

const sharingFactSchema = union(
  [
    object(
      {
        kind: literal("shortage"),
        needs: needs.describe("The scarce resources that one task needs. Absent if the task size is unknown.").optional(),
        tasks: integer("The number of tasks that must fit at the same time."),
        free: amountsSchema.describe("The free amounts of the scarce resources, on the agents that the tasks can use."),
        largest: amountsSchema.describe("The largest free amounts on a single agent."),
        text,
      },
      "The free resources are not enough.",
    ),
    object(
      {
        kind: literal("tooLarge"),
        needs,
        tasks,
        largest: amountsSchema
          .describe("For each resource that every usable agent lacks, the largest total of one agent.")
          .optional(),
        fitting: integer("The number of tasks that the usable agents could run if they were empty.").optional(),
        maxPerAgent: integer("The limit on the tasks per agent, if there is one.").optional(),
        excluded: integer("The number of agents that are large enough, but that the tasks cannot use.").optional(),
        text,
      },
      "The tasks would not fit even if the agents were empty.",
    ),
    object(
      {
        kind: literal("holder"),
        ...frameworkFields,
        amounts,
        offered: amountsSchema.describe("The part of `amounts` that is in offers to which the framework has not responded."),
        isPreemptible: boolean("Whether --preemptible_roles includes the role."),
        isGuaranteed: boolean("Whether the role is within its quota guarantee."),
        text,
      },
      "One of the frameworks that hold the most of the scarce resources.",
    ),
    object(
      { kind: literal("otherHolders"), frameworks: integer("The number of frameworks."), amounts, text },
      "The remaining frameworks that hold scarce resources.",
    ),
    object(
      {
        kind: literal("largestApps"),
        apps: array(object({ id: string("The ID of the app, pod or job."), amounts }, "An app."), "The apps, largest first."),
        text,
      },
      "Marathon's apps, pods and jobs that use the most of the scarce resources. Only Marathon reports this fact.",
    ),
    object({ kind: literal("reserved"), role, amounts, text }, "Unused resources are reserved for another role."),
    object(
      { kind: literal("quota"), role, guarantees: amounts, limits: amounts, consumed: amounts, missing: amounts, text },
      "The quota of the role that is explained. `missing` is the unmet part of its guarantee.",
    ),
    object(
      {
        kind: literal("idleGuarantee"),
        role,
        amounts,
        isLent: boolean("Whether preemptible roles may borrow the resources."),
        text,
      },
      "The master keeps resources free for a guarantee that its role does not use.",
    ),
    object({ kind: literal("noFramework"), role, text }, "No framework is subscribed to the role."),
    object(
      { kind: literal("noRequest"), ...frameworkFields, text },
      "The framework has not reported waiting tasks with REQUEST, so the master does not save up for it.",
    ),
    object(
      { kind: literal("savingUp"), ...request, agents, hosts, collected: amounts, amounts, leftMs, text },
      "The master holds freed resources for the request until it has collected `amounts`, for at most `leftMs`.",
    ),
    object(
      { kind: literal("preempting"), ...request, agents, hosts, victims: victimsSchema, entitlement: entitlementSchema, text },
      "The master is killing tasks for the request.",
    ),
    object(
      { kind: literal("preemptionDue"), ...request, victims: victimsSchema, entitlement: entitlementSchema, leftMs, text },
      "The master will preempt tasks for the request after `leftMs`, unless resources become free first.",
    ),
    object({ kind: literal("heldOffered"), ...request, text }, "The master has offered the held resources to the framework."),
    object(
      {
        kind: literal("notHeld"),
        ...request,
        obstacle: enumOf(
          [
            "quotaLimit",
            "headroom",
            "notItsTurn",
            "tooManyHolds",
            "rateLimit",
            "nothingToFree",
            "backoff",
            "savingDisabled",
            "nextFreed",
          ],
          "Why the master neither saves up nor preempts for the request.",
        ),
        canPreempt: boolean("Whether --preemptible_roles is set."),
        leftMs: number("The time until the backoff ends.").optional(),
        text,
      },
      "The master holds no resources for the request.",
    ),
    object(
      { kind: literal("heldForOther"), ...request, agents, collected: amounts, text },
      "The master holds free resources for another request.",
    ),
    object(
      {
        kind: literal("preempted"),
        taskId: string("The task ID."),
        host: string("The host name of the agent, or its ID if the agent has been removed."),
        agoMs: number("How long ago the master killed the task, in milliseconds."),
        beneficiary: object({ ...frameworkFields, name }, "The request for which the task gave way."),
        entitlement: entitlementSchema,
        text,
      },
      "A task was preempted.",
    ),
  ],
  "A fact about how the cluster is shared.",
).named("SharingFact");
export type SharingFact = Infer<typeof sharingFactSchema>;

const sharingRemedySchema = union(
  [
    object({ kind: literal("awaitHold"), text }, "Wait: the master is already making room."),
    object(
      { kind: literal("enablePreemption"), roles: array(string(), "The roles to add."), teams, text },
      "Add roles to --preemptible_roles, so that their tasks give way.",
    ),
    object(
      { kind: literal("enableLending"), role, teams, text },
      "Add the waiting role to --preemptible_roles, so that it may borrow idle guarantees.",
    ),
    object(
      { kind: literal("raiseGuarantee"), role, amounts, teams, text },
      "Raise the role's guarantee, so that it may preempt.",
    ),
    object({ kind: literal("lowerGuarantees"), role, amounts, teams, text }, "Lower the guarantee of this role."),
    object({ kind: literal("raiseLimit"), role, amounts, teams, text }, "Raise the role's quota limit."),
    object({ kind: literal("offerTimeout"), ...frameworkFields, text }, "Set --offer_timeout, so that unused offers return."),
    object({ kind: literal("stopTasks"), ...frameworkFields, amounts, text }, "Scale down the largest other holder."),
    object(
      {
        kind: literal("addAgent"),
        amounts,
        tasks: integer("How many tasks of a gang lack room. Each needs `amounts`. Absent if one is enough.").optional(),
        text,
      },
      "Add an agent, or several agents for a gang.",
    ),
  ],
  "An action that would give the role more resources.",
).named("SharingRemedy");
export type SharingRemedy = Infer<typeof sharingRemedySchema>;

export const roleSharingSchema = object(
  { role, facts: array(sharingFactSchema, "The facts."), remedies: array(sharingRemedySchema, "Alternative actions.") },
  "A role's position in the cluster: who has the resources that it lacks, and what would free them.",
).named("RoleSharing");
export type RoleSharing = Infer<typeof roleSharingSchema>;

/** The body of the master's POST /prospects, which predicts whom the master would preempt for some tasks. */
export interface PreemptionQuery {
  readonly requests: readonly {
    readonly role: string;
    /** The scalars of one task. */
    readonly amounts: Amounts;
    readonly count: number;
    readonly maxPerAgent?: number | undefined;
    readonly agentIds: readonly string[];
  }[];
  /** The amounts that the change allocates without preemption, by agent ID and by role. Negative amounts are freed. */
  readonly usedByAgent?: Readonly<Record<string, Amounts>> | undefined;
  readonly usedByRole?: Readonly<Record<string, Amounts>> | undefined;
  /** The framework's tasks that the change stops. They cannot also be preempted. */
  readonly stoppedTaskIds?: readonly string[] | undefined;
}

export interface PreemptionPrediction {
  /** For each request, one entry for each task that would get room, in order. */
  readonly requests: readonly (readonly PredictedLaunch[])[];
  /** False if the master reached its search limit. */
  readonly isComplete: boolean;
}

export interface PredictedLaunch {
  readonly agentId: string;
  readonly entitlement: Infer<typeof entitlementSchema>;
  /** Empty if the task fits in what earlier victims leave, or in resources that are about to return. */
  readonly victims: readonly {
    readonly frameworkId: string;
    readonly frameworkName: string;
    readonly role: string;
    /** Empty if the caller may not view the task. */
    readonly taskId: string;
    readonly amounts: Amounts;
  }[];
}
