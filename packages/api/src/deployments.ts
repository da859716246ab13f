/** Deployments. */
import { timestamp } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, integer, number, object, string } from "./schema.ts";
import { drainWaitFields } from "./services.ts";
import { conditionSchema, readinessCheckResults } from "./tasks.ts";

export const deploymentResultSchema = object(
  { version: timestamp("The new version."), deploymentId: string("The ID of the deployment.") },
  "The deployment that carries out a change.",
).named("DeploymentResult");

const appActions = ["StartApplication", "StopApplication", "ScaleApplication", "RestartApplication"] as const;

const action = object(
  {
    action: enumOf([...appActions, "StartPod", "StopPod", "ScalePod", "RestartPod"], "What the deployment does."),
    app: string("The ID of the app. Absent for a pod.").optional(),
    pod: string("The ID of the pod. Absent for an app.").optional(),
  },
  "An action on one app or pod.",
).named("DeploymentAction");

export const deploymentStepSchema = object(
  { actions: array(action, "The actions, which run concurrently.") },
  "A step of a deployment.",
).named("DeploymentStep");

export const deploymentSteps = array(deploymentStepSchema, "The steps, which run one after another.");

const waitCounts = object(
  {
    offer: integer("The number of instances that are waiting for an offer.").optional(),
    start: integer("The number of instances whose task is starting.").optional(),
    health: integer("The number of instances that are not healthy yet.").optional(),
    readiness: integer("The number of instances that are not ready yet.").optional(),
    end: integer("The number of instances that are being stopped.").optional(),
    replacement: integer("The number of old instances that have not been replaced yet.").optional(),
    agent: integer("The number of instances on unreachable agents.").optional(),
  },
  "The number of instances that the deployment is waiting for, by reason.",
);

const instanceWait = object(
  {
    id: string("The instance ID."),
    taskId: string("The task ID.").optional(),
    host: string("The host name of the agent.").optional(),
    condition: conditionSchema,
    sinceMs: number("The time of the last change of `condition`, in milliseconds since the epoch."),
    healthy: boolean("The result of the health checks, if any.").optional(),
    waitsFor: enumOf(
      ["offer", "start", "health", "readiness", "end", "replacement", "agent"],
      "Why the deployment is waiting for this instance. The values are the keys of `counts`.",
    ),
    readiness: array(
      object({
        name: string("The name of the check."),
        ready: boolean("Whether the check has passed."),
        problem: string("Why the last attempt failed.").optional(),
      }),
      "The results of readiness checks.",
    ),
    draining: object(drainWaitFields, "Present while the kill of the instance waits for DNS servers or proxies.").optional(),
  },
  "An instance that a deployment waits for.",
).named("InstanceWait");

const appWait = object(
  {
    app: string("The ID of the app or pod."),
    action: enumOf(appActions, "The deployment action that has not finished yet. Pods use the same action names as apps."),
    wanted: integer("The target number of instances."),
    counts: waitCounts,
    instances: array(instanceWait, "The instances that the deployment is waiting for. Only the first 20 are listed."),
  },
  "An app or pod that a deployment waits for.",
).named("AppWait");

/** These fields are returned only with `?embed=waitsFor`, because Marathon's strict clients reject unknown keys. */
const progress = {
  isPaused: boolean("Whether the deployment is paused until its canary instances are promoted.").optional(),
  promotesItself: boolean("Whether the pause ends automatically.").optional(),
  isRollback: boolean("Whether the deployment rolls back an earlier change.").optional(),
  principal: string("The principal that started the deployment. Absent if it is unknown.").optional(),
  pausedApps: array(string(), "The apps whose canary instances are waiting to be promoted.").optional(),
  waitsFor: array(appWait, "The apps that the current step is waiting for. Only the first 20 are listed.").optional(),
};

export const deploymentSchema = object(
  {
    id: string("The ID of the deployment."),
    version: timestamp("The version that is being deployed."),
    affectedApps: array(string(), "The IDs of the apps that change."),
    affectedPods: array(string(), "The IDs of the pods that change."),
    steps: deploymentSteps,
    currentActions: array(action.extend({ readinessCheckResults }), "The actions of the current step."),
    currentStep: integer("The number of the current step, starting at 1."),
    totalSteps: integer("The number of steps."),
    ...progress,
  },
  "A deployment in progress. The fields `isPaused`, `promotesItself`, `isRollback`, `principal`, `pausedApps` and `waitsFor` are returned only with `embed=waitsFor`.",
).named("Deployment");

export type DeploymentResult = Infer<typeof deploymentResultSchema>;
export type DeploymentAction = Infer<typeof action>;
export type DeploymentStep = Infer<typeof deploymentStepSchema>;
export type InstanceWait = Infer<typeof instanceWait>;
export type AppWait = Infer<typeof appWait>;
export type Deployment = Infer<typeof deploymentSchema>;
