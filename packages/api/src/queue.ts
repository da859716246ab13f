/** The launch queue. */
import { appDefinitionSchema } from "./app-definition.ts";
import { timestamp } from "./definition-parts.ts";
import { podDefinitionSchema } from "./pod-definition.ts";
import { array, boolean, type Infer, integer, number, object, string } from "./schema.ts";

const value = object({
  scalar: number("The value, if it is a number.").optional(),
  ranges: array(
    object({ begin: number("The first value of the range."), end: number("The last value of the range, inclusive.") }),
    "The value, if it is a list of ranges.",
  ).optional(),
  set: array(string(), "The value, if it is a set.").optional(),
});

export const agentAttribute = object(
  { name: string("The name of the attribute."), text: string("The value, if it is text.").optional(), ...value.fields },
  "An attribute of an agent.",
).named("AgentAttribute");

const offer = object(
  {
    id: string("The offer ID."),
    hostname: string("The host name of the agent."),
    agentId: string("The ID of the agent."),
    resources: array(
      object({
        name: string("The name of the resource."),
        role: string("The role that the resource is reserved for, or `*` if it is unreserved."),
        ...value.fields,
      }),
      "The offered resources.",
    ),
    attributes: array(agentAttribute, "The attributes of the agent."),
  },
  "A resource offer.",
).named("Offer");

const unusedOffer = object(
  {
    offer,
    reason: array(string(), "Why the offer did not match, such as `InsufficientCpus` or `UnfulfilledConstraint`."),
    timestamp: timestamp("The time of the offer."),
  },
  "An offer that did not match.",
).named("UnusedOffer");

const declinedStep = object(
  {
    reason: string("The reason, such as `InsufficientCpus`."),
    declined: integer("The number of offers that were declined for this reason."),
    processed: integer("The number of offers that passed all previous steps."),
  },
  "One step of offer matching.",
).named("DeclinedOfferStep");

export const offersSummary = object(
  {
    processedOffersCount: integer("The number of offers that were considered."),
    unusedOffersCount: integer("The number of offers that did not match."),
    lastUnusedOfferAt: timestamp("The time of the last offer that did not match.").optional(),
    lastUsedOfferAt: timestamp("The time of the last offer that matched.").optional(),
    rejectSummaryLastOffers: array(declinedStep, "Why the last offer of each agent was declined."),
    rejectSummaryLaunchAttempt: array(declinedStep, "Why offers were declined since the instances were queued."),
  },
  "The results of offer matching.",
).named("OffersSummary");

const queueItem = object(
  {
    count: integer("The number of instances that are waiting to be launched."),
    role: string("The Mesos role for which the instances need offers."),
    delay: object(
      { timeLeftSeconds: integer("The remaining delay."), overdue: boolean("Whether the delay has elapsed.") },
      "The launch delay after task failures.",
    ),
    since: timestamp("The time at which the instances were queued."),
    processedOffersSummary: offersSummary,
    lastUnusedOffers: array(
      unusedOffer,
      "The last unused offer from each agent. Returned only with `embed=lastUnusedOffers`.",
    ).optional(),
    app: appDefinitionSchema.describe("The app. Absent for a pod.").optional(),
    pod: podDefinitionSchema.describe("The pod. Absent for an app.").optional(),
  },
  "An app or pod whose instances are waiting to be launched.",
).named("QueueItem");

export const queueSchema = object({ queue: array(queueItem, "The waiting apps and pods.") }, "The launch queue.").named("Queue");

export type OfferedValue = Infer<typeof value>;
export type AgentAttribute = Infer<typeof agentAttribute>;
export type Offer = Infer<typeof offer>;
export type UnusedOffer = Infer<typeof unusedOffer>;
export type DeclinedOfferStep = Infer<typeof declinedStep>;
export type OffersSummary = Infer<typeof offersSummary>;
export type QueueItem = Infer<typeof queueItem>;
export type Queue = Infer<typeof queueSchema>;
