/** Renders the codes and parameters of causes as the English `text` of API responses. */
import type { AgentStatus, Cause, MasterProblem, Stderr, WithoutText } from "@mesolite/api";
import { spanText, unreachable } from "@mesolite/base";
import { moveText } from "../model/move.ts";
import { watcherName } from "../services/watchers.ts";
import { dataOfEndedTaskText, dataOutsideVolumesText } from "./data-outside-volumes.ts";
import { lifecycleText, migrationText } from "./lifecycle-causes.ts";
import { namedVolumeText } from "./named-causes.ts";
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
import { amountsText, type CauseOf, count, detail, plural } from "./phrases.ts";
import { mismatchText, tooLargeText } from "./fit-messages.ts";
import { queueText, revocableText, runTooLargeText, scheduleName, skippedText } from "./run-messages.ts";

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
    case "dataOfEndedTask":
      return dataOfEndedTaskText(cause);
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

function secretsText({ missing, closed, deleted }: CauseOf<"waitsForSecrets">): string {
  const commands = (names: readonly string[]): string => names.map((name) => `mesolite secret set ${name}`).join("; ");
  const secrets = (names: readonly string[]): string => `the ${plural(names.length, "secret")} ${names.join(", ")}`;
  const parts: string[] = [];
  const undo = deleted ? `, or undo the deletion: mesolite secret restore ${deleted.join(" ")}` : "";
  if (missing.length > 0)
    parts.push(`${secrets(missing)} ${plural(missing.length, "is", "are")} not set: ${commands(missing)}${undo}`);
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
  const condition = cause.diskProblem === undefined ? "Unless the data returns" : "If the disk is permanently lost";
  if (why === "missing") return `${volumeProblemText(cause)}. ${condition}, ${lostDataRemedy(cause)}${replacement}`;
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

function are(instances: number): string {
  return count(instances, "instance is", "instances are");
}
