/** The reasons why an app or a job is not running as specified. */
import { evacuationMethod, evacuationStatus } from "./evacuations.ts";
import { amountsSchema, textSchema as text } from "./explain-fields.ts";
import { linkedCauses } from "./linked-causes.ts";
import { moveReason, moveStatus } from "./rebalance.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, string, union } from "./schema.ts";
import { drainWaitFields } from "./services.ts";
import {
  agentId,
  agentStatusSchema,
  appId,
  deploymentId,
  host,
  instances,
  leftMs,
  removalPauseSchema,
  role,
  runId,
  statusMessage,
  taskId,
  tooLarge,
} from "./cause-fields.ts";
import { mismatches } from "./mismatches.ts";
import { dataCauses } from "./data-causes.ts";
import { runCauses } from "./run-causes.ts";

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

const checkFailure = string("The failure message of one of the failing checks.").optional();
const quota = { role, lacking: amountsSchema.describe("The amount that is missing."), text };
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
        deleted: array(string(), "The missing secrets that can return to an earlier value.").optional(),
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
      "A Compose service accumulates data that its next release starts without.",
    ),
    object(
      {
        kind: literal("dataOfEndedTask"),
        path: string("The directory in the container."),
        taskId,
        host,
        command: string("The command that downloads the data."),
        keptMs: number("How much longer the agent keeps the data, unless its disk fills up."),
        waitMs: number("How much longer an instance waits for that machine.").optional(),
        text,
      },
      "The sandbox of an ended task has the data that its container had outside volumes.",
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
    ...dataCauses,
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
    ...runCauses,
  ],
  "One reason why an app or job is not running as specified.",
).named("Cause");
export type Cause = Infer<typeof causeSchema>;
