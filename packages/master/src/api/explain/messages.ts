/** The English texts that explain why the master makes no offers. A text about an agent is shown after the agent's name. */
import type { Amounts, OfferChange, OfferReason, ReasonCount, RoleOffers } from "@mesolite/api";
import { endlessMs, spanText, unreachable } from "@mesolite/base";
import { formatResources, type Resources, unallocate } from "@mesolite/resources";
import type { OfferBan } from "../../accounting/offer-ban.ts";
import type { Throttle } from "../../state/peers.ts";
import { hiddenRole } from "./visible-names.ts";

type ReasonOf<K extends OfferReason["kind"]> = Extract<OfferReason, { kind: K }>;
export type Holder = ReasonOf<"nothingFree">["holders"][number];

/** Why an agent is not offered to any framework, and how to change that. */
const bans: Readonly<Record<OfferBan, { readonly reason: string; readonly change: string }>> = {
  notConnected: { reason: "the agent is not connected to the master", change: "connect the agent" },
  shuttingDown: { reason: "the machine is shutting down", change: "wait until the machine has started again" },
  deactivated: { reason: "an operator deactivated the agent", change: "activate the agent: mesolite undrain HOST" },
  draining: {
    reason: "the agent is draining: its tasks are being stopped, and it accepts no new ones",
    change: "wait until the agent is drained, and then activate it: mesolite undrain HOST",
  },
  drained: {
    reason: "the agent is drained and accepts no tasks until it is reactivated",
    change: "activate the agent: mesolite undrain HOST",
  },
  notListed: { reason: "the host is not listed in the --whitelist file", change: "add the host to the --whitelist file" },
  manyExecutors: {
    reason: "the agent has reached --max_executors_per_agent",
    change: "wait until an executor exits, or raise --max_executors_per_agent",
  },
};

export function unbanText(ban: OfferBan): string {
  return bans[ban].change;
}

export function lostText(because: string, delayingFlag: string, isRestarting = false): string {
  if (isRestarting) return `${because}, but it is being restarted (--restarting_agents). Its tasks still count as running`;
  return `${because}, but ${delayingFlag} delays its removal. Its tasks still count as running`;
}

export function throttledText(messages: number, { perSecond, principal }: Throttle["limit"]): string {
  const client = principal === undefined ? "frameworks without their own limit" : `principal ${principal}`;
  return `${messages === 1 ? "1 message is" : `${messages} messages are`} throttled: --rate_limits allows ${perSecond} per second for ${client}`;
}

export function unacknowledgedText(tasks: number, waitedMs: number): string {
  return `${tasks === 1 ? "1 task has" : `${tasks} tasks have`} a status update that the framework has not acknowledged (longest wait: ${spanText(waitedMs)}). Later updates of a task are not sent until the pending update is acknowledged`;
}

export function reasonText(reason: OfferReason, nowMs: number): string {
  switch (reason.kind) {
    case "agentInactive":
      return bans[reason.why].reason;
    case "constraint":
      return "the framework's offer constraints exclude the agent";
    case "nothingFree": {
      const parts = allocations(reason, nowMs);
      return parts.length === 0 ? "the agent has no resources to offer" : `nothing is free for this role: ${parts.join("; ")}`;
    }
    case "tooSmall":
      return [tooSmall(reason), ...allocations(reason, nowMs)].join("; ");
    case "gpus":
      return "the agent has GPUs, and the framework lacks the GPU_RESOURCES capability";
    case "region":
      return `the agent is in region ${reason.agentRegion}, the master is in ${reason.masterRegion ?? "no region"}, and the framework lacks the REGION_AWARE capability`;
    case "incapable":
      return "the free resources need a capability that the framework lacks (for shared resources, revocable resources or reservation refinement)";
    case "quotaLimit":
      return quotaText(reason);
    case "headroom":
      return `the free resources are held for the quota guarantees of other roles (those roles still need ${amounts(reason.required)})`;
    case "held":
      return `the master is saving up the free resources for a waiting task of ${frameworkText(reason)}`;
    case "multiRole":
      return "the framework is MULTI_ROLE, and the agent is too old to support that";
    case "hierarchicalRole":
      return "the role is hierarchical, and the agent is too old to support that";
    case "filtered":
      return `the framework declined an offer ${spanText(nowMs - reason.sinceMs)} ago`;
    case "wouldBeOffered":
      return `nothing prevents an offer${turnText(reason)}`;
    default:
      return unreachable(reason);
  }
}

export function lackingText(lacking: Amounts): string {
  return `the agent lacks ${amounts(lacking)} for a task`;
}

function quotaText({ role, limit, consumed }: ReasonOf<"quotaLimit">): string {
  if (!limit || !consumed)
    return `the quota limit of role ${role} leaves too few resources for an offer. You need the get_quotas permission to view the amounts`;
  return `the quota limit of role ${role} (${amounts(limit)}) leaves too few resources for an offer: the role consumes ${amounts(consumed)}`;
}

function tooSmall({ free, least }: ReasonOf<"tooSmall">): string {
  const available = free.length === 0 ? "nothing" : `only ${resourcesText(free)}`;
  return `${available} is free, and an offer needs at least ${least.map(amounts).join(" or ")}`;
}

/** Describes the frameworks that hold the agent's other resources, and the roles for which they are reserved. */
function allocations({ kind, holders, reservedFor }: ReasonOf<"nothingFree" | "tooSmall">, nowMs: number): string[] {
  const held = holders.map((holder) => heldText(holder, nowMs));
  if (reservedFor.length === 0) return held;
  const roles = reservedFor.map((role) => (role === hiddenRole ? "a hidden role" : role));
  return [...held, `the ${kind === "tooSmall" ? "other " : ""}free resources are reserved for ${roles.join(", ")}`];
}

function turnText({ isDrawn, first, ahead }: ReasonOf<"wouldBeOffered">): string {
  if (isDrawn) return ": the random sorter picks a framework in each allocation round";
  if (first === undefined) return ": the agent is offered in the next allocation round";
  const others = ahead === 1 ? " comes" : ` and ${ahead - 1} other ${ahead === 2 ? "framework" : "frameworks"} come`;
  return `, but ${frameworkText(first)}${others} first, because of a lower share or a quota guarantee`;
}

function heldText(holder: Holder, nowMs: number): string {
  const offered = Object.keys(holder.offered).length === 0 ? "" : `, including ${amounts(holder.offered)} in outstanding offers`;
  return `${frameworkText(holder)} has held ${resourcesText(holder.resources)} for ${spanText(nowMs - holder.sinceMs)}${offered}`;
}

export function frameworkText({ frameworkName, role }: Pick<Holder, "frameworkName" | "role">): string {
  return `${frameworkName} (${role === hiddenRole ? "hidden role" : `role ${role}`})`;
}

/**
 * The API schema declares only some fields of a Mesos resource. The cast is safe because these values come from the allocator.
 */
function resourcesText(resources: Holder["resources"]): string {
  return formatResources(unallocate(resources as Resources));
}

const summaries: Readonly<Record<ReasonCount["kind"], string>> = {
  machineDown: "down for maintenance until an operator brings the machine up",
  agentInactive: "disconnected, drained, deactivated, or excluded by a flag of the master",
  constraint: "excluded by the framework's offer constraints",
  nothingFree: "no free resources: they are held by frameworks or reserved for other roles",
  tooSmall: "not enough free resources for an offer",
  gpus: "has GPUs, and the framework lacks the GPU_RESOURCES capability",
  region: "in a different region from the master",
  incapable: "the free resources require a capability that the framework lacks",
  quotaLimit: "the role's quota limit leaves too few resources for an offer",
  headroom: "held for the quota guarantees of other roles",
  held: "saved up for a waiting task",
  multiRole: "too old to support MULTI_ROLE frameworks",
  hierarchicalRole: "too old to support hierarchical roles",
  filtered: "recently declined by the framework",
  wouldBeOffered: "available, and offered when it is the framework's turn",
};

export function summaryText(kind: ReasonCount["kind"]): string {
  return summaries[kind];
}

/** @param down the number of machines that are down for maintenance */
export function roleReasonText(reason: NonNullable<RoleOffers["reason"]>, role: string, nowMs: number, down = 0): string {
  switch (reason.kind) {
    case "notSubscribed":
      return `the framework is not subscribed to role ${role}`;
    case "inactive":
      return `the framework has not been connected for ${spanText(nowMs - reason.sinceMs)}`;
    case "suppressed":
      return `the framework suppressed offers for role ${role} ${spanText(nowMs - reason.sinceMs)} ago. It receives no offers for that role until it revives offers`;
    case "recovering":
      return "the master was elected recently and makes no offers until enough agents have reregistered";
    case "noAgents":
      return `no agent is registered with the master${down === 0 ? "" : `, and ${down} ${down === 1 ? "machine is" : "machines are"} down for maintenance`}`;
    default:
      return unreachable(reason);
  }
}

export function changeText(change: OfferChange, nowMs: number): string {
  switch (change.kind) {
    case "activateAgent":
      return "connect and activate the agent";
    case "relaxOfferConstraints":
      return "relax the framework's offer constraints to include the agent";
    case "free":
      return `free ${amounts(change.amounts)} on the agent`;
    case "enlarge":
      return `lower the framework's minimum offer size (${amounts(change.least)}), or use a larger agent: this one has only ${amounts(change.total)} in total`;
    case "frameworkCapabilities":
      return `add ${change.capabilities.join(" and ")} to the framework's capabilities`;
    case "agentCapability":
      return `upgrade the agent to a version with ${change.capability}`;
    case "raiseLimit":
      return `raise the quota limit of role ${change.role} by ${amounts(change.amounts)}`;
    case "lowerGuarantees":
      return `lower unsatisfied quota guarantees by ${amounts(change.amounts)}`;
    case "awaitHold":
      return "wait until the task for which the agent is held has started";
    case "wait": {
      const revive = "make the framework revive offers";
      return change.untilMs - nowMs >= endlessMs ? revive : `wait ${spanText(change.untilMs - nowMs)}, or ${revive}`;
    }
    default:
      return unreachable(change);
  }
}

/** Formats amounts as "cpus 0.5 and mem 64", or as "nothing" if there are none. */
export function amounts(of: Amounts): string {
  const parts = Object.entries(of).map(([name, amount]) => `${name} ${amount}`);
  return parts.length === 0 ? "nothing" : parts.join(" and ");
}
