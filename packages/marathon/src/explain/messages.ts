/**
 * The English message catalog. It renders the codes and parameters of Marathon's diagnoses, advice and warnings as the `text` of
 * API responses.
 */
import type {
  Advice,
  AgentSize,
  AgentStatus,
  Amounts,
  Cause,
  FitChange,
  MasterProblem,
  Mismatch,
  Patch,
  PlanWarning,
  Stderr,
  TaskFailureKind,
  WithoutText,
} from "@mesolite/api";
import { spanText, unreachable } from "@mesolite/base";
import { moveText } from "../model/move.ts";
import { watcherName } from "../services/watchers.ts";
import { dataOutsideVolumesText } from "./data-outside-volumes.ts";
import { lifecycleText, migrationText } from "./lifecycle-causes.ts";
import { namedVolumeText } from "./named-causes.ts";
import { fieldOf } from "./patch-for-all.ts";
import { labelIssueText } from "./traffic-messages.ts";
import { evacuationText } from "./evacuation-text.ts";
import { hostDataWaitText } from "./host-data.ts";
import {
  dataName,
  divergedText,
  keptSizeText,
  lostDataRemedy,
  nearlyFullText,
  newerCopyText,
  oldCopyText,
  volumeProblemText,
} from "./volume-messages.ts";

type CauseOf<K extends Cause["kind"]> = WithoutText<Extract<Cause, { kind: K }>>;
type ChangeOf<K extends FitChange["kind"]> = WithoutText<Extract<FitChange, { kind: K }>>;

export function renderCause(cause: WithoutText<Cause>, nowMs: number): Cause {
  return { ...cause, text: causeText(cause, nowMs) };
}

function causeText(cause: WithoutText<Cause>, nowMs: number): string {
  switch (cause.kind) {
    case "nothingToLaunch":
      return "no instance is waiting for an offer";
    case "notConnected":
      return "Marathon is not connected to a Mesos master";
    case "backingOff":
      return `${cause.failures > 1 ? `tasks exited ${cause.failures} times in a row` : "a task exited"}, so the next launch is delayed for another ${spanText(cause.leftMs)} (current backoff: ${spanText(cause.delayMs)})`;
    case "waitsForSecrets":
      return secretsText(cause);
    case "waitsForContent":
      return "Its image or its project files are being restored from the backup repository";
    case "noLaunchTokens":
      return "Marathon has reached its launch rate limit and is waiting for launched tasks to start";
    case "atOverCapacity":
      return `${are(cause.launched)} launched, and the upgrade strategy allows at most ${cause.most}: the next launch waits until an instance stops`;
    case "waitsForDeployment":
      return deploymentText(cause);
    case "waitsForPromotion":
      return `the canaries are running, and the update continues when ${cause.promotesItself ? "the pause ends or " : ""}you promote them: mesolite promote ${cause.appId}`;
    case "evacuating":
      return `${count(cause.instances, "instance runs", "instances run")} on ${cause.host}, which is being drained: ${evacuationText(cause)}`;
    case "agentsEvacuated":
      return `Marathon starts no tasks on agents that are being drained: ${cause.agentIds.join(", ")}. "mesolite undrain AGENT" cancels a drain`;
    case "waitsForHostData":
      return hostDataWaitText(cause);
    case "rebalancing":
      return `rebalancing, move of an instance from ${cause.from} to ${cause.to}: ${moveText(cause)}`;
    case "complete":
    case "noRetryLeft":
    case "migrating":
      return lifecycleText(cause, nowMs);
    case "outdated":
      return `${count(cause.instances, "instance runs", "instances run")} a version other than the current one, because a deployment was cancelled. "mesolite restart ${cause.appId}" deploys the current definition, and "mesolite rollback ${cause.appId}" returns to the previous one`;
    case "tasksFail":
      return failureText(cause, nowMs);
    case "unhealthy":
      return `${count(cause.instances, "running instance fails", "running instances fail")} health checks${detail(cause.failure)}`;
    case "healthUnknown":
      return healthUnknownText(cause);
    case "dataOutsideVolumes":
      return dataOutsideVolumesText(cause);
    case "heldBack":
      return `${count(cause.instances, "task has", "tasks have")} reached a resource limit; the agent on ${cause.host} reports: ${cause.message}`;
    case "beforeKill":
      return `${are(cause.instances)} stopping; the agent on ${cause.host} reports: ${cause.message}`;
    case "draining":
      return `${are(cause.instances)} draining: Marathon waits up to another ${spanText(Math.max(0, cause.untilMs - nowMs))} (drainSeconds) for the traffic from ${cause.watchers.map((watcher) => `the ${watcherName(watcher)}`).join(" and ")} to finish`;
    case "ending":
      return stoppingText(cause);
    case "notReady":
      return `${count(cause.instances, "running instance has", "running instances have")} not passed the readiness check yet${detail(cause.failure)}`;
    case "notSteady":
      return `${count(cause.instances, "new instance")} must keep running for another ${spanText(cause.leftMs)} before the deployment continues`;
    case "starting":
      if (cause.progress !== undefined) return `downloading ${cause.progress}`;
      return `${count(cause.instances, "instance has", "instances have")} been starting for ${spanText(nowMs - cause.sinceMs)}: images and files are being fetched, or the agent is slow. Marathon relaunches any instance that is still not running after another ${spanText(cause.leftMs)}`;
    case "unconfirmed":
      return unconfirmedText(cause, nowMs);
    case "unreachable":
      return `${are(cause.instances)} on ${unreachableAgentText(cause)}${cause.leftMs === undefined ? "" : `: replacement starts in ${spanText(cause.leftMs)} unless the agent reconnects`}`;
    case "namedVolume":
      return namedVolumeText(cause);
    case "waitsForData":
      return dataText(cause);
    case "waitsForVolumeOperation":
      if (cause.copiesApp !== undefined)
        return `the release is copying the data of ${cause.copiesApp} to ${cause.target} (operation ${cause.operationId})${detail(cause.message)}`;
      return `waiting for the ${cause.operation} of ${cause.target} to finish (operation ${cause.operationId})${detail(cause.message)}`;
    case "volumeOperationDelayed":
      return `the ${cause.operation} of ${cause.target} is delayed (operation ${cause.operationId})${detail(cause.message)}`;
    case "waitsForMigration":
      return migrationText(cause);
    case "divergedCopy":
      return divergedText(cause);
    case "oldVolumeCopy":
      return oldCopyText(cause);
    case "newerVolumeCopy":
      return newerCopyText(cause);
    case "volumeNearlyFull":
      return nearlyFullText(cause);
    case "volumeKeepsSize":
      return keptSizeText(cause);
    case "quotaLimit":
      return `another task would exceed the quota limit of role ${cause.role} by ${amountsText(cause.lacking)}`;
    case "headroom":
      return `the free resources are held for the quota guarantees of other roles: role ${cause.role} needs another ${amountsText(cause.lacking)}`;
    case "looksForAgents":
      return "Marathon has requested offers from all agents to find out which ones meet the app's requirements";
    case "noAgentMatches":
      return "no agent meets the app's requirements yet. An instance starts as soon as an agent meets them";
    case "agentsWithoutInstance":
      return withoutInstanceText(cause);
    case "asksSoon":
      return `Marathon requests offers again in ${spanText(cause.leftMs)} (--min_revive_offers_interval)`;
    case "noOffers":
      return cause.nearest
        ? tooLargeText(cause.nearest, cause.needs)
        : `Marathon has received no offers for role ${cause.role} since the app was queued`;
    case "offersDoNotFit":
      return cause.nearest ? tooLargeText(cause.nearest, cause.needs) : "Marathon receives offers, but none of them fits";
    case "unknownField":
      return `in the last change of the definition: ${cause.warning}`;
    case "missingDependency":
      return `the dependency ${cause.dependency} does not exist${cause.isBlocking ? ": remove the dependency" : " and is ignored"}`;
    case "stopped":
      return `the last run, ${cause.runId}, was stopped on request ${spanText(cause.agoMs)} ago`;
    case "timeLimit":
      return `the last run, ${cause.runId}, was stopped ${spanText(cause.agoMs)} ago because it reached its time limit`;
    case "waitsForApp":
      return `the job ${cause.runsPrevious ? "runs the previous version" : "cannot run"} until ${cause.migration ? `the migration ${cause.migration} has succeeded` : `the app ${cause.appId} has been deployed`}`;
    case "waitsForOwner":
      return cause.host === undefined
        ? `this sidecar starts when an instance of ${cause.ownerId} is ready; see "mesolite explain ${cause.ownerId}"`
        : `this sidecar can start only on ${cause.host}, beside ${cause.ownerId}; its resources and volumes must be available there`;
    case "waitsForSidecar":
      return cause.host === undefined
        ? `the sidecar ${cause.sidecarId} does not work beside every instance yet; see "mesolite explain ${cause.sidecarId}"`
        : `it can start only on ${cause.host}, which has the data of its sidecars, such as ${cause.sidecarId}`;
    case "startedTooLate":
      return `the last run, ${cause.runId}, failed ${spanText(cause.agoMs)} ago: it could not be placed within startingDeadlineSeconds`;
    case "preempted":
      return `a task on ${cause.host} was preempted ${spanText(nowMs - cause.atMs)} ago and queued again, which does not count as a failure${detail(cause.message)}`;
    case "queuedBehind":
      return queueText(cause);
    case "gangWaiting":
      return `the gang starts when all its ${count(cause.size, "task")} fit at the same time${cause.fitting === undefined ? "" : `; the last offers had room for ${cause.fitting}`}`;
    case "revocableCpus":
      return revocableText(cause);
    case "ranksStopping":
      return `a task of the run has terminated early, so Marathon is killing the remaining ${count(cause.instances, "task")}. ${cause.restarts ? "The gang then restarts as a whole" : "The run then fails"}`;
    case "waitsForDrivers":
      return `waiting behind ${count(cause.drivers, "other framework run")}. Their drivers may use a quarter of the resources, so that their tasks have room`;
    case "runTooLarge":
      return runTooLargeText(cause);
    case "missed":
      return skippedText(cause.agoMs, "Marathon had no leader until startingDeadlineSeconds had passed");
    case "forbidden":
      return skippedText(cause.agoMs, "the previous run was still active, and the schedule forbids concurrent runs");
    case "tooMany":
      return skippedText(cause.agoMs, `the job already had ${cause.maxRuns} active runs`);
    case "waitsForJobs":
      return `the job runs after these jobs succeed: ${cause.jobIds.join(", ")}`;
    case "noSchedule":
      return `the job has no schedule: start it with "mesolite job run ${cause.jobId}"`;
    case "disabled":
      return `${scheduleName(cause)} is disabled`;
    case "over":
      return `${scheduleName(cause)} has no future runs`;
    case "notDue":
      return `${scheduleName(cause)} is due in ${spanText(cause.leftMs)}, at ${cause.dueAt}`;
    default:
      return unreachable(cause);
  }
}

function secretsText({ missing, closed }: CauseOf<"waitsForSecrets">): string {
  const commands = (names: readonly string[]): string => names.map((name) => `mesolite secret set ${name}`).join("; ");
  const secrets = (names: readonly string[]): string => `the ${plural(names.length, "secret")} ${names.join(", ")}`;
  const parts: string[] = [];
  if (missing.length > 0) parts.push(`${secrets(missing)} ${plural(missing.length, "is", "are")} not set: ${commands(missing)}`);
  if (closed.length > 0)
    parts.push(
      `Marathon cannot decrypt ${secrets(closed)}: restart Marathon with the previous --secret_key_file, or set a new value: ${commands(closed)}`,
    );
  return parts.join("; and ");
}

/** Returns what happened to the agent if the task was lost with it, and undefined for any other failure. */
export function agentLossText({ state, reason }: Pick<CauseOf<"tasksFail">, "state" | "reason">): string | undefined {
  if (state === "TASK_UNREACHABLE") return "became unreachable";
  return reason === "REASON_AGENT_REMOVED_BY_OPERATOR" ? "was marked gone" : undefined;
}

function unreachableAgentText({ instances, host }: CauseOf<"unreachable">): string {
  if (host === undefined) return "an unreachable agent";
  return instances === 1 ? `the unreachable agent ${host}` : `unreachable agents, including one on ${host}`;
}

const endTexts: Readonly<Record<string, string>> = {
  TASK_FINISHED: "exited",
  TASK_KILLED: "was stopped",
  TASK_ERROR: "was rejected",
};

function failureText({ runId, atMs, host, state, reason, message }: CauseOf<"tasksFail">, nowMs: number): string {
  const when = `${spanText(nowMs - atMs)} ago${host === "" ? "" : ` on ${host}`}`;
  if (runId !== undefined) return `the last run, ${runId}, failed ${when}: ${message || "no message"}`;
  const loss = agentLossText({ state, reason });
  if (loss) return `a task was lost ${spanText(nowMs - atMs)} ago, because its agent ${host === "" ? "" : `${host} `}${loss}`;
  // Keep only the first paragraph, because Mesos appends pages of kernel statistics after an empty line.
  return `the last task ${endTexts[state ?? ""] ?? "failed"} ${when}${detail(message.split("\n\n", 1)[0])}`;
}

function unconfirmedText(
  { instances, host, agents, sinceMs, removalPause: pause, awaitsAdoption }: CauseOf<"unconfirmed">,
  nowMs: number,
): string {
  const others = agents > 1 ? ` (one of ${agents} missing agents with instances)` : "";
  const fact = `${are(instances)} unconfirmed: agent ${host}${others} has been missing for ${spanText(Math.max(0, nowMs - sinceMs))}`;
  const remedy = `If the machine is permanently lost, run "mesolite drain ${host} --gone"`;
  if (awaitsAdoption)
    return `${are(instances)} unconfirmed: agent ${host}${others} waits for adoption. Run "sudo mesolite join TOKEN --adopt" there. ${remedy}`;
  if (!pause) return `${fact}. The master will mark it unreachable unless it responds. ${remedy}`;
  if (pause.isEnding)
    return `${fact}. After a partition, the master waits up to 90 s before it marks agents unreachable. ${remedy}`;
  return `${fact}. Replacement is paused because ${pause.missing} of ${pause.total} agents are missing (--agent_removal_pause_threshold). Check the network. ${remedy}`;
}

const agentStates = {
  unreachable: "is unreachable",
  recovered: "has not reregistered since the master was elected",
  gone: "was marked gone",
} satisfies Record<Exclude<AgentStatus["kind"], "registered">, string>;

function dataText(cause: CauseOf<"waitsForData">): string {
  const { host, why, leftMs, mismatches = [], agentStatus } = cause;
  const replacement = leftMs === undefined ? "" : `. A replacement without the data starts in ${spanText(leftMs)}`;
  if (why === "missing") return `${volumeProblemText(cause)}. Unless the data returns, ${lostDataRemedy(cause)}${replacement}`;
  const state =
    agentStatus && agentStatus.kind !== "registered"
      ? agentStates[agentStatus.kind]
      : {
          unreachable: "is unreachable",
          notOffered: "has not offered the volume yet",
          doesNotFit: `cannot run the task: ${mismatches.map(mismatchText).join("; ")}`,
        }[why];
  const reason = agentStatus?.kind === "registered" ? `: ${agentStatus.offers.text}` : "";
  const isAbsent = agentStatus ? agentStatus.kind !== "registered" : why === "unreachable";
  const remedy = isAbsent ? `. If the machine is permanently lost, ${lostDataRemedy(cause)}` : "";
  return `${dataName(cause)} is on agent ${host}, which ${state}${reason}${remedy}${replacement}`;
}

function stoppingText({ instances, host, agentStatus }: CauseOf<"ending">): string {
  const text = `${are(instances)} still stopping${instances === 1 ? "" : ", including one"} on ${host}`;
  if (agentStatus === undefined) return text;
  if (agentStatus.kind !== "registered") return `${text}, whose agent ${agentStates[agentStatus.kind]}`;
  const { reason } = agentStatus.offers;
  const isDisconnected = reason.kind === "agentInactive" && reason.why === "notConnected";
  return isDisconnected ? `${text}, whose agent is not connected to the master` : text;
}

function healthUnknownText({ instances, failure, graceLeftMs, delaySeconds }: CauseOf<"healthUnknown">): string {
  const subject = count(instances, "running instance has", "running instances have");
  const delay = delaySeconds ? `; the first check runs ${delaySeconds} s after the start (delaySeconds)` : "";
  if (failure === undefined || graceLeftMs === undefined) return `${subject} no health check result yet${delay}`;
  return `${subject} not passed a health check yet: ${failure}. Failures count after the grace period, which ends in ${spanText(graceLeftMs)}`;
}

function withoutInstanceText({ matching, without, agents }: CauseOf<"agentsWithoutInstance">): string {
  const named = agents.map(
    ({ host, mismatches }) => `${host}: ${mismatches.map(mismatchText).join("; ") || "no offer since the last task exited"}`,
  );
  const more = without > agents.length ? `, and ${without - agents.length} more` : "";
  return `${without} of ${count(matching, "matching agent")} ${plural(without, "has", "have")} no instance (${named.join(", ")}${more})`;
}

function deploymentText({ blockers, hasHiddenBlockers, step, totalSteps }: CauseOf<"waitsForDeployment">): string {
  const named = blockers.map(({ appId, isDependency, wanted, good, running, notReady }) => {
    const state = [
      `${running} of ${wanted} running`,
      ...(good < running ? [`${good} healthy`] : []),
      ...(notReady > 0 ? [`${notReady} not ready yet`] : []),
    ];
    return `${isDependency ? "the dependency " : ""}${appId} (${state.join(", ")})`;
  });
  if (hasHiddenBlockers) named.push("apps that you may not view");
  const waiting = named.length === 0 ? "" : ` and is waiting for ${named.join(", ")}`;
  return `the deployment is at step ${step} of ${totalSteps}${waiting}`;
}

function tooLargeText({ hostname, total }: AgentSize, needs: Amounts = {}): string {
  const short = Object.entries(needs).filter(([name, amount]) => amount > (total[name] ?? 0));
  const available = Object.fromEntries(short.map(([name]) => [name, total[name] ?? 0]));
  return `no agent is large enough: a task needs ${amountsText(Object.fromEntries(short))}, and the closest match, ${hostname}, has ${amountsText(available)} in total`;
}

function queueText({ position, priority, runs }: CauseOf<"queuedBehind">): string {
  const named = runs.map((run) => `${run.jobId} (run ${run.runId}, priority ${run.priority})`);
  const more = position - 1 - runs.length;
  const ahead = [...named, ...(more > 0 ? [count(more, "other run")] : [])].join(", ");
  return `the run has priority ${priority} and is number ${position} in the queue, behind ${ahead}`;
}

function revocableText({ wanted, total, free, largest }: CauseOf<"revocableCpus">): string {
  if (total === 0)
    return "the job may use revocable CPUs, but no agent has any. An agent offers them only if it runs with --resource_estimator=usage and its tasks leave CPUs idle";
  const others = largest >= wanted ? ". A task also needs regular memory and its other resources on the same agent" : "";
  return `the job may use revocable CPUs: a task needs ${wanted}, and the agents have ${free} of ${total} free, at most ${largest} on one agent${others}`;
}

function runTooLargeText({ needs, size, capacity, constraints, teamLimit, gpuModels }: CauseOf<"runTooLarge">): string {
  if (teamLimit)
    return `the run needs ${size > 1 ? `${size} tasks with ` : ""}${amountsText(needs)}, but the team's limit is ${amountsText(teamLimit)}. Request less, or ask an administrator to raise the limit`;
  if (gpuModels) return `no agent has GPUs of that model. The known models are: ${gpuModels.join(", ") || "none"}`;
  if (capacity === 0)
    return `a task needs ${amountsText(needs)}, and no agent that the constraints allow is that large. Request less, change the constraints, or add an agent`;
  const gang = `the gang needs ${size} tasks with ${amountsText(needs)} each`;
  const limit = `the empty cluster would have room for only ${capacity}`;
  if (!constraints) return `${gang}, but ${limit}. Lower parallelism, request less, or add agents`;
  const named = constraints.map((constraint) => constraint.join(" ")).join(" and ");
  return `${gang}, but with the ${constraints.length > 1 ? "constraints" : "constraint"} ${named}, ${limit}. Lower parallelism, change the constraints, or add agents`;
}

function skippedText(agoMs: number, reason: string): string {
  return `the run that was due ${spanText(agoMs)} ago was skipped: ${reason}`;
}

function scheduleName({ scheduleId, cron, timezone }: CauseOf<"disabled" | "over" | "notDue">): string {
  return `the schedule ${scheduleId} (${cron}, ${timezone})`;
}

/** @param run the active run that is explained, if there is one */
export function jobHeadline(
  jobId: string,
  run?: { readonly id: string; readonly isWaiting: boolean; readonly ageMs: number; readonly activeRuns: number },
): string {
  if (!run) return `${jobId}: no active run`;
  const others = run.activeRuns > 1 ? ` (one of ${run.activeRuns})` : "";
  return `${jobId}: run ${run.id}${others} has been ${run.isWaiting ? "waiting" : "active"} for ${spanText(run.ageMs)}`;
}

const freeDiskText =
  "free up disk space on the agent: enlarge the disk, or delete files or volumes. To start a database so that you can delete rows, lower the agent's --min_free_disk";

const scalarNames = {
  InsufficientCpus: "cpus",
  InsufficientMemory: "mem",
  InsufficientDisk: "disk",
  InsufficientGpus: "gpus",
  InsufficientNetworkBandwidth: "network_bandwidth",
} as const;

/** The text is shown after the name of the agent. */
export function mismatchText(mismatch: Mismatch): string {
  switch (mismatch.reason) {
    case "UnfulfilledRole":
      return "held" in mismatch
        ? `the offered resources are ${reservedText(mismatch.held)}, but the app only accepts resources that are ${reservedText(mismatch.accepted)}`
        : `the offer is for role ${mismatch.offered}, but the app has role ${mismatch.wanted}`;
    case "UnfulfilledConstraint":
      if (mismatch.needsPlatform)
        return mismatch.found === undefined
          ? "the agent cannot load stored images or project files: it or the master runs an older release, or it has no --marathon"
          : `the image is built for ${mismatch.needsPlatform.join(" and ")}, but the agent is ${mismatch.found}`;
      if (mismatch.failedPart) return `the agent's ${partNames[mismatch.failedPart]} has failed`;
      if (mismatch.needsNetwork) return "the agent is not on the cluster network";
      if (mismatch.needsDocker) return "the agent cannot run images, because it was started without Docker";
      return `constraint ${mismatch.constraint.join(" ")} is not met (${mismatch.constraint[0]} is ${mismatch.found ?? "not set"})`;
    case "NoCorrespondingReservationFound":
      return mismatch.needsUpgrade
        ? "the agent's version does not support persistent volumes: upgrade the agent"
        : "the volumes of the waiting instances are on other agents";
    case "AgentMaintenance":
      return "isDiskFull" in mismatch ? "the agent's disk is full" : "the agent is in or near a maintenance window";
    case "InsufficientCpus":
    case "InsufficientMemory":
    case "InsufficientDisk":
    case "InsufficientGpus":
    case "InsufficientNetworkBandwidth":
      return `not enough ${scalarNames[mismatch.reason]} (needs ${mismatch.wanted}, offered ${mismatch.available})`;
    case "InsufficientPorts":
      if (mismatch.areKept) return "the last host ports are kept for other teams";
      return mismatch.missing.length > 0
        ? `${portList(mismatch.missing)} ${plural(mismatch.missing.length, "is", "are")} in use or outside the agent's port ranges`
        : `not enough ports (needs ${mismatch.wanted}, offered ${mismatch.available})`;
    case "DeclinedScarceResources":
      return "the agent is set aside for apps that request GPUs";
    default:
      return unreachable(mismatch);
  }
}

const partNames = { gpus: "GPU driver", docker: "Docker Engine" };

function reservedText(roles: readonly string[]): string {
  const named = roles.filter((role) => role !== "*").map((role) => `"${role}"`);
  return [
    ...(named.length > 0 ? [`reserved for ${named.join(" and ")}`] : []),
    ...(roles.includes("*") ? ["unreserved"] : []),
  ].join(" or ");
}

export function fitText(change: WithoutText<FitChange>): string {
  switch (change.kind) {
    case "role":
      return `change the role to ${change.to}`;
    case "acceptRoles":
      return `add ${change.add.map((role) => `"${role}"`).join(" and ")} to acceptedResourceRoles`;
    case "scalar":
      return scalarText(change);
    case "ports":
      return portsText(change);
    case "constraint":
      return constraintText(change);
    case "maintenance":
      return change.endMs === undefined
        ? "end the agent's maintenance"
        : `wait until the maintenance ends at ${new Date(change.endMs).toISOString()}`;
    case "upgradeAgent":
      if (change.needsPlatform !== undefined)
        return `use a ${change.needsPlatform} machine with the current release, or push the image for the agent's platform`;
      if (change.failedPart)
        return `repair the ${partNames[change.failedPart]}; "mesolite cluster status" and the agent's log show the error`;
      if (change.needsNetwork) return 'add the machine with "mesolite join", or see "mesolite cluster status" if it is a member';
      return change.needsDocker
        ? 'install Docker, and run "mesolite init", "join" or "up" again, or start the agent with --containerizers=mesos,docker'
        : "upgrade the agent to a release that supports persistent volumes";
    case "freeDisk":
      return freeDiskText;
    case "label":
      return `set the label ${change.name} to ${change.value}`;
    default:
      return unreachable(change);
  }
}

/** Describes how to fix a shortage of a scalar resource. Never suggests freeing more than the agent has in total. */
function scalarText(change: ChangeOf<"scalar">): string {
  const { resource, by, wanted, total = wanted } = change;
  const free = `free ${by} ${resource} on the agent`;
  const canLower = rounded(wanted - by) > 0;
  if (total >= wanted) return canLower ? `${lowerText(change)}, or ${free}` : free;
  if (canLower) return lowerText(change);
  return total === 0
    ? `use another agent: this one has no ${resource}`
    : `lower ${fieldOf(resource)} to ${total} or less, and free the new amount on the agent`;
}

/**
 * @param patch contains the amount at which all instances would fit. This amount may be lower than the amount at which only the
 * next instance would fit.
 */
const composeKeys: Readonly<Record<string, readonly [key: string, unit: string]>> = {
  mem: ["mem_reservation", "m"],
  cpus: ["deploy.resources.reservations.cpus", ""],
};

function lowerText({ resource, by, wanted }: ChangeOf<"scalar">, patch: Patch = {}, isCompose = false): string {
  const field = fieldOf(resource);
  const [key, unit] = (isCompose && composeKeys[field]) || [field, ""];
  return `lower ${key} from ${wanted}${unit} to ${rounded(patch[field] ?? wanted - by)}${unit}`;
}

function portsText({ missing, more }: ChangeOf<"ports">): string {
  const fixed = `use a dynamic port, or make sure that ${portList(missing)} ${plural(missing.length, "is", "are")} free and listed in an agent's --resources`;
  return [...(missing.length > 0 ? [fixed] : []), ...(more > 0 ? [`free ${count(more, "more port")} on the agent`] : [])].join(
    ", and ",
  );
}

function constraintText({ drop, instead }: ChangeOf<"constraint">): string {
  if (drop === undefined) return `add the constraint ${instead?.join(" ") ?? ""}`;
  return instead === undefined
    ? `remove the constraint ${drop.join(" ")}`
    : `change the constraint ${drop.join(" ")} to ${instead.join(" ")}`;
}

const failureAdvice: Readonly<Record<TaskFailureKind, string>> = {
  diskFull: freeDiskText,
  machineOutOfMemory:
    "raise mem (mem_reservation in Compose) to what the tasks need, or look for a leak. A task above its reservation is killed first when its machine runs out of memory",
  memoryLimit: "raise mem: the tasks exceed their memory limit",
  diskLimit: "raise disk: the tasks exceed their disk limit",
  teamDiskLimit:
    'delete data or unused volumes of the team ("mesolite volumes" shows their sizes), or ask an administrator for a higher disk limit',
  volumeLimit: "enlarge the volume: its data exceeds its size",
  commandNotFound: "fix the command: the program was not found on the agent or in the image",
  commandNotExecutable: "fix the command: the program is not executable",
  fetchFailed: "check the URIs in fetch: a download failed",
  unknownUser: "set user to an account that exists on the agents",
  networkUnavailable: 'repair the cluster network on that machine: "mesolite cluster status" shows its state',
  networkRejected: 'correct "networks" or the Docker parameters, or run the app on agents that have the network',
  volumeUnusable: "check the volume's directory on the agent: mount its disk, or restore the directory from a backup",
  imageFailed:
    'check the image name. For a private registry, run "mesolite registry login HOST"; for an image on your computer, run "mesolite image push NAME" and apply again',
  healthCheckFailed: "fix the health check, or the problem that it detects",
  other: 'find out why the program exits: "mesolite logs APP --previous" prints its last output',
};

const delayEnds = {
  launchDelay: "the next launch is automatic",
  reviveInterval: "Marathon then requests offers again",
  declineFilter: "the declined resources are then offered again",
} as const;

/** @param subject what the advice is for. Changing a job does not affect its active runs, and a Compose service has its own keys. */
export function adviceText(advice: WithoutText<Advice>, subject: "the app" | "a new run" | "the service" = "the app"): string {
  switch (advice.code) {
    case "launchDelay":
    case "reviveInterval":
    case "declineFilter":
      return `wait ${spanText(advice.leftMs)}: ${delayEnds[advice.code]}`;
    case "nextOffer":
      return "wait for the next offer: nothing is blocking offers";
    case "awaitHold":
      return "wait: the master is already making room";
    case "fixTasks":
      return failureAdvice[advice.failure];
    case "changeApp": {
      const parts = advice.changes.map((change) =>
        change.kind === "scalar" ? lowerText(change, advice.patch, subject === "the service") : change.text,
      );
      return `${parts.join("; and ")}: ${subject} then fits on ${advice.host}`;
    }
    case "scaleDown":
      return `scale the app to ${advice.instances}: there is no capacity for more instances`;
    case "freeResources":
      return `free ${amountsText(advice.amounts)} on ${advice.host}`;
    case "changeAgent": {
      // If only fixed ports are missing, do not name an agent, because the operator can make these ports available on any agent.
      const isAnyAgent = advice.changes.every((change) => change.kind === "ports" && change.missing.length > 0);
      return `${advice.changes.map(({ text }) => text).join("; and ")}${isAnyAgent ? "" : ` (${advice.host})`}`;
    }
    case "raiseLimit":
      return `raise the quota limit of role ${advice.role} by ${amountsText(advice.amounts)}`;
    case "lowerGuarantees":
      return `lower the quota guarantees of other roles by ${amountsText(advice.amounts)}`;
    case "addAgent":
      return `add an agent with at least ${amountsText(advice.amounts)}`;
    default:
      return unreachable(advice);
  }
}

export function warningText(warning: WithoutText<PlanWarning>): string {
  switch (warning.code) {
    case "missingDependency":
      return `the dependency ${warning.dependency} does not exist and is ignored`;
    case "deadlineTooShort":
      return `the deadline of ${warning.deadlineSeconds} s is too short: a new instance must run for ${warning.minSeconds} s before the deployment can continue`;
    case "setuidWithheld":
      return `the policy disables sudo and other setuid programs. ${warning.grant ?? "They work in a container that has its own network, mounts only host paths that the policy lists exactly, and does not run as one of the policy's Unix users"}`;
    case "capabilitiesWithheld": {
      const names = warning.capabilities.map((name) => (name === "NET_RAW" ? "NET_RAW (ping)" : name)).join(", ");
      return `the policy removes Docker's capabilities ${names}${warning.grant ? `. If you need one, list it in cap_add. ${warning.grant}` : ""}`;
    }
    case "canariesCoverAll":
      return "all instances would be canaries, so the update runs without a pause";
    case "volumeKeepsSize":
      return `the volume "${warning.containerPath}" keeps its size of ${warning.sizeMiB} MiB, although the definition requests ${warning.requestedMiB} MiB`;
    case "ignoredLabel":
      return labelIssueText(warning);
    default:
      return unreachable(warning);
  }
}

/** The code and parameters of a failed lookup, before it is rendered. */
export type WithoutProblem<T> = T extends unknown ? Omit<T, "problem"> : never;

export function renderMasterProblem(problem: WithoutProblem<MasterProblem>): MasterProblem {
  return { ...problem, problem: masterProblemText(problem) };
}

function masterProblemText(problem: WithoutProblem<MasterProblem>): string {
  switch (problem.code) {
    case "notRegistered":
      return "Marathon is not registered with a master";
    case "requestFailed":
      return `the request to ${problem.url} failed: ${problem.error}`;
    case "badStatus":
      return `${problem.url} returned ${problem.status}: ${problem.body}`;
    case "frameworkMissing":
      return `the response of ${problem.url} does not include Marathon's framework`;
    case "masterRecovering":
      return "the master was elected recently and is still waiting for agents to reregister";
    case "tooManyRoles":
      return `a dry run supports at most ${problem.maxRoles} roles, but the apps in this change use ${problem.roles}`;
    case "searchLimitReached":
      return "the change is too large for a dry run to try every agent. Some instances may fit even though they are reported as waiting";
    default:
      return unreachable(problem);
  }
}

export function renderStderr(stderr: WithoutProblem<Stderr>): Stderr {
  if ("lines" in stderr) return stderr;
  const problem = {
    agentGone: "the agent is no longer registered",
    sandboxMissing: "the sandbox was removed or never created",
    agentRequestFailed: `the request to the agent failed: ${stderr.error}`,
  }[stderr.code];
  return { ...stderr, problem };
}

/** Formats amounts, such as "2 cpus and 64 mem". */
export function amountsText(amounts: Amounts): string {
  return Object.entries(amounts)
    .map(([name, amount]) => `${amount} ${name}`)
    .join(" and ");
}

function portList(ports: readonly number[]): string {
  return `${plural(ports.length, "port")} ${ports.join(", ")}`;
}

function detail(text = ""): string {
  return text === "" ? "" : `: ${text}`;
}

function are(instances: number): string {
  return count(instances, "instance is", "instances are");
}

export function count(amount: number, one: string, many?: string): string {
  return `${amount} ${plural(amount, one, many)}`;
}

function plural(amount: number, one: string, many = `${one}s`): string {
  return amount === 1 ? one : many;
}

function rounded(amount: number): number {
  return Math.round(amount * 1000) / 1000;
}
