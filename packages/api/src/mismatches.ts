/** Why an app cannot use an agent, and which changes would make it fit. */
import { amountsSchema, textSchema as text } from "./explain-fields.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, record, string, union } from "./schema.ts";
import { agentId, constraint, host, role } from "./cause-fields.ts";

const missingPorts = array(integer(), "The fixed host ports that the app requires but the offer does not contain.");

const shortageReasons = [
  "InsufficientCpus",
  "InsufficientMemory",
  "InsufficientDisk",
  "InsufficientGpus",
  "InsufficientNetworkBandwidth",
] as const;

/**
 * The reasons why an app cannot use an offer, in the order in which they are checked and reported. "InsufficientNetworkBandwidth"
 * is a Mesolite extension.
 */
export const mismatchReasons = [
  "UnfulfilledRole",
  "UnfulfilledConstraint",
  "NoCorrespondingReservationFound",
  "AgentMaintenance",
  ...shortageReasons,
  "InsufficientPorts",
  "DeclinedScarceResources",
] as const;

const mismatchText = { text: text.optional() };
export const wanted = number("The amount of the resource that one task requests.");
const available = number("How much of the offered resource the app may use.");

const mismatchSchema = union(
  [
    object(
      { reason: literal("UnfulfilledRole"), wanted: role, offered: role, ...mismatchText },
      "The offer was made to a different role than the app's role.",
    ),
    object(
      {
        reason: literal("UnfulfilledRole"),
        accepted: array(string(), "The accepted resource roles."),
        held: array(string(), 'The roles for which the resources are reserved; "*" means unreserved.'),
        ...mismatchText,
      },
      "The app accepts none of the offered resources.",
    ),
    object(
      {
        reason: literal("UnfulfilledConstraint"),
        constraint,
        found: string(
          "The value of the constrained field on this agent. Absent if the agent does not have this field.",
        ).optional(),
        needsDocker: boolean(
          "True if the constraint is implicit: the app has an image, and the agent cannot run images.",
        ).optional(),
        failedPart: enumOf(
          ["gpus", "docker"],
          "Set if the constraint is implicit: the app needs a part that has failed.",
        ).optional(),
        needsNetwork: boolean("True if the constraint is implicit: the agent is not on the cluster network.").optional(),
        needsPlatform: array(string(), "Set if the constraint is implicit: the platforms of the stored image.").optional(),
        ...mismatchText,
      },
      "The agent does not satisfy a constraint.",
    ),
    object(
      {
        reason: literal("NoCorrespondingReservationFound"),
        needsUpgrade: boolean("Never set.").optional(),
        ...mismatchText,
      },
      "None of the waiting instances has its persistent volumes on this agent.",
    ),
    object(
      { reason: literal("AgentMaintenance"), startMs: number("The start of the maintenance window."), ...mismatchText },
      "The agent is scheduled for maintenance.",
    ),
    object(
      { reason: literal("AgentMaintenance"), isDiskFull: boolean("Always true."), ...mismatchText },
      "The agent accepts no tasks because its disk is full.",
    ),
    object(
      { reason: enumOf(shortageReasons, "The code that identifies the resource."), wanted, available, ...mismatchText },
      "The offer has too little of a scalar resource.",
    ),
    object(
      {
        reason: literal("InsufficientPorts"),
        wanted,
        available,
        missing: missingPorts,
        areKept: boolean("Whether the free ports are kept for teams that have fewer.").optional(),
        ...mismatchText,
      },
      "The offer does not contain the required ports.",
    ),
    object(
      { reason: literal("DeclinedScarceResources"), resource: literal("gpus"), ...mismatchText },
      "The agent has GPUs, so Marathon uses it only for apps that request GPUs.",
    ),
  ],
  "Why an offer does not match. `reason` identifies the kind of mismatch. A mismatch inside a `Cause` has no `text`, because the `text` of the cause already describes it.",
).named("Mismatch");
export type Mismatch = Infer<typeof mismatchSchema>;

export const mismatches = array(mismatchSchema, "Why the agent's last offer did not match.");

export const fitChangeSchema = union(
  [
    object({ kind: literal("role"), to: role, text }, "Change the app's role."),
    object(
      { kind: literal("acceptRoles"), add: array(string(), "The roles to add."), text },
      "Add roles to the app's acceptedResourceRoles.",
    ),
    object(
      {
        kind: literal("scalar"),
        resource: enumOf(["cpus", "mem", "disk", "gpus", "network_bandwidth"], "The code that identifies the resource."),
        by: number("The amount that is missing."),
        wanted,
        offered: available,
        total: number("The agent's total amount of the resource, if it is known.").optional(),
        text,
      },
      "Request less of a resource, or free more of it on the agent.",
    ),
    object(
      {
        kind: literal("ports"),
        missing: missingPorts,
        more: integer("How many more ports are needed, not counting those in `missing`."),
        text,
      },
      "Make ports available on the agent.",
    ),
    object(
      { kind: literal("constraint"), drop: constraint.optional(), instead: constraint.optional(), text },
      "Change the constraints: remove the one in `drop`, add the one in `instead`, or do both.",
    ),
    object(
      {
        kind: literal("maintenance"),
        startMs: number("The start of the maintenance window."),
        endMs: number("The end of the maintenance window, if it has one.").optional(),
        text,
      },
      "Cancel the maintenance, or wait until it ends.",
    ),
    object(
      {
        kind: literal("upgradeAgent"),
        needsDocker: boolean("True if the agent needs Docker instead of a newer release.").optional(),
        failedPart: enumOf(["gpus", "docker"], "The part of the agent that needs a repair instead.").optional(),
        needsNetwork: boolean("True if the agent needs the cluster network.").optional(),
        needsPlatform: string("The platform of a stored image that the agent cannot load.").optional(),
        text,
      },
      "Upgrade the agent.",
    ),
    object({ kind: literal("freeDisk"), text }, "Free disk space on the agent."),
    object(
      { kind: literal("label"), name: string("The name of the label."), value: string("The value of the label."), text },
      "Set a label on the app.",
    ),
  ],
  "A change that must be made before a task can fit in an offer.",
).named("FitChange");
export type FitChange = Infer<typeof fitChangeSchema>;

export const patchSchema = object(
  {
    instances: integer("The number of instances.").optional(),
    cpus: number("CPUs per task.").optional(),
    mem: number("Memory per task in MiB.").optional(),
    disk: number("Disk per task in MiB.").optional(),
    gpus: number("GPUs per task.").optional(),
    networkBandwidth: number("Bandwidth per task in Mbit/s.").optional(),
    constraints: array(constraint, "The placement constraints.").optional(),
    role: role.optional(),
    acceptedResourceRoles: array(string(), "The accepted resource roles.").optional(),
    labels: record(string(), "The labels.").optional(),
  },
  "A change to the app that would make its tasks fit on the agent, in the form of a PUT request body.",
);
export type Patch = Infer<typeof patchSchema>;

export const unmatchedAgentSchema = object(
  {
    agentId,
    host,
    atMs: number("The time of the offer. Absent in a dry run.").optional(),
    mismatches,
    changes: array(
      fitChangeSchema,
      "The changes that would make a task fit on this agent. All of them must be made. Empty if a task already fits.",
    ),
    patch: patchSchema.optional(),
    total: amountsSchema.describe("The agent's total resources, if the master reported them.").optional(),
  },
  "An agent whose resources do not meet the app's requirements.",
).named("UnmatchedAgent");
export type UnmatchedAgent = Infer<typeof unmatchedAgentSchema>;
