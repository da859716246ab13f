import type { scheduler, TaskState } from "@mesolite/wire";

const taskStates: readonly TaskState[] = [
  "TASK_STAGING",
  "TASK_STARTING",
  "TASK_RUNNING",
  "TASK_KILLING",
  "TASK_FINISHED",
  "TASK_FAILED",
  "TASK_KILLED",
  "TASK_ERROR",
  "TASK_LOST",
  "TASK_DROPPED",
  "TASK_UNREACHABLE",
  "TASK_GONE",
  "TASK_GONE_BY_OPERATOR",
  "TASK_UNKNOWN",
];

/** The metric names, without the prefix and the type suffix. Where Apache Marathon has the metric, the name is the same. */
const names = [
  "deployments",
  "deployments.dismissed",
  "deployments.finished",
  "drains.timed-out",
  "health-checks.failed",
  "mesos.calls.revive",
  "mesos.calls.suppress",
  "mesos.offer-operations.launch",
  "mesos.offer-operations.launch-group",
  "mesos.offer-operations.reserve",
  "mesos.offers.declined",
  "mesos.offers.incoming",
  "mesos.offers.used",
  "mesos.task-updates",
  "tasks.killed",
  "tasks.launched",
] as const;

/** The counters of GET /metrics. They start at 0 when this process becomes the leader. */
export type Counters = Record<(typeof names)[number], number> & {
  /** The number of status updates for each task state. */
  readonly byTaskState: Map<TaskState, number>;
};

export function newCounters(): Counters {
  const zeros = Object.fromEntries(names.map((name) => [name, 0])) as Record<(typeof names)[number], number>;
  return { ...zeros, byTaskState: new Map(taskStates.map((state) => [state, 0])) };
}

/** Returns the counters keyed by metric name. */
export function countersByName({ byTaskState, ...counters }: Counters): Record<string, number> {
  const updates = [...byTaskState].map(([state, count]) => [
    `mesos.task-updates.${state.toLowerCase().replaceAll("_", "-")}`,
    count,
  ]);
  // "deployments.started" is a second name, which dashboards may use.
  return { ...counters, "deployments.started": counters.deployments, ...Object.fromEntries(updates) };
}

const operations = {
  LAUNCH: "mesos.offer-operations.launch",
  LAUNCH_GROUP: "mesos.offer-operations.launch-group",
  RESERVE: "mesos.offer-operations.reserve",
} as const;

export function countCall(counters: Counters, { type, accept }: scheduler.Call): void {
  if (type === "REVIVE") counters["mesos.calls.revive"]++;
  if (type === "SUPPRESS") counters["mesos.calls.suppress"]++;
  for (const operation of accept?.operations ?? []) {
    const name = operations[operation.type as keyof typeof operations];
    if (name !== undefined) counters[name]++;
  }
}
