/** Tasks and the state of instances, as responses show them. */
import { timestamp } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, type Input, integer, object, string } from "./schema.ts";

export const conditionSchema = enumOf(
  [
    "Scheduled",
    "Provisioned",
    "Staging",
    "Starting",
    "Running",
    "Killing",
    "Unreachable",
    "UnreachableInactive",
    "Error",
    "Failed",
    "Finished",
    "Killed",
    "Gone",
    "Dropped",
    "Unknown",
  ],
  "The state of an instance. `Scheduled` means that the instance is waiting for an offer.",
).named("Condition");

export const taskState = string("The Mesos task state, such as `TASK_RUNNING`.");

export const localVolume = object(
  {
    runSpecId: string("The ID of the app or pod."),
    containerPath: string("The path in the container."),
    uuid: string("The ID of the volume."),
    persistenceId: string("The Mesos persistence ID."),
  },
  "A persistent volume of an instance.",
).named("LocalVolume");

export const ipAddresses = array(
  object({ ipAddress: string("The address."), protocol: string("`IPv4` or `IPv6`.") }),
  "The IP addresses of the task.",
);

const healthCheckResult = object(
  {
    alive: boolean("Whether the last check passed."),
    consecutiveFailures: integer("The number of failures since the last success."),
    firstSuccess: timestamp("The time of the first success.").optional(),
    instanceId: string("The ID of the instance."),
    lastSuccess: timestamp("The time of the last success.").optional(),
    lastFailure: timestamp("The time of the last failure.").optional(),
    lastFailureCause: string("The reason for the last failure.").optional(),
  },
  "The result of one health check for one task.",
).named("HealthCheckResult");

const checkResult = object(
  {
    http: object({ statusCode: integer("The HTTP status.").optional() }, "The result of an HTTP check.").optional(),
    tcp: object({ succeeded: boolean("Whether the connection succeeded.").optional() }, "The result of a TCP check.").optional(),
    command: object({ exitCode: integer("The exit status.").optional() }, "The result of a command check.").optional(),
  },
  "The last result of the app's `check`.",
);

export const taskSchema = object(
  {
    ipAddresses,
    stagedAt: timestamp("The launch time. Absent after the task has terminated.").optional(),
    state: taskState,
    ports: array(integer(), "The host ports, in the order in which the app defines them. Empty after the task has terminated."),
    startedAt: timestamp("The time at which the task began running.").optional(),
    version: string("The app version that the task runs. Absent after the task has terminated.").optional(),
    id: string("The task ID."),
    appId: string("The ID of the app."),
    slaveId: string("The ID of the agent.").optional(),
    host: string("The host name of the agent."),
    region: string("The region of the agent.").optional(),
    zone: string("The zone of the agent.").optional(),
    role: string("The Mesos role of the task's resources."),
    healthCheckResults: array(healthCheckResult, "One result for each health check that has run."),
    checkResult: checkResult.optional(),
    heldBack: string(
      "The agent's explanation of why it is throttling the task. Present only while the task is throttled. Mesolite only.",
    ).optional(),
    unconfirmedSince: timestamp(
      "Present only while the task's agent is missing. The other fields then show the last known state. Mesolite only.",
    ).optional(),
    servicePorts: array(integer(), "The service ports of the app."),
    localVolumes: array(localVolume, "The persistent volumes of the instance."),
  },
  "A task of an app.",
).named("Task");

export const taskListSchema = object({ tasks: array(taskSchema, "The tasks.") }, "A list of tasks.").named("TaskList");

export const killedTaskSchema = object(
  { task: taskSchema.describe("The state of the task before it was killed. Absent if the instance has no task.").optional() },
  "A task that is being killed.",
).named("KilledTask");

export const taskIdsSchema = object({ ids: array(string(), "Task IDs or instance IDs.") }, "The tasks to kill.").named("TaskIds");

export const taskFailureSchema = object(
  {
    appId: string("The ID of the app or pod."),
    host: string("The host name of the agent."),
    message: string("The message of the task's last status update."),
    state: taskState,
    taskId: string("The task ID."),
    timestamp: timestamp("The time of the failure."),
    version: string("The version that the task ran."),
    slaveId: string("The ID of the agent.").optional(),
    startedAt: timestamp("The start time. Only for pods.").optional(),
  },
  "The most recent task failure.",
).named("TaskFailure");

export const readinessCheckResults = array(
  object(
    {
      name: string("The name of the readiness check."),
      ready: boolean("Whether the task has passed the check."),
      lastResponse: object(
        { status: integer("The HTTP status."), contentType: string("The content type."), body: string("The body.") },
        "The task's last HTTP response to the check. Present only if the check sets `preserveLastResponse`, and the caller may read logs.",
      ).optional(),
      taskId: string("The task ID.").optional(),
    },
    "The result of a readiness check for one task.",
  ).named("ReadinessCheckResult"),
  "The results of readiness checks. They exist only during a deployment.",
);

export type Condition = Infer<typeof conditionSchema>;
export type LocalVolume = Infer<typeof localVolume>;
export type HealthCheckResult = Infer<typeof healthCheckResult>;
export type Task = Infer<typeof taskSchema>;
export type TaskList = Infer<typeof taskListSchema>;
export type KilledTask = Infer<typeof killedTaskSchema>;
export type TaskIds = Input<typeof taskIdsSchema>;
export type TaskFailure = Infer<typeof taskFailureSchema>;
export type ReadinessCheckResult = Infer<typeof readinessCheckResults>[number];
