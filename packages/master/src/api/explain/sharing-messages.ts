/** The English texts that explain how a full cluster is shared. */
import type { RoleSharing, SharingFact } from "@mesolite/api";
import { spanText, unreachable } from "@mesolite/base";
import { amounts, frameworkText } from "./messages.ts";
import type { FactData, Findings, RemedyData } from "./sharing-query.ts";
import { hiddenRole } from "./visible-names.ts";

type FactOf<K extends SharingFact["kind"]> = Extract<FactData, { kind: K }>;
type Subject = Pick<FactOf<"notHeld">, "frameworkName" | "role" | "name">;

export function renderSharing(role: string, { facts, remedies }: Findings): RoleSharing {
  return {
    role,
    facts: facts.map((fact) => ({ ...fact, text: factText(fact) })),
    remedies: remedies.map((remedy) => ({ ...remedy, text: remedyText(remedy) })),
  };
}

const claims = { guarantee: "quota guarantee", fairShare: "fair share" } as const;

function factText(fact: FactData): string {
  switch (fact.kind) {
    case "shortage":
      return shortageText(fact);
    case "tooLarge":
      return tooLargeText(fact) + excludedText(fact);
    case "holder":
      return holderText(fact);
    case "otherHolders":
      return `${count(fact.frameworks, "other framework holds", "other frameworks hold")} ${amounts(fact.amounts)}`;
    case "reserved":
      return `a reservation for ${roleText(fact.role)} keeps ${amounts(fact.amounts)} unused`;
    case "quota":
      return quotaText(fact);
    case "idleGuarantee":
      return `the unused guarantee of role ${fact.role} keeps ${amounts(fact.amounts)} from other roles${fact.isLent ? ". Only preemptible roles may borrow these resources" : ""}`;
    case "noFramework":
      return `no framework is subscribed to role ${fact.role}`;
    case "noRequest":
      return `${namedFramework(fact)} does not report waiting tasks with REQUEST, so the master does not save up resources for it`;
    case "savingUp":
      return `the master is saving up for ${tasksText(fact)} on ${hostsText(fact)}: it has collected ${amounts(fact.collected)} out of ${amounts(fact.amounts)}, and waits up to another ${spanText(fact.leftMs)} for tasks to finish`;
    case "preempting":
      return `the master is preempting ${victimsText(fact)} on ${hostsText(fact)} for ${tasksText(fact)}, because the waiting role is below its ${claims[fact.entitlement]}`;
    case "preemptionDue":
      return `in about ${spanText(fact.leftMs)}, the master will preempt ${victimsText(fact)} for ${tasksText(fact)}, because the waiting role is below its ${claims[fact.entitlement]}`;
    case "heldOffered":
      return `the master has offered the resources that it held for ${tasksText(fact)}`;
    case "notHeld":
      return `the master holds no resources for ${tasksText(fact)}: ${obstacleText(fact)}`;
    case "heldForOther":
      return `the master holds ${amounts(fact.collected)} on ${count(fact.agents, "agent")} for ${tasksText(fact)}, and also what is freed there next`;
    case "preempted":
      return `task ${fact.taskId} on ${fact.host} was preempted ${spanText(fact.agoMs)} ago for ${subjectText(fact.beneficiary)}, whose role was below its ${claims[fact.entitlement]}`;
    default:
      return unreachable(fact);
  }
}

function shortageText({ needs, tasks, free, largest }: FactOf<"shortage">): string {
  const need = needs ? `${needText(needs, tasks)}, but ` : "";
  if (Object.values(free).every((amount) => amount === 0))
    return `the cluster is full: ${need}the usable agents have no free ${Object.keys(free).join(" or ")}`;
  return `the cluster is too full: ${need}the usable agents have only ${amounts(free)} free, and at most ${amounts(largest)} on one agent`;
}

function tooLargeText({ needs, tasks, largest = {}, fitting = 0, maxPerAgent }: FactOf<"tooLarge">): string {
  const limit = maxPerAgent === undefined ? "" : `, with at most ${maxPerAgent} on each agent`;
  if (fitting > 0)
    return `${needText(needs, tasks)}, but the usable agents have room for only ${fitting} of its tasks even when they are empty${limit}`;
  const lacking = Object.entries(needs).filter(([name]) => name in largest);
  if (lacking.length === 0) return `${needText(needs, 1)}, but no usable agent has all of these together`;
  return `${needText(Object.fromEntries(lacking), 1)}, but no usable agent has more than ${amounts(largest)} in total`;
}

function excludedText({ excluded = 0 }: FactOf<"tooLarge">): string {
  if (excluded === 0) return "";
  return `. ${count(excluded, "other agent is", "other agents are")} large enough, but inactive, or excluded by constraints or capabilities`;
}

function needText(needs: FactOf<"tooLarge">["needs"], tasks: number): string {
  return tasks === 1 ? `a task needs ${amounts(needs)}` : `a gang needs ${tasks} times ${amounts(needs)}`;
}

function holderText(holder: FactOf<"holder">): string {
  const offered = Object.keys(holder.offered).length > 0 ? `, including ${amounts(holder.offered)} in unused offers` : "";
  const status = [holder.isPreemptible && "preemptible", holder.isGuaranteed && "within its guarantee"].filter(Boolean);
  return `${namedFramework(holder)} holds ${amounts(holder.amounts)}${offered}${status.length > 0 ? `. The role is ${status.join(", but ")}` : ""}`;
}

function quotaText({ role, guarantees, limits, consumed, missing }: FactOf<"quota">): string {
  const parts = [
    ...(Object.keys(guarantees).length > 0 ? [`a guarantee of ${amounts(guarantees)}`] : []),
    ...(Object.keys(limits).length > 0 ? [`a limit of ${amounts(limits)}`] : []),
  ];
  const unmet = Object.keys(missing).length > 0 ? `: the guarantee is unmet by ${amounts(missing)}` : "";
  return `role ${role} has ${parts.join(" and ")}, and uses ${amounts(consumed)}${unmet}`;
}

function obstacleText({ obstacle, canPreempt, leftMs = 0 }: FactOf<"notHeld">): string {
  const preemption = canPreempt
    ? "not enough tasks may be preempted. A task gives way only if its role is preemptible and keeps its own guarantee and fair share"
    : "preemption is disabled";
  switch (obstacle) {
    case "quotaLimit":
      return "the role would exceed its quota limit";
    case "headroom":
      return "the resources must stay free for the guarantees of other roles";
    case "notItsTurn":
      return "roles or frameworks with a lower share go first";
    case "tooManyHolds":
      return "other holds already keep too much of the cluster idle, or the role has reached its limit: it saves up on at most a tenth of the agents, or on 10 agents in a small cluster";
    case "rateLimit":
      return "--preemption_rate_limit delays the next preemption";
    case "nothingToFree":
      return `not enough running tasks are likely to finish, and ${preemption}`;
    case "backoff":
      return `the last hold led to no launch, or to a task that failed within 5 minutes, so the next attempt is in ${spanText(leftMs)}`;
    case "savingDisabled":
      return `--request_hold_timeout disables saving up, and ${preemption}`;
    case "nextFreed":
      return "ordinary allocation offers resources in fair order as running tasks finish";
    default:
      return unreachable(obstacle);
  }
}

function remedyText(remedy: RemedyData): string {
  const teams = ("teams" in remedy && remedy.teams) || [];
  const command = (option: string): string => teams.map((team) => `"mesolite team set ${team} ${option}"`).join(" and ");
  const using = (option: string): string => (teams.length > 0 ? ` with ${command(option)}` : "");
  switch (remedy.kind) {
    case "awaitHold":
      return "wait: the master is already making room";
    case "enablePreemption":
      if (teams.length > 0) return `run ${command("--preemptible")}, so that those tasks give way`;
      return `add ${remedy.roles.map((role) => `"${role}"`).join(" and ")} to the master's --preemptible_roles, so that the tasks of ${remedy.roles.length === 1 ? "that role" : "those roles"} give way`;
    case "enableLending":
      if (teams.length > 0) return `run ${command("--preemptible")}, so that the team may borrow unused guarantees`;
      return `add "${remedy.role}" to the master's --preemptible_roles, so that the role may borrow unused guarantees`;
    case "raiseGuarantee":
      return `raise the quota guarantee of role ${remedy.role} by ${amounts(remedy.amounts)}${using("--guarantee")}, so that preemptible tasks give way`;
    case "lowerGuarantees":
      return `lower the quota guarantee of role ${remedy.role} by ${amounts(remedy.amounts)}${using("--guarantee")}`;
    case "raiseLimit":
      return `raise the quota limit of role ${remedy.role} by ${amounts(remedy.amounts)}${using("--limit")}`;
    case "offerTimeout":
      return `set the master's --offer_timeout, so that ${frameworkText(remedy)} cannot keep offers that it does not use`;
    case "stopTasks":
      return `scale down ${frameworkText(remedy)}${Object.keys(remedy.amounts).length > 0 ? `: the closest agent lacks ${amounts(remedy.amounts)}` : ""}`;
    case "addAgent":
      if (remedy.tasks !== undefined)
        return `add agents with room for ${remedy.tasks} more tasks of the gang, each of which needs ${amounts(remedy.amounts)}`;
      return `add an agent${Object.keys(remedy.amounts).length > 0 ? ` with at least ${amounts(remedy.amounts)}` : ""}`;
    default:
      return unreachable(remedy);
  }
}

function tasksText(fact: Subject & { readonly tasks: number }): string {
  return `${count(fact.tasks, "task")} of ${subjectText(fact)}`;
}

function subjectText(subject: Subject): string {
  return subject.name === "" ? frameworkText(subject) : `${subject.name} in ${frameworkText(subject)}`;
}

function victimsText({ victims }: Pick<FactOf<"preempting">, "victims">): string {
  return victims.map((group) => `${count(group.tasks, "task")} of ${frameworkText(group)}`).join(" and ");
}

function hostsText({ hosts, agents }: Pick<FactOf<"savingUp">, "hosts" | "agents">): string {
  return `${hosts.join(", ")}${agents > hosts.length ? ` and ${count(agents - hosts.length, "more agent")}` : ""}`;
}

/** A sentence must not start with a name, because the web UI capitalizes its first letter. */
function namedFramework(names: Pick<FactOf<"holder">, "frameworkId" | "frameworkName" | "role">): string {
  return `${names.frameworkId === "" ? "" : "framework "}${frameworkText(names)}`;
}

function roleText(role: string): string {
  return role === hiddenRole ? "a hidden role" : `role ${role}`;
}

function count(amount: number, one: string, many = `${one}s`): string {
  return `${amount} ${amount === 1 ? one : many}`;
}
