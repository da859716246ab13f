/**
 * Explanations of why an app or a job is not running as specified, and what to do about it. Every diagnosis has a code in the
 * field `kind` (or in `reason` or `code`, where noted). The field `text` describes the diagnosis in English, and the other fields
 * hold its parameters.
 */
import { autoscaleStatusSchema } from "./autoscale.ts";
import { evacuationMethod, evacuationStatus } from "./evacuations.ts";
import { amountsSchema, textSchema as text } from "./explain-fields.ts";
import { linkedCauses } from "./linked-causes.ts";
import { agentOffersSchema, agentSizeSchema, revocableCpusFields, roleOffersSchema } from "./offer-explanation.ts";
import { moveReason, moveStatus } from "./rebalance.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, record, string, union } from "./schema.ts";
import { failedRequestsSchema, serviceAddressSchema, serviceProblemSchema } from "./service-status.ts";
import { drainWaitFields } from "./services.ts";
import { roleSharingSchema } from "./sharing.ts";
import { taskFailureSchema } from "./tasks.ts";
import { explainedFiles } from "./uploaded-files.ts";
import { volumeOperationSchema } from "./volume-operations.ts";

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
const wanted = number("The amount of the resource that one task requests.");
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
        needsUpgrade: boolean("True if the agent does not support persistent volumes.").optional(),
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

const mismatches = array(mismatchSchema, "Why the agent's last offer did not match.");

const fitChangeSchema = union(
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

const stderrSchema = union(
  [
    object(
      {
        lines: array(string(), "The last lines of the file."),
        stdout: array(string(), "The last lines of stdout, if stderr is empty.").optional(),
      },
      "The end of the file.",
    ),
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

const removalPauseSchema = object(
  {
    missing: integer("The number of missing agents."),
    total: integer("The number of agents, including the missing ones."),
    isEnding: boolean("Whether enough agents have returned, and the master only waits for the others for a short time."),
  },
  "Present while the master marks no agent unreachable, because of its `--agent_removal_pause_threshold`.",
);
export type RemovalPause = Infer<typeof removalPauseSchema>;

const checkFailure = string("The failure message of one of the failing checks.").optional();
const statusMessage = string("The message of the task's status update.");
const tooLarge = {
  nearest: agentSizeSchema
    .describe("The agent that is closest to being large enough for the task. Present only if no agent is large enough.")
    .optional(),
  needs: amountsSchema.describe("The resources that one task needs. Present only if no agent is large enough.").optional(),
};
const hostData = {
  paths: array(string(), "The writable host paths and local Docker volumes."),
  hosts: array(string(), "Up to ten of the machines that have the data."),
  isCompose: boolean("Whether the app is a Compose service, which stays with its data also outside drains."),
};

const quota = { role, lacking: amountsSchema.describe("The amount that is missing."), text };
const schedule = {
  scheduleId: string("The schedule ID."),
  cron: string("The cron expression."),
  timezone: string("The time zone."),
  text,
};

const volumeTarget = string("What identifies the volume in a `mesolite volumes` command.");
const volumeFields = {
  volumeId: string("The ID of the volume."),
  volume: string("The container path, or the full name of a named volume."),
  target: volumeTarget,
  host,
  sizeMiB: number("The size limit. Absent if there is none.").optional(),
  text,
};

const blockerSchema = object(
  {
    appId,
    action: string("The deployment action."),
    isDependency: boolean("Whether the app that is being explained depends on this app."),
    wanted: integer("The target number of instances."),
    running: integer("The number of running instances."),
    good: integer("The number of running instances that are healthy. Instances without health checks count as healthy."),
    notReady: integer("The number of running instances that have not passed their readiness checks."),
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
      "The next launch is delayed because previous tasks exited.",
    ),
    object({ kind: literal("waitsForContent"), text }, "A stored image or project files are being restored from a backup."),
    object({ kind: literal("noLaunchTokens"), text }, "The launch rate limit is reached."),
    object(
      {
        kind: literal("waitsForSecrets"),
        missing: array(string(), "The secrets that are not set."),
        closed: array(string(), "The secrets that Marathon's key cannot decrypt."),
        text,
      },
      "Some secrets that the tasks need are unavailable.",
    ),
    object(
      { kind: literal("atOverCapacity"), launched: instances, most: integer("The maximum number allowed."), text },
      "The upgrade strategy does not allow more instances to run at the same time.",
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
        promotesItself: boolean("Whether the update resumes automatically after pauseSeconds."),
        text,
      },
      "The canary instances are running, and the update is paused until it is promoted.",
    ),
    object(
      { kind: literal("evacuating"), instances, agentId, host, method: evacuationMethod, status: evacuationStatus, text },
      "Some instances run on an agent that is being evacuated.",
    ),
    object(
      { kind: literal("agentsEvacuated"), agentIds: array(string(), "The IDs of the first few agents."), text },
      "Instances are waiting for an offer, and Marathon does not use the agents that have an evacuation.",
    ),
    object(
      {
        kind: literal("rebalancing"),
        from: string("The host of the instance to replace."),
        to: string("The host of the replacement."),
        status: moveStatus,
        reason: moveReason.optional(),
        message: string("The last status message of a replacement that failed.").optional(),
        text,
      },
      "A rebalance is moving an instance, or failed to move one in the last ten minutes.",
    ),
    object(
      {
        kind: literal("complete"),
        instances,
        skipped: enumOf(["notRun", "optional"], "Why a migration counts as complete without a successful run.").optional(),
        atMs: number("The time of the last exit, in milliseconds since the epoch."),
        appId,
        text,
      },
      "Instances have completed, and are not restarted.",
    ),
    object(
      { kind: literal("noRetryLeft"), retries: integer("The number of retries."), appId, text },
      "An instance has failed, and is not restarted.",
    ),
    object(
      {
        kind: literal("migrating"),
        waitsFor: enumOf(["exit", "previousRun", "dependency", "backup"], "The event that the migration is waiting for."),
        dependency: string("The dependency that is not running or not healthy.").optional(),
        appId,
        text,
      },
      "An app with the lifecycle `once` has not finished yet.",
    ),
    object(
      { kind: literal("outdated"), instances, appId, text },
      "Some instances do not run the current version, because a deployment was canceled.",
    ),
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
      "Tasks are failing. The other fields describe the most recent failure of a task with the current configuration.",
    ),
    object(
      {
        kind: literal("unhealthy"),
        instances,
        taskId: taskId.optional(),
        agentId: agentId.optional(),
        failure: checkFailure,
        stderr: stderrSchema.optional(),
        text,
      },
      "Some instances are failing their health checks. For a command check, `stderr` has the last result of one of them.",
    ),
    object(
      {
        kind: literal("healthUnknown"),
        instances,
        taskId: taskId.optional(),
        agentId: agentId.optional(),
        failure: checkFailure,
        graceLeftMs: number("The remaining grace period in milliseconds.").optional(),
        delaySeconds: number("The time from a task's start to the agent's first check.").optional(),
        stderr: stderrSchema.optional(),
        text,
      },
      "Some instances have no health check result yet. The other fields describe one of these instances.",
    ),
    object(
      { kind: literal("heldBack"), instances, taskId, host, message: statusMessage, text },
      "Some instances have reached a resource limit but are still running. The other fields describe one of these instances.",
    ),
    object(
      { kind: literal("dataOutsideVolumes"), path: string("The directory in the container."), taskId, text },
      "A Compose service accumulates data that its next restart discards.",
    ),
    object(
      { kind: literal("beforeKill"), instances, host, message: statusMessage, text },
      "Instances are running their beforeKill command.",
    ),
    object(
      { kind: literal("ending"), instances, host, agentId, agentStatus: agentStatusSchema.optional(), text },
      "Some instances are stopping. The other fields describe one of these instances.",
    ),
    object(
      { kind: literal("draining"), instances, ...drainWaitFields, text },
      "Some instances are not killed yet, because a DNS server or proxy still uses them. The other fields describe one of them.",
    ),
    object({ kind: literal("notReady"), instances, failure: checkFailure, text }, "Instances have not passed a readiness check."),
    object(
      { kind: literal("notSteady"), instances, leftMs, text },
      "New instances must keep running for `leftMs` more milliseconds before the deployment continues.",
    ),
    object(
      {
        kind: literal("starting"),
        instances,
        sinceMs: number("The time at which the oldest of these instances was launched."),
        progress: string("The file or image that one of them is downloading, and how much of it has arrived.").optional(),
        leftMs,
        text,
      },
      "Instances are launched but not running yet.",
    ),
    object(
      {
        kind: literal("unconfirmed"),
        instances,
        agentId,
        host,
        agents: integer("The number of missing agents that these instances are on."),
        sinceMs: number("The time at which the agent was reported as missing."),
        removalPause: removalPauseSchema.optional(),
        awaitsAdoption: boolean("The agent's machine has yet to run `mesolite join --adopt`.").optional(),
        text,
      },
      "Some instances are on missing agents, so their state is unknown. The other fields describe one of these agents.",
    ),
    object(
      { kind: literal("unreachable"), instances, host: host.optional(), leftMs: leftMs.optional(), text },
      "Some instances are unreachable. `host` is the agent of one of them, and `leftMs` is the time until the first of them is replaced.",
    ),
    object(
      {
        kind: literal("namedVolume"),
        name: string("The full name of the volume."),
        why: enumOf(
          ["new", "pinned", "lost", "copies", "role", "split", "resizing", "previousWriter"],
          "`new` and `pinned` restrict the choice of agents. The other values prevent the launch.",
        ),
        host: host.optional(),
        other: string("For `role`, the role of the volume. For `split`, the volume that is on another agent.").optional(),
        text,
      },
      "A named volume decides where or when the waiting instances can start.",
    ),
    object(
      {
        kind: literal("waitsForData"),
        instances,
        agentId,
        host,
        taskId: string(
          "The ID of the most recent task of one of the waiting instances. To discard that instance's data, kill this task with wipe=true.",
        ),
        volume: string("The full name of the volume, if it is a named volume. `taskId` is then empty.").optional(),
        target: volumeTarget.optional(),
        volumeId: string("The lost volume whose deletion lets the instance start without it.").optional(),
        isAgentGone: boolean("For `missing`: the agent is no longer part of the cluster.").optional(),
        why: enumOf(["unreachable", "notOffered", "doesNotFit", "missing"], "Why the volume cannot be used."),
        leftMs: number(
          "The time until a replacement instance starts without the data. Absent if the instance is never replaced.",
        ).optional(),
        mismatches: mismatches.optional(),
        agentStatus: agentStatusSchema.optional(),
        text,
      },
      "Instances are waiting for the agent that has their persistent volumes.",
    ),
    object(
      {
        kind: literal("volumeNearlyFull"),
        ...volumeFields,
        usedMiB: number("The size of the data."),
        suggestedMiB: number("A larger size for which the agent and the team have room, if there is one.").optional(),
        isAtTeamLimit: boolean("Whether the team's disk limit prevents a larger size.").optional(),
        isCompose: boolean("Whether the definition comes from a Compose file."),
      },
      "The data of a volume is close to its size limit, or exceeds it.",
    ),
    object(
      {
        kind: literal("volumeKeepsSize"),
        ...volumeFields,
        requestedMiB: number("The size in the definition, if any.").optional(),
      },
      "A volume could not get the size in its definition when its task started.",
    ),
    object(
      {
        kind: literal("waitsForHostData"),
        ...hostData,
        why: enumOf(["drained", "notOffered", "doesNotFit", "missing"], "Why the machine cannot run the instance."),
        volumeId: string("For `missing`, the ID of the first path that a new machine lacks.").optional(),
        text,
      },
      "Instances are waiting for the machine that has the data of their writable host paths.",
    ),
    object(
      {
        kind: literal("waitsForVolumeOperation"),
        copiesApp: string("Present if a release copies the data of this app into the target.").optional(),
        operationId: string("The ID of the operation."),
        operation: volumeOperationSchema.fields.kind,
        target: volumeOperationSchema.fields.target,
        message: volumeOperationSchema.fields.message,
        text,
      },
      "Instances start when a move, a restore or an import of their volumes has finished.",
    ),
    object(
      {
        kind: literal("volumeOperationDelayed"),
        operationId: string("The ID of the operation."),
        operation: volumeOperationSchema.fields.kind,
        target: volumeOperationSchema.fields.target,
        message: string("What the operation waits for, or why it is retried."),
        text,
      },
      "An operation on the volumes is waiting or being retried. It does not keep instances from running.",
    ),
    object(
      {
        kind: literal("newerVolumeCopy"),
        host,
        volumeId: string("The ID of the newer copy."),
        target: string("The app or volume to restore from the newer copy."),
        needsChoice: boolean("Whether a user must choose the copy. Otherwise Marathon is still checking it."),
        text,
      },
      "Marathon's state was restored from before a move, a restore or an import. No task starts on the older copy.",
    ),
    object(
      { kind: literal("oldVolumeCopy"), host, volumeId: string("The ID of the old copy."), text },
      "Marathon's restored state has an old copy of a volume, and the agent with the newer copy is absent.",
    ),
    object(
      { kind: literal("divergedCopy"), host, volumeId: string("The ID of the old copy."), text },
      "An old copy of a volume was written after its replacement.",
    ),
    object(
      {
        kind: literal("waitsForMigration"),
        migration: string("The ID of the migration."),
        hasFailed: boolean("Whether it has failed."),
        text,
      },
      "Instances start when a migration has run on restored or imported data.",
    ),
    object({ kind: literal("quotaLimit"), ...quota }, "Launching another task would exceed the role's quota limit."),
    object({ kind: literal("headroom"), ...quota }, "The free resources are set aside for the quota guarantees of other roles."),
    object(
      { kind: literal("looksForAgents"), text },
      "The app is set to run on every agent (`onEveryAgent`), and Marathon is still checking which agents meet the app's requirements.",
    ),
    object(
      { kind: literal("noAgentMatches"), text },
      "The app is set to run on every agent (`onEveryAgent`), but no agent meets the app's requirements.",
    ),
    object(
      {
        kind: literal("agentsWithoutInstance"),
        matching: integer("The number of agents that meet the app's requirements."),
        without: integer("The number of agents that meet the app's requirements but run no instance of it."),
        agents: array(
          object({ agentId, host, mismatches }, "An agent."),
          "Up to three of the agents that should run an instance but do not.",
        ),
        text,
      },
      "The app is set to run on every agent (`onEveryAgent`), but some eligible agents run no instance of it.",
    ),
    object(
      { kind: literal("asksSoon"), leftMs, text },
      "Marathon is waiting for --min_revive_offers_interval to elapse before it requests offers again.",
    ),
    object({ kind: literal("noOffers"), role, ...tooLarge, text }, "Marathon has received no offers."),
    object(
      { kind: literal("offersDoNotFit"), ...tooLarge, text },
      "Marathon has received offers, but none of them meets the app's requirements.",
    ),
    object(
      {
        kind: literal("unknownField"),
        warning: string("The warning that Marathon returned for the request."),
        path: string("The path of the unknown field.").optional(),
        suggestion: string("A known field with a similar name.").optional(),
        parent: string("The object in which this field would be valid.").optional(),
        text,
      },
      "The most recently submitted definition contained an unknown field.",
    ),
    object(
      {
        kind: literal("missingDependency"),
        dependency: string("The ID of the dependency."),
        isBlocking: boolean(
          "Whether the missing dependency prevents launches. True for a job. False for an app, because apps ignore missing dependencies.",
        ),
        text,
      },
      "A dependency does not exist.",
    ),
    ...linkedCauses,
    object({ kind: literal("stopped"), runId, agoMs, text }, "The last job run was stopped on request."),
    object({ kind: literal("timeLimit"), runId, agoMs, text }, "The last job run reached its time limit."),
    object({ kind: literal("startedTooLate"), runId, agoMs, text }, "The last job run missed its starting deadline."),
    object(
      {
        kind: literal("preempted"),
        taskId,
        host,
        message: statusMessage,
        atMs: number("The time of the preemption, in milliseconds since the epoch."),
        text,
      },
      "A task was preempted and was queued again. This does not count as a failure.",
    ),
    object(
      {
        kind: literal("queuedBehind"),
        position: integer("The position among the waiting runs of the role, starting at 1."),
        priority: integer("The priority of the run."),
        runs: array(
          object({ jobId: appId, runId, priority: integer("The priority of the run.") }),
          "The first few runs of the queue that the caller may view.",
        ),
        text,
      },
      "Other job runs get free resources first.",
    ),
    object(
      {
        kind: literal("gangWaiting"),
        size: integer("The number of tasks of the gang."),
        fitting: integer("How many of them fit in the most recent offers. Absent if there were no offers.").optional(),
        text,
      },
      "A gang waits until all its tasks fit at the same time.",
    ),
    object(
      { kind: literal("revocableCpus"), wanted, ...revocableCpusFields, text },
      "The waiting job may also use revocable CPUs. The other fields show how many are available.",
    ),
    object(
      {
        kind: literal("ranksStopping"),
        instances,
        restarts: boolean("Whether the run restarts afterwards, instead of failing."),
        text,
      },
      "One task of a run has terminated early, so its other tasks are being killed.",
    ),
    object(
      {
        kind: literal("waitsForDrivers"),
        drivers: integer("The number of framework runs of the role that are running or go first."),
        text,
      },
      "The run registers a framework, and such runs already have their part of the role's resources.",
    ),
    object(
      {
        kind: literal("runTooLarge"),
        teamLimit: amountsSchema.describe("The limits of the team that the run exceeds, if any.").optional(),
        gpuModels: array(string(), "The GPU models in the cluster, if none is the requested one.").optional(),
        needs: amountsSchema.describe("The resources that one task needs."),
        size: integer("The number of tasks that must run at the same time."),
        capacity: integer("How many of these tasks the cluster could run if it were empty."),
        constraints: array(constraint, "The constraints that reduce `capacity` for a gang, if any.").optional(),
        text,
      },
      "The run cannot start until the cluster grows.",
    ),
    object({ kind: literal("missed"), agoMs, text }, "A job run was skipped because Marathon had no leader."),
    object({ kind: literal("forbidden"), agoMs, text }, "A job run was skipped because of the concurrency policy."),
    object(
      { kind: literal("tooMany"), agoMs, maxRuns: integer("The maximum number allowed."), text },
      "A job run was skipped because too many runs were active.",
    ),
    object(
      { kind: literal("waitsForJobs"), jobIds: array(string(), "The IDs of the jobs that must succeed first."), text },
      "The job runs only after other jobs have succeeded.",
    ),
    object(
      { kind: literal("noSchedule"), jobId: appId, text },
      "The job has no schedule, so it runs only when it is started manually.",
    ),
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
    "machineOutOfMemory",
    "diskLimit",
    "volumeLimit",
    "teamDiskLimit",
    "commandNotFound",
    "commandNotExecutable",
    "fetchFailed",
    "unknownUser",
    "volumeUnusable",
    "networkUnavailable",
    "networkRejected",
    "imageFailed",
    "healthCheckFailed",
    "other",
  ],
  "Why the tasks fail.",
);
export type TaskFailureKind = Infer<typeof failureKindSchema>;

const amounts = amountsSchema;
const changes = array(fitChangeSchema, "The changes to make.");

export const adviceSchema = union(
  [
    object(
      {
        kind: literal("wait"),
        code: enumOf(["launchDelay", "reviveInterval", "declineFilter"], "The kind of delay."),
        leftMs,
        text,
      },
      "Wait until a delay ends.",
    ),
    object({ kind: literal("wait"), code: literal("nextOffer"), text }, "Wait for the next offer."),
    object(
      { kind: literal("wait"), code: literal("awaitHold"), text },
      "Wait: the master is saving up or preempting for the app.",
    ),
    object({ kind: literal("mend"), code: literal("fixTasks"), failure: failureKindSchema, text }, "Fix the failing tasks."),
    object({ kind: literal("change"), code: literal("changeApp"), patch: patchSchema, host, changes, text }, "Change the app."),
    object({ kind: literal("change"), code: literal("scaleDown"), patch: patchSchema, host, instances, text }, "Scale down."),
    object({ kind: literal("free"), code: literal("freeResources"), host, amounts, text }, "Free up resources on an agent."),
    object({ kind: literal("free"), code: literal("changeAgent"), host, changes, text }, "Change an agent."),
    object({ kind: literal("quota"), code: literal("raiseLimit"), role, amounts, text }, "Raise the role's quota limit."),
    object(
      { kind: literal("quota"), code: literal("lowerGuarantees"), role, amounts, text },
      "Lower the quota guarantees of other roles.",
    ),
    object({ kind: literal("addAgent"), code: literal("addAgent"), amounts, text }, "Add an agent."),
  ],
  "A suggested action. Each suggestion is enough to solve the problem without the others. `kind` is the category of the action, and `code` identifies the specific action.",
).named("Advice");
export type Advice = Infer<typeof adviceSchema>;

const url = string("The URL of the request to the master.");

export const masterProblemSchema = union(
  [
    object({ code: literal("notRegistered"), problem: text }, "Marathon is not registered with a master."),
    object(
      { code: literal("requestFailed"), url, error: string("The error message."), problem: text },
      "The request to the master failed.",
    ),
    object(
      {
        code: literal("badStatus"),
        url,
        status: integer("The HTTP status."),
        body: string("The start of the response body."),
        problem: text,
      },
      "The master returned an error status. An Apache Mesos master returns 404, because it does not have this endpoint.",
    ),
    object(
      { code: literal("frameworkMissing"), url, problem: text },
      "The master's response does not include Marathon's framework.",
    ),
    object(
      { code: literal("masterRecovering"), problem: text },
      "The master is waiting for agents to reregister after a failover.",
    ),
    object(
      {
        code: literal("tooManyRoles"),
        roles: integer("The number of roles."),
        maxRoles: integer("The maximum number allowed."),
        problem: text,
      },
      "The dry run involves more roles than Marathon supports.",
    ),
    object(
      { code: literal("searchLimitReached"), problem: text },
      "The dry run reached its search limit before it had tried every agent.",
    ),
  ],
  "Why information about the agents is missing or incomplete.",
).named("MasterProblem");
export type MasterProblem = Infer<typeof masterProblemSchema>;

const rejectStepSchema = object(
  {
    reason: enumOf(mismatchReasons, "The name of the check. An offer that fails the check has this name as its mismatch reason."),
    declined: integer("The number of offers that failed this check."),
    processed: integer("The number of offers that passed all earlier checks."),
  },
  "Marathon applies a series of checks to each offer. This object holds the results of one check.",
);
export type RejectStep = Infer<typeof rejectStepSchema>;

export const appExplanationSchema = object(
  {
    appId,
    jobId: string("The job ID. Present only when a job is explained.").optional(),
    schedulerTaskId: string(
      "The task of a run with `framework`. With this ID, the master's `/explain` reports on the framework.",
    ).optional(),
    runId: string("The ID of the active run that this explanation refers to. Present only when a job is explained.").optional(),
    headline: string("An English summary of the job's state. Present only when a job is explained.").optional(),
    frameworkId: string("Marathon's framework ID.").optional(),
    role,
    wanted: integer("The target number of instances."),
    running: integer("The number of running instances."),
    scheduled: integer("The number of instances that are waiting to be launched."),
    waitingSinceMs: number("The time at which the instances started waiting, in milliseconds since the epoch.").optional(),
    needs: amountsSchema.describe("The resources of one task."),
    causes: array(causeSchema, "The causes, most important first."),
    help: array(
      adviceSchema,
      "Up to three suggested actions, with the smallest change first. Older releases omit this field.",
    ).optional(),
    agents: array(unmatchedAgentSchema, "The last unused offer of each agent, closest match first."),
    processedOffers: integer("The number of offers that were processed since the last launch attempt.").optional(),
    sinceLaunchAttempt: array(
      rejectStepSchema,
      "The results of each offer check, for all offers since the last launch attempt.",
    ).optional(),
    lastOffers: array(
      rejectStepSchema,
      "The results of the offer checks. Only the latest offer of each agent is counted.",
    ).optional(),
    addresses: array(serviceAddressSchema, "The addresses of the app. Absent if there are none.").optional(),
    files: explainedFiles.optional(),
    hostData: object({ ...hostData, text }, "Present if host data keeps the app on its machines.").optional(),
    failedRequests: failedRequestsSchema,
    trafficProblems: array(serviceProblemSchema, "Why the app receives no traffic. Absent if there is no problem.").optional(),
    autoscale: autoscaleStatusSchema
      .describe("The last autoscaling decision. Present only if the app sets `autoscale`.")
      .optional(),
    lastTaskFailure: taskFailureSchema.optional(),
    master: union(
      [roleOffersSchema, masterProblemSchema],
      "The master's explanation of why it does not offer more resources. Present only while instances are waiting.",
    ).optional(),
    sharing: roleSharingSchema
      .describe("Who has the resources that the app lacks, and what would free them. Present only while it waits for offers.")
      .optional(),
    waitsForOffers: boolean(
      "Whether the app is waiting for offers. If false, the `master` field does not explain why the app is not running. Older releases omit this field.",
    ).optional(),
  },
  "Why an app or job is not running as specified.",
).named("Explanation");
export type Explanation = Infer<typeof appExplanationSchema>;
