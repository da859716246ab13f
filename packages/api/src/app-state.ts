/** The state of an app or pod in one word, as the CLI and the web UI show it. */
import type { Restarts, Rollout } from "./history.ts";
import type { PodInstanceStatus, PodStatus } from "./pods.ts";

/** The app states, in display order. */
export const appStates = [
  "running",
  "deploying",
  "waiting",
  "failed",
  "crashing",
  "delayed",
  "unhealthy",
  "unconfirmed",
  "unreachable",
  "complete",
  "scheduled",
  "suspended",
] as const;
export type AppState = (typeof appStates)[number];

/** The `embed` values that provide the facts for {@link appState}, in requests for apps and for the status of pods. */
export const appStateEmbeds = ["unreachable", "restarts", "rollout"] as const;

/** The fields of an app that determine its state. Apache Marathon lacks the Mesolite fields, which makes the state less exact. */
export interface AppStateFacts {
  readonly instances: number;
  readonly onEveryAgent?: boolean | undefined;
  readonly schedule?: unknown;
  readonly ended?: { readonly complete: number; readonly failed: number } | undefined;
  readonly tasksRunning?: number | undefined;
  readonly tasksStaged?: number | undefined;
  readonly tasksUnhealthy?: number | undefined;
  readonly tasksUnreachable?: number | undefined;
  readonly tasksUnconfirmed?: number | undefined;
  /** Used only if the two counts above are absent. */
  readonly tasks?: readonly { readonly state?: string | undefined; readonly unconfirmedSince?: string | undefined }[] | undefined;
  readonly restarts?: Restarts | undefined;
  readonly rollout?: Rollout | undefined;
  /** Used only if `rollout` is absent. */
  readonly deployments?: readonly unknown[] | undefined;
}

/** The fields of the app's item in the launch queue that determine its state. */
export interface QueueFacts {
  readonly count: number;
  readonly delay: { readonly timeLeftSeconds: number };
  readonly since?: string | undefined;
  readonly processedOffersSummary?: { readonly unusedOffersCount: number } | undefined;
}

/**
 * How long a new app may go without an offer before it is shown as waiting. If the cluster has capacity, an offer arrives within
 * a second.
 */
const offerTimeoutMs = 10_000;

/** Returns the most important state that applies to the app itself, regardless of the other apps in its deployment. */
export function appState(app: AppStateFacts, queued: QueueFacts | undefined, nowMs: number): AppState {
  const { tasksRunning = 0, tasksStaged = 0, tasksUnhealthy = 0, tasks = [] } = app;
  const instances = wantedInstances(app);
  const rollout = app.rollout ?? (app.deployments?.length ? "active" : "none");
  const isDeploying = rollout === "active" || rollout === "paused";
  const launched = tasksRunning + tasksStaged;
  if (app.tasksUnconfirmed ?? tasks.some(({ unconfirmedSince }) => unconfirmedSince !== undefined)) return "unconfirmed";
  if (app.ended?.failed) return "failed";
  if (app.ended && instances === 0 && launched === 0) return "complete";
  if (app.restarts?.isCrashing) return "crashing";
  if (queued && queued.delay.timeLeftSeconds > 0) return "delayed";
  if (tasksUnhealthy > 0) return "unhealthy";
  if (queued && queued.count > 0 && (!isDeploying || lacksOffers(queued, nowMs))) return "waiting";
  if (isDeploying) return "deploying";
  if (instances === 0 && launched === 0) return app.onEveryAgent ? "waiting" : app.schedule ? "scheduled" : "suspended";
  if (tasksRunning > 0 && (launched >= instances || queued)) return "running";
  // Instances are missing, but none is queued for launch. They are on unreachable agents, where they may still be running, or they
  // wait for an earlier step of the deployment, or they are starting or stopping.
  if (app.tasksUnreachable ?? tasks.some(({ state }) => state === "TASK_UNREACHABLE")) return "unreachable";
  return rollout === "blocked" ? "waiting" : "deploying";
}

/** Returns the number of instances without those that are complete. */
export function wantedInstances({ instances, ended }: Pick<AppStateFacts, "instances" | "ended">): number {
  return Math.max(0, instances - (ended?.complete ?? 0));
}

function lacksOffers({ since, processedOffersSummary }: QueueFacts, nowMs: number): boolean {
  const isRefused = (processedOffersSummary?.unusedOffersCount ?? 0) > 0;
  return isRefused || (since !== undefined && nowMs - Date.parse(since) > offerTimeoutMs);
}

/** Returns the facts for {@link appState} of a pod. The counts refer to instances, not to containers. */
export function podStateFacts({ spec, instances, restarts, rollout }: PodStatus): AppStateFacts {
  const count = (matches: (instance: PodInstanceStatus) => boolean): number => instances.filter(matches).length;
  return {
    instances: spec.scaling.instances,
    tasksStaged: count(({ status }) => status === "STAGING"),
    tasksRunning: count((one) => one.status === "STABLE" || (one.status === "DEGRADED" && !isUnreachable(one))),
    tasksUnhealthy: count((one) => one.status === "DEGRADED" && !isUnreachable(one) && failsHealthCheck(one)),
    tasksUnreachable: count(isUnreachable),
    tasksUnconfirmed: count(({ unconfirmedSince }) => unconfirmedSince !== undefined),
    restarts,
    rollout,
  };
}

function isUnreachable({ containers }: PodInstanceStatus): boolean {
  return containers.some(({ status }) => status === "TASK_UNREACHABLE");
}

/** An instance is also DEGRADED while the first result of a health check is pending. */
function failsHealthCheck({ containers }: PodInstanceStatus): boolean {
  return containers.some(({ conditions }) =>
    conditions.some(({ value, reason }) => value === "false" && reason === "health-reported-by-mesos"),
  );
}
