/**
 * Explanations of why an app or a job is not running as specified, and what to do about it. Every diagnosis has a code in the
 * field `kind` (or in `reason` or `code`, where noted). The field `text` describes the diagnosis in English, and the other fields
 * hold its parameters.
 */
import { autoscaleStatusSchema } from "./autoscale.ts";
import { amountsSchema, textSchema as text } from "./explain-fields.ts";
import { roleOffersSchema } from "./offer-explanation.ts";
import { array, boolean, enumOf, type Infer, integer, literal, number, object, string, union } from "./schema.ts";
import { failedRequestsSchema, serviceAddressSchema, serviceProblemSchema } from "./service-status.ts";
import { roleSharingSchema } from "./sharing.ts";
import { taskFailureSchema } from "./tasks.ts";
import { explainedFiles } from "./uploaded-files.ts";
import { appId, host, hostData, instances, leftMs, role } from "./cause-fields.ts";
import { fitChangeSchema, mismatchReasons, patchSchema, unmatchedAgentSchema } from "./mismatches.ts";
import { causeSchema } from "./causes.ts";

/** The code and parameters of a diagnosis, before it is rendered. */
export type WithoutText<T> = T extends unknown ? Omit<T, "text"> : never;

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
    help: array(adviceSchema, "Up to three suggested actions, with the smallest change first.").optional(),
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
      "Whether the app is waiting for offers. If false, the `master` field does not explain why the app is not running.",
    ).optional(),
  },
  "Why an app or job is not running as specified.",
).named("Explanation");
export type Explanation = Infer<typeof appExplanationSchema>;
