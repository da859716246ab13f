/** The measured resource usage of tasks, apps and agents, now and in the last 24 hours. */
import { array, type Infer, integer, number, object, string } from "./schema.ts";

const amounts = object(
  {
    cpus: number("CPU cores.").optional(),
    memMiB: number("Memory in MiB. Used memory is the resident set and shared memory, without the page cache.").optional(),
    diskMiB: number("Disk space in MiB, including persistent volumes.").optional(),
  },
  "Amounts of resources. A resource that was not measured is absent.",
).named("UsageAmounts");
export type UsageAmounts = Infer<typeof amounts>;

const allocatedAndUsed = {
  allocated: amounts.describe("The resources that the tasks requested."),
  used: amounts.describe("The resources that the tasks consume. `cpus` is the average since an earlier sample."),
};

const taskUsageSchema = object(
  {
    taskId: string("The ID of the task. The tasks of a custom executor are reported together, under the executor's ID."),
    frameworkId: string("The ID of the framework."),
    executorId: string("The ID of the executor, which the containers of a pod instance share."),
    appId: string("The ID of the app or pod, or the path of the job. Absent for tasks of other frameworks.").optional(),
    agentId: string("The ID of the agent."),
    hostname: string("The host name of the agent."),
    ...allocatedAndUsed,
    cpuSeconds: number("The CPU time that the task has consumed since it started.").optional(),
  },
  "The resource usage of a running task.",
).named("TaskUsage");
export type TaskUsage = Infer<typeof taskUsageSchema>;

const unavailable = array(
  object({ agentId: string("The ID of the agent."), error: string("Why the request to the agent failed.") }),
  "The agents that did not respond. Their tasks are missing from the amounts.",
);
export type UnavailableAgent = Infer<typeof unavailable>[number];

/** The response of an agent's GET /monitor/usage. */
export interface AgentUsage {
  readonly agentId: string;
  readonly hostname: string;
  readonly sampledAtMs: number;
  /** The resources that the agent offers. */
  readonly total: UsageAmounts;
  /** `allocated`, `used` and `taskCount` cover all tasks, including those that the caller may not view. */
  readonly allocated: UsageAmounts;
  readonly used: UsageAmounts;
  readonly taskCount: number;
  /** Absent with `?tasks=false`. */
  readonly tasks?: readonly TaskUsage[] | undefined;
}

/** The response of the master's GET /monitor/usage. */
export interface ClusterUsage {
  readonly allocated: UsageAmounts;
  readonly used: UsageAmounts;
  /** The agents that responded, without their tasks. */
  readonly agents: readonly AgentUsage[];
  readonly unavailable: readonly UnavailableAgent[];
}

export const appsUsageSchema = object(
  {
    ...allocatedAndUsed,
    apps: array(
      object({
        id: string("The ID of the app or pod, or the path of the job."),
        taskCount: integer("The number of running tasks that the agents reported."),
        ...allocatedAndUsed,
      }),
      "The apps, pods and jobs that have running tasks.",
    ),
    tasks: array(taskUsageSchema, "The tasks. Present with `tasks=true`.").optional(),
    unavailable,
  },
  "The current resource usage of apps.",
).named("AppsUsage");
export type AppsUsage = Infer<typeof appsUsageSchema>;

/** The length of the intervals of the history. */
export const usageStepMs = 5 * 60_000;

export const usagePeriods = {
  day: { stepMs: usageStepMs, lengthMs: 86_400_000 },
  month: { stepMs: 2 * 3_600_000, lengthMs: 30 * 86_400_000 },
} as const;
export type UsagePeriod = keyof typeof usagePeriods;

const trafficPointSchema = object({
  atMs: integer("The start of the interval, in milliseconds since the epoch."),
  requests: number("The number of HTTP requests."),
  errors: number("The number of responses with a status from 500."),
  timed: number("The number of requests without long-lived ones, such as WebSockets."),
  seconds: number("The total duration of the timed requests."),
});
export type TrafficPoint = Infer<typeof trafficPointSchema>;

/** A proxy's counters for each service since it started. */
export interface TrafficCounts {
  readonly startedAtMs: number;
  readonly services: Readonly<Record<string, readonly [requests: number, errors: number, timed: number, seconds: number]>>;
}

const pointSchema = object({
  atMs: integer("The start of the interval, in milliseconds since the epoch."),
  allocated: amounts.describe("The average of the allocated CPUs and memory."),
  used: amounts.describe("The average of the used CPUs and memory."),
});
export type UsagePoint = Infer<typeof pointSchema>;

export const usageHistorySchema = object(
  {
    stepMs: integer("The length of an interval, in milliseconds."),
    untilMs: integer("The current time, in milliseconds since the epoch."),
    points: array(pointSchema, "The intervals that have samples, oldest first."),
    traffic: array(trafficPointSchema, "The intervals in which the proxies had requests for the app, oldest first.").optional(),
    unavailable: unavailable.optional(),
  },
  "The resource usage of the last 24 hours or 30 days.",
).named("UsageHistory");
export type UsageHistory = Infer<typeof usageHistorySchema>;

export const scrapeTargetsSchema = array(
  object({
    targets: array(string(), "The `host:port` to scrape."),
    labels: object(
      {
        daemon: string("`master`, `agent`, `marathon`, `dns` or `proxy`."),
        instance: string("The `host:port` of the daemon."),
        agent_id: string("The ID of an agent.").optional(),
        __scheme__: string("`http` or `https`."),
        __metrics_path__: string("The path of the metrics."),
      },
      "The labels of the target.",
    ),
  }),
  "Targets in the format of Prometheus's HTTP service discovery.",
);
export type ScrapeTarget = Infer<typeof scrapeTargetsSchema>[number];

export const usageResources = ["cpus", "memMiB", "diskMiB"] as const;

/** Sums each resource, rounded to three decimals. A resource is absent from the sum if it is absent from all amounts. */
export function sumAmounts(all: Iterable<UsageAmounts>): UsageAmounts {
  const sum: { -readonly [Name in keyof UsageAmounts]: UsageAmounts[Name] } = {};
  for (const one of all)
    for (const name of usageResources) {
      const value = one[name];
      if (typeof value === "number") sum[name] = Math.round(((sum[name] ?? 0) + value) * 1000) / 1000;
    }
  return sum;
}
