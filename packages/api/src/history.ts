/** The durable history of apps and pods, and their restart counts. */
import { timestamp } from "./definition-parts.ts";
import { array, boolean, enumOf, type Infer, integer, object, string } from "./schema.ts";

export const historyKinds = ["change", "scaling", "deployment", "failure", "health", "placement"] as const;
export type HistoryKind = (typeof historyKinds)[number];

/** The kind of each entry code. The history has a separate limit for each kind. */
export const historyKindOf = {
  created: "change",
  updated: "change",
  restarted: "change",
  rolledBack: "change",
  deleted: "change",
  scaled: "scaling",
  autoscaled: "scaling",
  deployed: "deployment",
  deploymentStopped: "deployment",
  promoted: "deployment",
  completed: "deployment",
  taskFailed: "failure",
  unhealthy: "health",
  healthy: "health",
  killed: "placement",
  preempted: "placement",
  moved: "placement",
} as const satisfies Readonly<Record<string, HistoryKind>>;
export type HistoryCode = keyof typeof historyKindOf;

/** The number of entries in a response without `limit`, and the highest `limit`. */
export const defaultHistoryLimit = 200;
export const maxHistoryLimit = 10_000;

const historyEntry = object(
  {
    id: integer("The ID of the entry. A later entry has a higher ID, also after a failover."),
    timestamp: timestamp("The time of the event."),
    appId: string("The ID of the app or pod."),
    kind: enumOf(historyKinds, "The category of the event."),
    code: enumOf(Object.keys(historyKindOf) as HistoryCode[], "What happened."),
    message: string("A description in English. It omits the app ID, the principal and the task ID."),
    detail: string("The free text in `message`, such as the message of a status update. At most 500 characters.").optional(),
    principal: string("The principal whose request caused the event. Absent without authentication.").optional(),
    version: string("The version of the app or pod.").optional(),
    deploymentId: string("The ID of the deployment.").optional(),
    fields: array(string(), "The names of the top-level fields that changed.").optional(),
    from: integer("The previous number of instances.").optional(),
    to: integer("The new number of instances.").optional(),
    count: integer("The number of tasks, if one request killed several.").optional(),
    taskId: string("The task ID. For a pod, the task of one container.").optional(),
    agentId: string("The ID of the task's agent.").optional(),
    host: string("The host name of the task's agent.").optional(),
    state: string("The state in which the task failed, such as `TASK_FAILED`.").optional(),
    reason: string(
      "The reason of the status update, such as `REASON_CONTAINER_LIMITATION_MEMORY`. For `deploymentStopped`: `cancelled`, `deadlineExceeded`, `rolledBack`, `stepFailed`, `superseded` or `taskFailed`.",
    ).optional(),
  },
  "An event in the history of an app or pod.",
).named("HistoryEntry");

export const restartsSchema = object(
  {
    count: integer("The number of instances that were restarted after a failure since the app or pod was created."),
    lastAt: timestamp("The time of the last such failure.").optional(),
    isCrashing: boolean(
      "Whether the current configuration is in a crash loop. This stays true while a task that is likely to fail again is running.",
    ),
  },
  "The restarts of an app or pod. Returned only with `embed=restarts`. Mesolite only.",
).named("Restarts");

export const rolloutSchema = enumOf(
  ["none", "active", "paused", "blocked"],
  "The app's own part of a deployment. `none`: nothing is left to do for this app. `paused`: its canaries are waiting for promotion. `blocked`: an earlier step is waiting for other apps. Returned only with `embed=rollout`. Mesolite only.",
);

export const historySchema = object(
  {
    entries: array(historyEntry, "The entries, oldest first."),
    hasMore: boolean("Whether `limit` omitted entries: newer entries if the request has `after`, and otherwise older entries."),
    restarts: restartsSchema.describe("The restarts, if `app` names an existing app or pod.").optional(),
  },
  "The stored events of apps and pods.",
).named("History");

export type HistoryEntry = Infer<typeof historyEntry>;
export type History = Infer<typeof historySchema>;
export type Restarts = Infer<typeof restartsSchema>;
export type Rollout = Infer<typeof rolloutSchema>;
