/** Deployments. */
import { timestamp } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, integer, number, object, string } from "./schema.ts";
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
    offer: integer("Instances that wait for an offer.").optional(),
    start: integer("Instances whose task is starting.").optional(),
    health: integer("Instances that are not healthy yet.").optional(),
    readiness: integer("Instances that are not ready yet.").optional(),
    end: integer("Instances that are being stopped.").optional(),
    replacement: integer("Old instances that have not been replaced yet.").optional(),
    agent: integer("Instances on an unreachable agent.").optional(),
  },
  "The number of instances for each reason.",
);

const instanceWait = object(
  {
    id: string("The instance ID."),
    taskId: string("The task ID.").optional(),
    host: string("The host name of the agent.").optional(),
    condition: conditionSchema,
    sinceMs: number("The time of the last change of `condition`, in milliseconds since the epoch."),
    healthy: boolean("The result of the health checks, if any.").optional(),
    waitsFor: enumOf(["offer", "start", "health", "readiness", "end", "replacement", "agent"], "The reason, as in `counts`."),
    readiness: array(
      object({
        name: string("The name of the check."),
        ready: boolean("Whether the check has passed."),
        problem: string("Why the last attempt failed.").optional(),
      }),
      "The results of readiness checks.",
    ),
  },
  "An instance that a deployment waits for.",
).named("InstanceWait");

const appWait = object(
  {
    app: string("The ID of the app or pod."),
    action: enumOf(appActions, "The unfinished action. Pods use the same names here."),
    wanted: integer("The target number of instances."),
    counts: waitCounts,
    instances: array(instanceWait, "The first 20 instances."),
  },
  "An app or pod that a deployment waits for.",
).named("AppWait");

/** These fields are returned only with `?embed=waitsFor`, because Marathon's strict clients reject unknown keys. */
const progress = {
  isPaused: boolean("Whether the deployment waits for its canaries to be promoted.").optional(),
  promotesItself: boolean("Whether the pause ends automatically.").optional(),
  isRollback: boolean("Whether the deployment rolls back an earlier change.").optional(),
  pausedApps: array(string(), "The apps whose canaries wait for a promotion.").optional(),
  waitsFor: array(appWait, "The first 20 apps that the current step waits for.").optional(),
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
  "A deployment in progress. The fields from `isPaused` on require `embed=waitsFor`.",
).named("Deployment");

export type DeploymentResult = Infer<typeof deploymentResultSchema>;
export type DeploymentAction = Infer<typeof action>;
export type DeploymentStep = Infer<typeof deploymentStepSchema>;
export type InstanceWait = Infer<typeof instanceWait>;
export type AppWait = Infer<typeof appWait>;
export type Deployment = Infer<typeof deploymentSchema>;
