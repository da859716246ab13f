/** The events of `/v2/events` and of HTTP callbacks. */
import { appDefinitionSchema, healthCheck } from "./app-definition.ts";
import { timestamp } from "./definition-parts.ts";
import { deploymentSteps, deploymentStepSchema } from "./deployments.ts";
import {
  array,
  boolean,
  enumOf,
  type Fields,
  type Infer,
  integer,
  literal,
  object,
  type Schema,
  string,
  union,
} from "./schema.ts";
import { conditionSchema, ipAddresses, taskState } from "./tasks.ts";

const appId = string("The ID of the app or pod.");
const instanceId = string("The instance ID.");
const taskId = string("The task ID.").optional();
const version = string("The version of the app or pod.");
const host = string("The host name of the agent.");
const agentId = string("The ID of the agent.");
const clientIp = string("The address of the client.");
const master = string("The address of the leading master.").optional();
const jobId = string("The ID of the job.");
const runId = string("The ID of the run.");
const dueAt = timestamp("The time at which the run was scheduled to start.");
const deploymentId = string("The ID of the deployment.");
const plan = object({ id: deploymentId, steps: deploymentSteps, version }, "The plan of a deployment.").named("DeploymentPlan");

const principal = string(
  "The principal whose request caused the event, or started the deployment. Absent without authentication. Mesolite only.",
).optional();

const request = { clientIp, principal, uri: string("The path of the request.") };
const callback = { clientIp, principal, callbackUrl: string("The callback URL.") };
const groupChange = { groupId: string("Always `/`."), version: string("The version of the root group."), principal };
const step = { plan, currentStep: deploymentStepSchema, principal };
const run = {
  jobId,
  runId,
  dueAt: dueAt.optional(),
  reason: string("If the run was canceled, the reason: `stopped`, `startedTooLate` or `timeLimit`.").optional(),
  message: string("The message of the last task's terminal status update.").optional(),
};

/** The fields of each event type, other than `eventType` and `timestamp`. */
const eventFields = {
  api_post_event: object({ ...request, appDefinition: appDefinitionSchema }, "An app was created or updated."),
  pod_created_event: object(request, "A pod was created."),
  pod_updated_event: object(request, "A pod was updated."),
  pod_deleted_event: object(request, "A pod was deleted."),
  subscribe_event: object(callback, "A callback URL was added."),
  unsubscribe_event: object(callback, "A callback URL was removed."),
  scheduler_registered_event: object(
    { frameworkId: string("The framework ID."), master },
    "Marathon registered with the master.",
  ),
  scheduler_reregistered_event: object({ master }, "Marathon registered with the master again."),
  scheduler_disconnected_event: object({}, "Marathon lost its connection to the master."),
  event_stream_attached: object({ remoteAddress: clientIp }, "A client opened the event stream."),
  event_stream_detached: object({ remoteAddress: clientIp }, "A client closed the event stream."),
  add_health_check_event: object({ appId, version: version.optional(), healthCheck }, "A health check was added."),
  remove_health_check_event: object({ appId }, "The health checks of an app were removed."),
  failed_health_check_event: object({ appId, taskId, instanceId, healthCheck }, "A task failed a health check."),
  health_status_changed_event: object(
    { appId, instanceId, version, alive: boolean("Whether the check passes now.") },
    "The result of a health check changed.",
  ),
  unhealthy_instance_kill_event: object(
    {
      appId,
      taskId,
      instanceId,
      version,
      reason: string("Why the check failed."),
      host: host.optional(),
      slaveId: agentId.optional(),
    },
    "A task is being killed because it failed its health checks.",
  ),
  group_change_success: object(groupChange, "A change to the apps, pods or groups was accepted."),
  group_change_failed: object(
    { ...groupChange, reason: string("The error message.") },
    "A change to the apps, pods or groups was rejected.",
  ),
  deployment_success: object({ id: deploymentId, plan, principal }, "A deployment finished."),
  deployment_failed: object(
    {
      id: deploymentId,
      plan,
      principal,
      reason: string("A human-readable explanation of why the deployment stopped."),
      reasonCode: enumOf(
        ["cancelled", "deadlineExceeded", "rolledBack", "stepFailed", "superseded", "taskFailed"],
        "A machine-readable code for why the deployment stopped. Mesolite only.",
      ),
    },
    "A deployment failed or was canceled.",
  ),
  deployment_info: object(step, "A step of a deployment started."),
  deployment_step_success: object(step, "A step of a deployment finished."),
  deployment_step_failure: object(
    step,
    "A step of a deployment failed. Mesolite never sends this event, but accepts its type in event filters.",
  ),
  app_terminated_event: object({ appId }, "An app was removed and its tasks have terminated."),
  status_update_event: object(
    {
      slaveId: agentId,
      taskId,
      taskStatus: taskState,
      message: string("The message of the status update."),
      appId,
      host,
      ipAddresses,
      ports: array(integer(), "The host ports."),
      version,
    },
    "The state of a task changed.",
  ),
  instance_changed_event: object(
    {
      instanceId,
      condition: conditionSchema,
      runSpecId: appId,
      agentId: agentId.optional(),
      host: host.optional(),
      runSpecVersion: version,
    },
    "The state of an instance changed.",
  ),
  unknown_instance_terminated_event: object(
    { instanceId, runSpecId: appId, condition: conditionSchema },
    "An instance that Marathon has no record of has terminated.",
  ),
  instance_health_changed_event: object(
    {
      instanceId,
      runSpecId: appId,
      healthy: boolean("Whether the instance is healthy now. Absent if its health is unknown.").optional(),
      runSpecVersion: version,
    },
    "The health of an instance changed.",
  ),
  framework_message_event: object(
    { executorId: string("The ID of the executor."), slaveId: agentId, message: string("The message, in Base64.") },
    "An executor sent a message.",
  ),
  job_created: object({ jobId, principal }, "A job was created."),
  job_updated: object({ jobId, principal }, "A job was updated."),
  job_deleted: object({ jobId, principal }, "A job was deleted."),
  job_run_started: object({ ...run, principal }, "A job run was created."),
  job_run_updated: object(
    { jobId, runId, condition: conditionSchema, host: host.optional() },
    "The task of a job run changed its state.",
  ),
  job_run_finished: object(run, "A job run succeeded."),
  job_run_failed: object(run, "A job run failed or was canceled."),
  job_run_skipped: object(
    {
      jobId,
      scheduleId: string("The ID of the schedule."),
      dueAt,
      reason: string("Why the run was skipped: `missed`, `forbidden` or `tooMany`."),
    },
    "A scheduled job run was skipped.",
  ),
  app_autoscaled: object(
    {
      appId,
      from: integer("The previous number of instances."),
      to: integer("The new number of instances."),
      message: string("The decision and its numbers, in English."),
    },
    "The autoscaler changed the number of instances of an app or pod. Sent only to subscribers that request it by name.",
  ),
  missing_agents_changed: object(
    { missing: integer("The number of missing agents.") },
    "The set of missing agents changed. Sent only to subscribers that request it by name.",
  ),
};

export type EventType = keyof typeof eventFields;
export type EventFields<T extends EventType> = Infer<(typeof eventFields)[T]>;

/** An event of one type, or of any type. */
export type ApiEvent<T extends EventType = EventType> = T extends EventType
  ? EventFields<T> & { readonly eventType: T; readonly timestamp: string }
  : never;

/** Returns the schema of one event type, named `StatusUpdateEvent` for `status_update_event`. */
function eventSchemaOf<T extends EventType>(type: T): Schema<ApiEvent<T>> {
  const { fields, annotations } = eventFields[type];
  const name = type.replace(/_event$/, "").replace(/(?:^|_)(.)/g, (_, letter: string) => letter.toUpperCase());
  const all: Fields = { ...fields, eventType: literal(type), timestamp: timestamp("The time of the event.") };
  return object(all, annotations.description).named(`${name}Event`) as unknown as Schema<ApiEvent<T>>;
}

export const eventSchemas = Object.fromEntries(
  (Object.keys(eventFields) as EventType[]).map((type) => [type, eventSchemaOf(type)]),
) as Readonly<Record<EventType, Schema<ApiEvent>>>;

export const eventSchema: Schema<ApiEvent> = union(
  Object.values(eventSchemas),
  "An event. `eventType` determines its other fields.",
).named("Event");

export const callbackListSchema = object(
  { callbackUrls: array(string(), "The URLs.") },
  "The URLs that events are posted to.",
).named("CallbackList");

export type CallbackList = Infer<typeof callbackListSchema>;
