/**
 * Explanations of why an app or a job is not running as specified, and what to do about it. Every diagnosis has a code in the
 * field `kind` (or in `reason` or `code`, where noted). The field `text` describes the diagnosis in English, and the other fields
 * hold its parameters.
 */
import { agentOffersSchema, agentSizeSchema, amountsSchema, roleOffersSchema, textSchema as text } from "./offer-explanation.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, record, string, union } from "./schema.ts";
import { taskFailureSchema } from "./tasks.ts";

/** The code and parameters of a diagnosis, before it is rendered. */
export type WithoutText<T> = T extends unknown ? Omit<T, "text"> : never;

const agentId = string("The agent ID.");
const host = string("The agent's host name.");
const taskId = string("The task ID.");
const role = string("The role.");
const appId = string("The ID of the app, pod or job.");
const deploymentId = string("The deployment ID.");
const runId = string("The ID of the job run.");
const instances = integer("The number of affected instances.");
const leftMs = number("The remaining time in milliseconds.");
const agoMs = number("How long ago this happened, in milliseconds.");
const constraint = array(string(), "A placement constraint.");
const missingPorts = array(integer(), "The fixed host ports that the offer lacks.");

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
const wanted = number("The amount that one task requests.");
const available = number("The offered amount that the app may use.");

const mismatchSchema = union(
  [
    object(
      { reason: literal("UnfulfilledRole"), wanted: role, offered: role, ...mismatchText },
      "The offer is for another role.",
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
        found: string("The agent's value of the field, if it has one.").optional(),
        ...mismatchText,
      },
      "The agent does not satisfy a constraint.",
    ),
    object(
      {
        reason: literal("NoCorrespondingReservationFound"),
        needsUpgrade: boolean("True if the agent does not support persistent volumes.").optional(),
        ...mismatchText,
      },
      "The agent does not have the persistent volumes of any waiting instance.",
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
      { reason: enumOf(shortageReasons, "The resource."), wanted, available, ...mismatchText },
      "The offer has too little of a scalar resource.",
    ),
    object(
      { reason: literal("InsufficientPorts"), wanted, available, missing: missingPorts, ...mismatchText },
      "The offer lacks ports.",
    ),
    object(
      { reason: literal("DeclinedScarceResources"), resource: literal("gpus"), ...mismatchText },
      "The agent is kept for apps that request GPUs.",
    ),
  ],
  "Why an offer does not match. The code is `reason`. `text` is absent within a cause, whose own text includes it.",
).named("Mismatch");
export type Mismatch = Infer<typeof mismatchSchema>;

const mismatches = array(mismatchSchema, "Why the agent's last offer did not match.");

const fitChangeSchema = union(
  [
    object({ kind: literal("role"), to: role, text }, "Change the app's role."),
    object({ kind: literal("acceptRoles"), add: array(string(), "The roles."), text }, "Extend acceptedResourceRoles."),
    object(
      {
        kind: literal("scalar"),
        resource: enumOf(["cpus", "mem", "disk", "gpus", "network_bandwidth"], "The resource."),
        by: number("The shortfall."),
        wanted,
        offered: available,
        total: number("The agent's total amount, if it is known.").optional(),
        text,
      },
      "Request less of a resource, or free more of it on the agent.",
    ),
    object(
      { kind: literal("ports"), missing: missingPorts, more: integer("How many other ports are needed."), text },
      "Make ports available on the agent.",
    ),
    object(
      { kind: literal("constraint"), drop: constraint.optional(), instead: constraint.optional(), text },
      "Remove the constraint `drop`, add the constraint `instead`, or both.",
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
    object({ kind: literal("upgradeAgent"), text }, "Upgrade the agent."),
    object({ kind: literal("freeDisk"), text }, "Free disk space on the agent."),
    object({ kind: literal("label"), name: string("The label."), value: string("Its value."), text }, "Set a label on the app."),
  ],
  "A change that is needed before a task fits into an offer.",
).named("FitChange");
export type FitChange = Infer<typeof fitChangeSchema>;

const patchSchema = object(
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
  "The body of a PUT request that makes the app fit.",
);
export type Patch = Infer<typeof patchSchema>;

export const unmatchedAgentSchema = object(
  {
    agentId,
    host,
    atMs: number("The time of the offer. Absent in a dry run.").optional(),
    mismatches,
    changes: array(fitChangeSchema, "The changes that are needed together for a task to fit. Empty if it would fit now."),
    patch: patchSchema.optional(),
    total: amountsSchema.describe("The agent's total resources, if the master reported them.").optional(),
  },
  "An agent whose resources do not match the app.",
).named("UnmatchedAgent");
export type UnmatchedAgent = Infer<typeof unmatchedAgentSchema>;

const stderrSchema = union(
  [
    object({ lines: array(string(), "The last lines.") }, "The end of the file."),
    object(
      {
        code: enumOf(["agentGone", "sandboxMissing", "agentRequestFailed"], "Why the file could not be read."),
        error: string("The error of the failed request.").optional(),
        problem: text,
      },
      "The file could not be read.",
    ),
  ],
  "The end of the task's stderr.",
);
export type Stderr = Infer<typeof stderrSchema>;

const agentStatusSchema = union(
  [
    object({ kind: enumOf(["unreachable", "recovered", "gone"], "The agent's state.") }, "The agent is not registered."),
    object({ kind: literal("registered"), offers: agentOffersSchema }, "The agent is registered."),
  ],
  "What the master reports about the agent.",
);
export type AgentStatus = Infer<typeof agentStatusSchema>;

const checkFailure = string("The failure message of one check.").optional();
const statusMessage = string("The message of the task's status update.");
const tooLarge = {
  nearest: agentSizeSchema.describe("If no agent is large enough, the agent that comes closest.").optional(),
  needs: amountsSchema.describe("If no agent is large enough, the resources of one task.").optional(),
};
const quota = { role, lacking: amountsSchema.describe("The shortfall."), text };
const schedule = {
  scheduleId: string("The schedule ID."),
  cron: string("The cron expression."),
  timezone: string("The time zone."),
  text,
};

const blockerSchema = object(
  {
    appId,
    action: string("The deployment action."),
    isDependency: boolean("Whether the waiting app depends on this app."),
    wanted: integer("The target number of instances."),
    running: integer("The running instances."),
    good: integer("The running instances that pass their health checks, if they have any."),
    notReady: integer("The running instances that have not passed their readiness checks."),
  },
  "An app in the current step of the deployment.",
);

export const causeSchema = union(
  [
    object({ kind: literal("nothingToLaunch"), text }, "No instance is waiting for an offer."),
    object({ kind: literal("notConnected"), text }, "Marathon is not connected to a master."),
    object(
      {
        kind: literal("backingOff"),
        leftMs,
        delayMs: number("The current launch delay."),
        failures: integer("The number of consecutive failures."),
        text,
      },
      "The next launch is delayed because tasks exited.",
    ),
    object({ kind: literal("noLaunchTokens"), text }, "The launch rate limit is reached."),
    object(
      {
        kind: literal("waitsForSecrets"),
        missing: array(string(), "The secrets that are not set."),
        closed: array(string(), "The secrets that Marathon's key cannot decrypt."),
        text,
      },
      "Secrets are unavailable.",
    ),
    object(
      { kind: literal("atOverCapacity"), launched: instances, most: integer("The limit."), text },
      "The upgrade strategy allows no further instances.",
    ),
    object(
      {
        kind: literal("waitsForDeployment"),
        deploymentId,
        step: integer("The current step, starting at 1."),
        totalSteps: integer("The number of steps."),
        blockers: array(blockerSchema, "Up to ten apps of the current step."),
        hasHiddenBlockers: boolean("True if apps were omitted because the caller may not view them.").optional(),
        text,
      },
      "An earlier step of the deployment is in progress.",
    ),
    object(
      {
        kind: literal("waitsForPromotion"),
        deploymentId,
        appId,
        promotesItself: boolean("Whether the update resumes after pauseSeconds."),
        text,
      },
      "The canaries are running, and the update is paused.",
    ),
    object({ kind: literal("outdated"), instances, appId, text }, "A cancelled deployment left instances of another version."),
    object(
      {
        kind: literal("tasksFail"),
        state: string("The task's terminal state. Absent for a finished job run.").optional(),
        reason: string("The reason in the task's status update, if it is known.").optional(),
        message: statusMessage,
        host,
        taskId: taskId.optional(),
        agentId: agentId.optional(),
        runId: runId.optional(),
        atMs: number("The time of the failure, in milliseconds since the epoch."),
        stderr: stderrSchema.optional(),
        text,
      },
      "The last failure of a task of the current configuration.",
    ),
    object({ kind: literal("unhealthy"), instances, failure: checkFailure, text }, "Instances fail their health checks."),
    object(
      {
        kind: literal("healthUnknown"),
        instances,
        taskId: taskId.optional(),
        agentId: agentId.optional(),
        failure: checkFailure,
        graceLeftMs: number("The remaining grace period in milliseconds.").optional(),
        stderr: stderrSchema.optional(),
        text,
      },
      "Instances have no health check result yet. The other fields describe one of them.",
    ),
    object(
      { kind: literal("heldBack"), instances, taskId, host, message: statusMessage, text },
      "Instances have reached a resource limit and keep running. The other fields describe one of them.",
    ),
    object(
      { kind: literal("beforeKill"), instances, host, message: statusMessage, text },
      "Instances are running their beforeKill command.",
    ),
    object(
      { kind: literal("ending"), instances, host, agentId, agentStatus: agentStatusSchema.optional(), text },
      "Instances are stopping. The other fields describe one of them.",
    ),
    object({ kind: literal("notReady"), instances, failure: checkFailure, text }, "Instances have not passed a readiness check."),
    object({ kind: literal("notSteady"), instances, leftMs, text }, "New instances have not run for long enough."),
    object(
      { kind: literal("starting"), instances, sinceMs: number("The time of the earliest launch."), leftMs, text },
      "Instances are launched but not running yet.",
    ),
    object(
      { kind: literal("unreachable"), instances, leftMs: leftMs.optional(), text },
      "Instances are unreachable. `leftMs` is the time until the first is replaced.",
    ),
    object(
      {
        kind: literal("waitsForData"),
        instances,
        agentId,
        host,
        taskId: string("The last task of one instance. Killing it with wipe=true discards its data."),
        why: enumOf(["unreachable", "notOffered", "doesNotFit", "missing"], "Why the volume cannot be used."),
        leftMs: number("The time until a replacement starts without the data, if one ever does.").optional(),
        mismatches: mismatches.optional(),
        agentStatus: agentStatusSchema.optional(),
        text,
      },
      "Instances are waiting for the agent that has their persistent volumes.",
    ),
    object({ kind: literal("quotaLimit"), ...quota }, "Another task would exceed the role's quota limit."),
    object({ kind: literal("headroom"), ...quota }, "The free resources are held for the guarantees of other roles."),
    object({ kind: literal("looksForAgents"), text }, "Marathon is checking which agents match an app with onEveryAgent."),
    object({ kind: literal("noAgentMatches"), text }, "No agent matches an app with onEveryAgent."),
    object(
      {
        kind: literal("agentsWithoutInstance"),
        matching: integer("The number of matching agents."),
        without: integer("The number of matching agents without an instance."),
        agents: array(object({ agentId, host, mismatches }, "An agent."), "Up to three of those agents."),
        text,
      },
      "An app with onEveryAgent is missing on some agents.",
    ),
    object({ kind: literal("asksSoon"), leftMs, text }, "Marathon is waiting for the revive interval."),
    object({ kind: literal("noOffers"), role, ...tooLarge, text }, "Marathon has received no offers."),
    object({ kind: literal("offersDoNotFit"), ...tooLarge, text }, "No offer matches."),
    object(
      {
        kind: literal("unknownField"),
        warning: string("The warning that the request received."),
        path: string("The path of the field.").optional(),
        suggestion: string("A similar known field.").optional(),
        parent: string("The object in which the field is valid.").optional(),
        text,
      },
      "The last change of the definition contained an unknown field.",
    ),
    object(
      {
        kind: literal("missingDependency"),
        dependency: string("The ID of the dependency."),
        isBlocking: boolean("True for a job, which waits for the dependency. An app ignores it."),
        text,
      },
      "A dependency does not exist.",
    ),
    object({ kind: literal("stopped"), runId, agoMs, text }, "The last job run was stopped on request."),
    object({ kind: literal("startedTooLate"), runId, agoMs, text }, "The last job run missed its starting deadline."),
    object({ kind: literal("missed"), agoMs, text }, "A job run was skipped because Marathon had no leader."),
    object({ kind: literal("forbidden"), agoMs, text }, "A job run was skipped because of the concurrency policy."),
    object(
      { kind: literal("tooMany"), agoMs, maxRuns: integer("The limit."), text },
      "A job run was skipped because too many runs were active.",
    ),
    object({ kind: literal("waitsForJobs"), jobIds: array(string(), "The jobs."), text }, "The job runs after other jobs."),
    object({ kind: literal("noSchedule"), jobId: appId, text }, "The job runs only on request."),
    object({ kind: literal("disabled"), ...schedule }, "A schedule is disabled."),
    object({ kind: literal("over"), ...schedule }, "A schedule has no future runs."),
    object(
      { kind: literal("notDue"), leftMs, dueAt: string("The time of the next run."), ...schedule },
      "A schedule is not due yet.",
    ),
  ],
  "One reason why an app or job is not running as specified.",
).named("Cause");
export type Cause = Infer<typeof causeSchema>;

const failureKindSchema = enumOf(
  [
    "diskFull",
    "memoryLimit",
    "diskLimit",
    "commandNotFound",
    "commandNotExecutable",
    "fetchFailed",
    "unknownUser",
    "imageFailed",
    "healthCheckFailed",
    "other",
  ],
  "Why the tasks fail.",
);
export type TaskFailureKind = Infer<typeof failureKindSchema>;

const amounts = amountsSchema;
const changes = array(fitChangeSchema, "The changes.");

export const adviceSchema = union(
  [
    object(
      { kind: literal("wait"), code: enumOf(["launchDelay", "reviveInterval", "declineFilter"], "The delay."), leftMs, text },
      "Wait until a delay ends.",
    ),
    object({ kind: literal("wait"), code: literal("nextOffer"), text }, "Wait for the next offer."),
    object({ kind: literal("mend"), code: literal("fixTasks"), failure: failureKindSchema, text }, "Fix the failing tasks."),
    object({ kind: literal("change"), code: literal("changeApp"), patch: patchSchema, host, changes, text }, "Change the app."),
    object({ kind: literal("change"), code: literal("scaleDown"), patch: patchSchema, host, instances, text }, "Scale down."),
    object({ kind: literal("free"), code: literal("freeResources"), host, amounts, text }, "Free resources on an agent."),
    object({ kind: literal("free"), code: literal("changeAgent"), host, changes, text }, "Change an agent."),
    object({ kind: literal("quota"), code: literal("raiseLimit"), role, amounts, text }, "Raise the role's quota limit."),
    object({ kind: literal("quota"), code: literal("lowerGuarantees"), role, amounts, text }, "Lower other guarantees."),
    object({ kind: literal("addAgent"), code: literal("addAgent"), amounts, text }, "Add an agent."),
  ],
  "An action that is sufficient by itself. `kind` is its category, and `code` identifies it.",
).named("Advice");
export type Advice = Infer<typeof adviceSchema>;

const url = string("The URL of the request to the master.");

export const masterProblemSchema = union(
  [
    object({ code: literal("notRegistered"), problem: text }, "Marathon is not registered with a master."),
    object({ code: literal("requestFailed"), url, error: string("The error."), problem: text }, "The request failed."),
    object(
      {
        code: literal("badStatus"),
        url,
        status: integer("The HTTP status."),
        body: string("The start of the response body."),
        problem: text,
      },
      "The master returned an error. Apache Mesos returns 404.",
    ),
    object({ code: literal("frameworkMissing"), url, problem: text }, "The response does not include Marathon's framework."),
    object({ code: literal("masterRecovering"), problem: text }, "The master waits for agents after a failover."),
    object(
      { code: literal("tooManyRoles"), roles: integer("The number of roles."), maxRoles: integer("The limit."), problem: text },
      "A dry run involves too many roles.",
    ),
    object({ code: literal("searchLimitReached"), problem: text }, "A dry run did not try every agent."),
  ],
  "Why information about the agents is missing or incomplete.",
).named("MasterProblem");
export type MasterProblem = Infer<typeof masterProblemSchema>;

const rejectStepSchema = object(
  {
    reason: enumOf(mismatchReasons, "The check."),
    declined: integer("The offers that failed this check."),
    processed: integer("The offers that passed all earlier checks."),
  },
  "One check of the offer matcher.",
);
export type RejectStep = Infer<typeof rejectStepSchema>;

export const appExplanationSchema = object(
  {
    appId,
    jobId: string("The job ID. Only for a job.").optional(),
    runId: string("The active run that is explained. Only for a job.").optional(),
    headline: string("The state of the job in English. Only for a job.").optional(),
    frameworkId: string("Marathon's framework ID.").optional(),
    role,
    wanted: integer("The target number of instances."),
    running: integer("The running instances."),
    scheduled: integer("The instances that are waiting to be launched."),
    waitingSinceMs: number("When they began to wait, in milliseconds since the epoch.").optional(),
    needs: amountsSchema.describe("The resources of one task."),
    causes: array(causeSchema, "The causes, most important first."),
    help: array(adviceSchema, "Up to three suggestions, smallest first. Older releases omit this field.").optional(),
    agents: array(unmatchedAgentSchema, "The last unused offer of each agent, closest match first."),
    processedOffers: integer("The offers since the last launch attempt.").optional(),
    sinceLaunchAttempt: array(rejectStepSchema, "The checks over all offers since the last launch attempt.").optional(),
    lastOffers: array(rejectStepSchema, "The checks over the last offer of each agent.").optional(),
    lastTaskFailure: taskFailureSchema.optional(),
    master: union([roleOffersSchema, masterProblemSchema], "The master's explanation, while instances are waiting.").optional(),
    waitsForOffers: boolean(
      "If false, `master` is not a reason why the app is not running. Older releases omit this field.",
    ).optional(),
  },
  "Why an app or job is not running as specified.",
).named("Explanation");
export type Explanation = Infer<typeof appExplanationSchema>;
