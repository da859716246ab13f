/**
 * The response of the master's GET /explain, which says why a framework is not offered more resources. Each reason has a code in
 * `kind` and an English description in `text`.
 */
import { amountsSchema, frameworkFields as framework, textSchema } from "./explain-fields.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, string, union, unknown } from "./schema.ts";
import { roleSharingSchema } from "./sharing.ts";

const role = string("The role.");
const sinceMs = number("The time at which this condition began, in milliseconds since the epoch.");
const untilMs = number("The time at which this condition ends, in milliseconds since the epoch.");

const resources = array(
  object(
    {
      name: string("The resource name."),
      scalar: object({ value: number("The amount.") }, "The value of a scalar resource.").optional(),
      type: string("SCALAR, RANGES or SET.").optional(),
      ranges: unknown("The value of a range resource.").optional(),
      set: unknown("The value of a set resource.").optional(),
      reservations: unknown("The reservation stack.").optional(),
      allocation_info: unknown("The role that the resource is allocated to.").optional(),
      disk: unknown("The volume or the source of a disk resource.").optional(),
      revocable: unknown("Present if the resource is revocable.").optional(),
      shared: unknown("Present if the resource is shared.").optional(),
    },
    "A Mesos v1 Resource.",
  ),
  "The resources.",
);

const allocation = {
  holders: array(
    object(
      {
        ...framework,
        resources,
        sinceMs,
        offered: amountsSchema.describe("The part of `resources` that is currently offered to the framework."),
      },
      "A framework that holds resources.",
    ),
    "The frameworks that hold resources on the agent.",
  ),
  reservedFor: array(string(), "The other roles that have reserved the agent's free resources."),
};

const offerReasonSchema = union(
  [
    object(
      {
        kind: literal("agentInactive"),
        why: enumOf(
          ["notConnected", "shuttingDown", "deactivated", "draining", "drained", "notListed", "manyExecutors"],
          "Why the agent is not offered.",
        ),
      },
      "The agent is not offered to any framework.",
    ),
    object({ kind: literal("constraint") }, "The framework's offer constraints exclude the agent."),
    object({ kind: literal("nothingFree"), ...allocation }, "The agent has no free resources that the role can use."),
    object(
      {
        kind: literal("tooSmall"),
        free: resources,
        least: array(
          amountsSchema,
          "The minimum sizes of an offer, as a list of alternatives. An offer must satisfy at least one of them.",
        ),
        ...allocation,
      },
      "The free resources are below the minimum for an offer.",
    ),
    object({ kind: literal("gpus") }, "The agent has GPUs, and the framework lacks the GPU_RESOURCES capability."),
    object(
      {
        kind: literal("region"),
        agentRegion: string("The agent's region."),
        masterRegion: string("The master's region.").optional(),
      },
      "The agent is in a remote region, and the framework lacks the REGION_AWARE capability.",
    ),
    object({ kind: literal("incapable") }, "The free resources require a capability that the framework lacks."),
    object(
      {
        kind: literal("quotaLimit"),
        role,
        limit: amountsSchema
          .describe("The role's quota limit. Present only if the caller has the get_quotas permission.")
          .optional(),
        consumed: amountsSchema
          .describe("The resources that the role consumes. Present only if the caller has the get_quotas permission.")
          .optional(),
      },
      "The role has reached its quota limit.",
    ),
    object({ kind: literal("headroom"), required: amountsSchema }, "The free resources are set aside for quota guarantees."),
    object(
      { kind: literal("held"), ...framework, untilMs },
      "The master holds the agent's free resources for a waiting task of this framework and role.",
    ),
    object({ kind: literal("multiRole") }, "The agent does not support MULTI_ROLE frameworks."),
    object({ kind: literal("hierarchicalRole") }, "The agent does not support hierarchical roles."),
    object({ kind: literal("filtered"), sinceMs, untilMs }, "The framework declined an offer from the agent."),
    object(
      {
        kind: literal("wouldBeOffered"),
        resources,
        ahead: integer("How many other frameworks would be offered the agent's resources before this framework."),
        first: object(framework, "The first framework in the allocation order.").optional(),
        isDrawn: boolean("True if the allocation order is random, because the master uses the random sorter.").optional(),
      },
      "Nothing prevents an offer.",
    ),
  ],
  "Why an agent is not offered to a framework.",
).named("OfferReason");
export type OfferReason = Infer<typeof offerReasonSchema>;

const offerChangeSchema = union(
  [
    object({ kind: literal("activateAgent") }, "Make the agent available again."),
    object({ kind: literal("relaxOfferConstraints") }, "Relax the framework's offer constraints."),
    object({ kind: literal("free"), amounts: amountsSchema }, "Free up resources on the agent."),
    object(
      { kind: literal("enlarge"), amounts: amountsSchema, least: amountsSchema, total: amountsSchema },
      "The agent's total resources are below the framework's minimum offer size. Use a larger agent, or lower that minimum.",
    ),
    object(
      { kind: literal("frameworkCapabilities"), capabilities: array(string(), "The capabilities.") },
      "Add capabilities to the framework.",
    ),
    object({ kind: literal("agentCapability"), capability: string("The capability.") }, "Upgrade the agent."),
    object({ kind: literal("raiseLimit"), role, amounts: amountsSchema }, "Raise a quota limit."),
    object(
      { kind: literal("lowerGuarantees"), amounts: amountsSchema },
      "Lower the quota guarantees that are not yet satisfied.",
    ),
    object({ kind: literal("awaitHold") }, "Wait until the master no longer holds the agent's resources for a waiting task."),
    object({ kind: literal("wait"), untilMs }, "Wait until a decline filter expires."),
  ],
  "A change that must be made before the master can offer the agent's resources.",
).named("OfferChange");
export type OfferChange = Infer<typeof offerChangeSchema>;

export const agentOffersSchema = object(
  {
    agentId: string("The agent ID."),
    hostname: string("The agent's host name."),
    reason: offerReasonSchema,
    text: textSchema,
    lacking: amountsSchema
      .describe("What the agent lacks for one task. Present if an offer of its free resources would be too small to use.")
      .optional(),
    lost: object(
      {
        kind: enumOf(
          ["silent", "away"],
          "Why the agent is to be removed. `silent`: it did not respond to pings. `away`: it did not reregister.",
        ).optional(),
        because: textSchema,
        text: textSchema,
      },
      "Present while --agent_removal_rate_limit delays the removal of the agent.",
    ).optional(),
    changes: array(
      offerChangeSchema,
      "The changes that would let the master offer the agent's resources. All of them must be made.",
    ),
    changeTexts: array(string(), "English descriptions of the changes."),
    total: amountsSchema.describe("The agent's total resources."),
  },
  "Why the master does not offer one agent's resources to the framework.",
).named("AgentOffers");
export type AgentOffers = Infer<typeof agentOffersSchema>;

export const reasonCountSchema = object(
  {
    kind: enumOf(
      [
        "agentInactive",
        "constraint",
        "nothingFree",
        "tooSmall",
        "gpus",
        "region",
        "incapable",
        "quotaLimit",
        "headroom",
        "held",
        "multiRole",
        "hierarchicalRole",
        "filtered",
        "wouldBeOffered",
        "machineDown",
      ],
      "The reason.",
    ),
    agents: integer("The number of agents."),
    text: textSchema,
  },
  "The number of agents that are not offered for a given reason.",
).named("ReasonCount");
export type ReasonCount = Infer<typeof reasonCountSchema>;

export const roleOffersSchema = object(
  {
    role,
    reason: union(
      [
        object({ kind: literal("notSubscribed") }, "The framework is not subscribed to the role."),
        object({ kind: literal("inactive"), sinceMs }, "The framework is disconnected or inactive."),
        object({ kind: literal("suppressed"), sinceMs }, "The framework suppressed offers."),
        object({ kind: literal("recovering") }, "The master is waiting for agents to reregister after a failover."),
        object({ kind: literal("noAgents") }, "No agent is registered."),
      ],
      "Why the framework receives no offers at all in this role. If this field is present, `agents` is empty.",
    ).optional(),
    text: textSchema,
    share: number("The framework's weighted dominant share within the role."),
    roleShare: number("The role's weighted dominant share."),
    summary: array(
      reasonCountSchema,
      "The number of agents for each reason, with the most frequent reason first. The counts cover all agents, not only the sample in `agents`.",
    ),
    agents: array(agentOffersSchema, "A sample of the agents."),
  },
  "Why a framework is not offered more resources in one role.",
).named("RoleOffers");
export type RoleOffers = Infer<typeof roleOffersSchema>;

export const agentSizeSchema = object(
  { agentId: string("The agent ID."), hostname: string("The agent's host name."), total: amountsSchema },
  "The total resources of an agent.",
).named("AgentSize");
export type AgentSize = Infer<typeof agentSizeSchema>;

export const revocableCpusFields = {
  total: number("The revocable CPUs of all agents, including those in use."),
  free: number("The revocable CPUs that no task uses."),
  largest: number("The largest number of free revocable CPUs on a single agent."),
};

const clusterCapacitySchema = object(
  {
    largeEnough: integer("The number of agents whose total resources are enough for the task."),
    nearest: agentSizeSchema
      .describe("The agent that is closest to being large enough for the task. Present only if no agent is large enough.")
      .optional(),
    agents: array(agentSizeSchema, "The agents that the request asked about. Agents that are not registered are omitted."),
    revocableCpus: object(revocableCpusFields, "The cluster's revocable CPUs. Absent if no agent has any.").optional(),
    limitLeft: amountsSchema.describe("The resources that the role can still use before it reaches its quota limit.").optional(),
    headroomLeft: amountsSchema
      .describe(
        "The resources that the role can still use, excluding resources that are set aside for the quota guarantees of other roles.",
      )
      .optional(),
  },
  "Whether a task would fit on an empty agent. Present if the request specifies the resources of a task.",
);
export type ClusterCapacity = Infer<typeof clusterCapacitySchema>;

const frameworkOffersSchema = object(
  {
    frameworkId: string("The framework ID."),
    name: string("The framework name."),
    phase: string("The framework's connection state."),
    held: object(
      {
        messages: integer("The number of queued messages."),
        perSecond: number("The rate limit, in messages per second."),
        principal: string("The principal that the rate limit applies to. Absent if the default limit applies.").optional(),
        text: textSchema,
      },
      "Present while --rate_limits throttles the scheduler's messages.",
    ).optional(),
    refused: object(
      {
        count: integer("The number of refusals."),
        atMs: number("The time of the latest refusal."),
        message: string("Its reason."),
        text: textSchema,
      },
      "Present if the ACLs or the policy of its team have denied the framework a launch, an operation or an update.",
    ).optional(),
    unacknowledged: object(
      { tasks: integer("The number of tasks with unacknowledged status updates."), sinceMs, text: textSchema },
      "Present while the framework has unacknowledged status updates.",
    ).optional(),
    roles: array(roleOffersSchema, "The explanation for each role."),
  },
  "Why a framework is not offered more resources.",
);
export type FrameworkOffers = Infer<typeof frameworkOffersSchema>;

export const offerExplanationSchema = object(
  {
    atMs: number("The master's time, in milliseconds since the epoch."),
    agents: object(
      {
        registered: integer("The number of registered agents."),
        recovered: integer("The number of agents that have not reregistered since the master failover."),
        unreachable: integer("The number of unreachable agents."),
      },
      "The number of agents in each state.",
    ),
    frameworks: array(frameworkOffersSchema, "The requested frameworks."),
    sharing: array(
      roleSharingSchema,
      "The position of each role in the cluster. Absent if there is nothing to report.",
    ).optional(),
    room: clusterCapacitySchema.optional(),
    leftOut: integer("The number of (framework, role) pairs that were omitted to limit the size of the response."),
  },
  "The response of the master's GET /explain.",
);
export type OfferExplanation = Infer<typeof offerExplanationSchema>;
