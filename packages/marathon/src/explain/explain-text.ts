import { spanText, unreachable } from "@mesolite/base";
import type { Patch } from "../matching/fitting-patch.ts";
import type { FitChange } from "../matching/smallest-fit.ts";
import { isForeignRoles, type Mismatch } from "../model/mismatch.ts";
import type { LackingSecrets } from "../model/stored-secret.ts";
import type { Cause, Ending } from "./causes.ts";
import type { WaitsForData } from "./data-causes.ts";
import { fieldOf } from "./patch-for-all.ts";

// The one place where Marathon's reasons become sentences.

function secretsText({ missing, closed }: LackingSecrets): string {
  const set = (names: readonly string[]): string => names.map((name) => `mesolite secret set ${name}`).join("; ");
  const ones = (names: readonly string[]): string => `${plural(names.length, "secret")} ${names.join(", ")}`;
  const parts = [
    ...(missing.length > 0 ? [`it names the ${ones(missing)}, which nobody has set: ${set(missing)}`] : []),
    ...(closed.length > 0
      ? [
          `Marathon's key does not open the ${ones(closed)}: start it with the former --secret_key_file, or set anew: ${set(closed)}`,
        ]
      : []),
  ];
  return parts.join("; and ");
}

export function causeText(cause: Cause, nowMs: number): string {
  switch (cause.kind) {
    case "nothingToLaunch":
      return "no instance waits for an offer";
    case "notConnected":
      return "Marathon is not connected to a Mesos master";
    case "backingOff":
      return `its tasks ${cause.failures > 1 ? `have ended ${cause.failures} times in a row` : "ended"}, so the next launch waits another ${spanText(cause.leftMs)} (the delay has grown to ${spanText(cause.delayMs)})`;
    case "waitsForSecrets":
      return secretsText(cause);
    case "noLaunchTokens":
      return "Marathon has launched as many tasks as it may at a time, and waits until some of them run";
    case "atOverCapacity":
      return `${cause.launched} ${plural(cause.launched, "instance")} ${cause.launched === 1 ? "is" : "are"} launched, and its upgrade strategy allows no more than ${cause.most} at once: the next launch waits until there are fewer`;
    case "waitsForDeployment":
      return deploymentText(cause);
    case "waitsForPromotion":
      return `its canaries run, and the update continues when ${cause.promotesItself ? "the pause ends or " : ""}you promote them: mesolite promote ${cause.appId}`;
    case "outdated":
      return `${cause.instances} ${cause.instances === 1 ? "instance runs" : "instances run"} another version, because a deployment was cancelled. "mesolite restart ${cause.appId}" deploys the current definition, and "mesolite rollback ${cause.appId}" returns to the previous one`;
    case "tasksFail":
      return `its last task ended ${spanText(nowMs - cause.atMs)} ago on ${cause.host} with ${cause.state}${cause.message === "" ? "" : `: ${withoutDetails(cause.message)}`}`;
    case "unhealthy":
      return `${cause.instances} running ${plural(cause.instances, "instance")} ${cause.instances === 1 ? "fails" : "fail"} health checks${cause.failure === undefined ? "" : `: ${cause.failure}`}`;
    case "healthUnknown":
      return healthUnknownText(cause);
    case "heldBack":
      return `${cause.instances === 1 ? "its task" : `${cause.instances} of its tasks are held back; the one`} on ${cause.host} is ${cause.message}`;
    case "beforeKill":
      return `${cause.instances} ${plural(cause.instances, "instance")} ${cause.instances === 1 ? "is" : "are"} ending; of the one on ${cause.host}: ${cause.message}`;
    case "ending":
      return endingText(cause);
    case "notReady":
      return `${cause.instances} running ${plural(cause.instances, "instance")} not ready yet by ${cause.instances === 1 ? "its" : "their"} readiness check${cause.failure === undefined ? "" : `: ${cause.failure}`}`;
    case "notSteady":
      return `${cause.instances} new ${plural(cause.instances, "instance")} must keep running for another ${spanText(cause.leftMs)} before the deployment continues`;
    case "starting":
      return `${cause.instances} launched ${plural(cause.instances, "instance")} not running yet, for ${spanText(nowMs - cause.sinceMs)}: images and files are being fetched, or the agent is slow. What does not run in another ${spanText(cause.leftMs)} is launched anew`;
    case "unreachable":
      return `the ${plural(cause.instances, "agent")} of ${cause.instances} ${plural(cause.instances, "instance")} cannot be reached${cause.leftMs === undefined ? "" : `: replaced in ${spanText(cause.leftMs)} if that stays so`}`;
    case "waitsForData":
      return dataText(cause);
    case "quotaLimit":
      return `the quota limit of role ${cause.role} leaves too little for another task: ${amountsText(cause.lacking)} more would do`;
    case "headroom":
      return `what is free is kept for guarantees of other roles than ${cause.role}: ${amountsText(cause.lacking)} more would do`;
    case "looksForAgents":
      return "Marathon has asked for offers of all agents, to see which ones match";
    case "noAgentMatches":
      return "no agent that has offered anything matches: it starts on the first one that does";
    case "agentsWithoutInstance":
      return withoutInstanceText(cause);
    case "asksSoon":
      return `Marathon asks for offers again in ${spanText(cause.leftMs)} (--min_revive_offers_interval)`;
    case "noOffers":
      return `no offer has come for role ${cause.role} since it began to wait`;
    case "offersDoNotFit":
      return "offers come, but none fits";
    default:
      return unreachable(cause);
  }
}

/** @param known what somebody who knows the agent says of it, as in "which is unreachable" */
export function dataText(
  { instances, host, why, leftMs, mismatches = [] }: Omit<WaitsForData, "kind" | "agentId" | "taskId">,
  known?: string,
): string {
  const whose = instances === 1 ? "the data of 1 instance" : `the data of ${instances} instances`;
  if (why === "missing")
    return `${whose} no longer exists on agent ${host}. To start without that data, delete the missing volume: see "mesolite volumes"`;
  const state = {
    unreachable: "cannot be reached",
    notOffered: "has not offered it yet",
    doesNotFit: `cannot run the task: ${mismatches.map(mismatchText).join("; ")}`,
  }[why];
  const end = leftMs === undefined ? "" : `. Without it another instance starts in ${spanText(leftMs)}`;
  return `${whose} is on agent ${host}, which ${known ?? state}${end}`;
}

/** @param known what somebody who knows the agent says of it */
export function endingText({ instances, host }: Omit<Ending, "kind" | "agentId">, known?: string): string {
  const who = instances === 1 ? "1 instance is" : `${instances} instances are`;
  return `${who} still ending${instances === 1 ? "" : ", one"} on ${host}${known === undefined ? "" : `, whose agent ${known}`}`;
}

function healthUnknownText({ instances, failure, graceLeftMs }: Extract<Cause, { kind: "healthUnknown" }>): string {
  const who = `${instances} running ${plural(instances, "instance")}`;
  if (failure === undefined || graceLeftMs === undefined) return `${who} without a passed or failed health check so far`;
  return `${who} without a passed health check so far: ${failure}. Failures count when the grace period is over, in ${spanText(graceLeftMs)}`;
}

function withoutInstanceText({ matching, without, agents }: Extract<Cause, { kind: "agentsWithoutInstance" }>): string {
  const named = agents.map(({ host, mismatches }) => {
    const why =
      mismatches.length === 0 ? "has offered nothing since its last task ended there" : mismatches.map(mismatchText).join("; ");
    return `${host}: ${why}`;
  });
  const more = without > agents.length ? `, and ${without - agents.length} more` : "";
  return `${without} of ${matching} ${plural(matching, "agent")} that ${matching === 1 ? "matches" : "match"} ${without === 1 ? "has" : "have"} no instance (${named.join(", ")}${more})`;
}

function deploymentText({
  blockers,
  hasHiddenBlockers,
  step,
  totalSteps,
}: Extract<Cause, { kind: "waitsForDeployment" }>): string {
  const named = blockers.map(({ appId, isDependency, wanted, good, running, notReady }) => {
    const what = isDependency ? `${appId}, which it depends on` : appId;
    const state = [
      `${running} of ${wanted} running`,
      ...(good < running ? [`${good} healthy`] : []),
      ...(notReady > 0 ? [`${notReady} not ready yet`] : []),
    ].join(", ");
    return `${what} (${state})`;
  });
  if (hasHiddenBlockers) named.push("apps that you may not view");
  return `its deployment is at step ${step} of ${totalSteps} and waits for ${named.join(", ") || "nothing"}`;
}

/** Mesos writes pages of the kernel's numbers below a sentence. */
function withoutDetails(message: string): string {
  return message.split("\n\n", 1)[0] ?? message;
}

function plural(count: number, word: string): string {
  return count === 1 ? word : `${word}s`;
}

const scalarNames = {
  InsufficientCpus: "cpus",
  InsufficientMemory: "mem",
  InsufficientDisk: "disk",
  InsufficientGpus: "gpus",
  InsufficientNetworkBandwidth: "network_bandwidth",
} as const;

/** Stands after "agent HOST: ". */
export function mismatchText(mismatch: Mismatch): string {
  switch (mismatch.reason) {
    case "UnfulfilledRole":
      if (isForeignRoles(mismatch))
        return `its resources are ${reservedText(mismatch.held)}, and only those ${reservedText(mismatch.accepted)} are accepted`;
      return `it was offered for role ${mismatch.offered}, and role ${mismatch.wanted} is wanted`;
    case "UnfulfilledConstraint":
      return constraintText(mismatch);
    case "NoCorrespondingReservationFound":
      if (mismatch.needsUpgrade) return "it does not support persistent volumes until you upgrade the agent";
      return "the data of the instances that wait is on other agents";
    case "AgentMaintenance":
      return mismatch.isDiskFull ? "the agent's disk is full" : "it is under maintenance, or about to be";
    case "InsufficientCpus":
    case "InsufficientMemory":
    case "InsufficientDisk":
    case "InsufficientGpus":
    case "InsufficientNetworkBandwidth": {
      const short = Math.round((mismatch.wanted - mismatch.available) * 1000) / 1000;
      return `${short} ${scalarNames[mismatch.reason]} short (wants ${mismatch.wanted}, offered ${mismatch.available})`;
    }
    case "InsufficientPorts":
      return mismatch.missing.length > 0
        ? `${plural(mismatch.missing.length, "port")} ${mismatch.missing.join(", ")} not offered: taken, or not in the agent's ranges`
        : `wants ${mismatch.wanted} ${plural(mismatch.wanted, "port")}, offered ${mismatch.available}`;
    case "DeclinedScarceResources":
      return "it has GPUs, which are kept for apps that ask for them";
    default:
      return unreachable(mismatch);
  }
}

/** "*": reserved for nobody. */
function reservedText(roles: readonly string[]): string {
  const named = roles.filter((role) => role !== "*").map((role) => `"${role}"`);
  const parts = [
    ...(named.length > 0 ? [`reserved for ${named.join(" and ")}`] : []),
    ...(roles.includes("*") ? ["not reserved"] : []),
  ];
  return parts.join(" or ");
}

function constraintText({ constraint, found }: Extract<Mismatch, { reason: "UnfulfilledConstraint" }>): string {
  const field = constraint[0] ?? "";
  return `constraint ${constraint.join(" ")} is not met (${field} is ${found ?? "not set there"})`;
}

export function fitText(change: FitChange): string {
  switch (change.kind) {
    case "role":
      return `give it role ${change.to}`;
    case "acceptRoles":
      return `add ${change.add.map((role) => `"${role}"`).join(" and ")} to its acceptedResourceRoles`;
    case "scalar":
      return scalarText(change);
    case "ports":
      return portsText(change);
    case "constraint":
      return changedConstraint(change);
    case "maintenance":
      return change.endMs === undefined
        ? "end the agent's maintenance"
        : `wait until the maintenance ends at ${new Date(change.endMs).toISOString()}`;
    case "upgradeAgent":
      return "upgrade the agent to a release that supports persistent volumes";
    case "freeDisk":
      return "free disk space in the agent's work directory";
    case "label":
      return `set its label ${change.name} to ${change.value}`;
    default:
      return unreachable(change);
  }
}

/** @param total what the whole agent has of it, where that is known: nobody can free more */
export function scalarText({ resource, by, wanted }: Pick<ScalarChange, "resource" | "by" | "wanted">, total = wanted): string {
  const free = `free ${by} ${resource} on the agent`;
  const field = resource === "network_bandwidth" ? "networkBandwidth" : resource;
  const rest = Math.round((wanted - by) * 1000) / 1000;
  if (total < wanted) {
    if (rest > 0) return `lower its ${field} by ${by} to ${rest}`;
    return total === 0
      ? `use another agent: this one has no ${resource}`
      : `lower its ${field} to ${total} or less, and free as much on the agent`;
  }
  return rest > 0 ? `lower its ${field} by ${by} to ${rest}, or ${free}` : free;
}

/** What can be done to the app alone. @param patch says how far, where all of its instances need room */
export function lowerText({ resource = "", by = 0, wanted = 0 }: Lacking, patch: Patch = {}): string {
  const field = fieldOf(resource);
  const to = rounded((patch as Amounts)[field] ?? wanted - by);
  return `lower its ${field} by ${rounded(wanted - to)} to ${to}`;
}

interface Lacking {
  readonly resource?: string;
  readonly by?: number;
  readonly wanted?: number;
}

function rounded(amount: number): number {
  return Math.round(amount * 1000) / 1000;
}

export function fewerText(instances: number): string {
  return `scale it to ${instances}: there is room for no more instances`;
}

type ScalarChange = Extract<FitChange, { kind: "scalar" }>;

/** `cpus 64 (node-a has 2)` for all that the nearest agent lacks. */
export function tooLargeText(wanted: Amounts, nearest: { readonly hostname: string; readonly total: Amounts }): string {
  const short = Object.entries(wanted).filter(([name, amount]) => amount > (nearest.total[name] ?? 0));
  const wants = short.map(([name, amount]) => `${amount} ${name}`).join(" and ");
  const has = short.map(([name]) => `${nearest.total[name] ?? 0} ${name}`).join(" and ");
  return `no agent is large enough: a task wants ${wants}, and the nearest agent, ${nearest.hostname}, has ${has} in all`;
}

type Amounts = Readonly<Record<string, number>>;

/** `2 cpus and 64 mem` */
export function amountsText(amounts: Amounts): string {
  return Object.entries(amounts)
    .map(([name, amount]) => `${amount} ${name}`)
    .join(" and ");
}

function portsText({ missing, more }: Extract<FitChange, { kind: "ports" }>): string {
  const named =
    missing.length === 0
      ? []
      : [
          `let Mesos choose the port, or have an agent offer ${plural(missing.length, "port")} ${missing.join(", ")}: free there, and in its --resources`,
        ];
  const others = more === 0 ? [] : [`free ${more} more ${plural(more, "port")} on the agent`];
  return [...named, ...others].join(", and ");
}

function changedConstraint({ drop, instead }: Extract<FitChange, { kind: "constraint" }>): string {
  if (drop === undefined) return `add the constraint ${instead?.join(" ") ?? ""}`;
  return instead === undefined
    ? `drop the constraint ${drop.join(" ")}`
    : `change the constraint ${drop.join(" ")} to ${instead.join(" ")}`;
}
