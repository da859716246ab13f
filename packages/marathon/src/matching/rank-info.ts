import type { TaskInfo } from "@mesolite/wire";

export interface Rank {
  readonly rank: number;
  /** The number of ranks of the run. */
  readonly size: number;
  /** For a gang, the host of each rank. */
  readonly hosts?: readonly string[] | undefined;
}

export function rankVariables({ rank, size, hosts }: Rank): Readonly<Record<string, string>> {
  const variables = { MARATHON_JOB_RANK: String(rank), MARATHON_JOB_SIZE: String(size) };
  return hosts ? { ...variables, MARATHON_JOB_HOSTS: hosts.join(",") } : variables;
}

/** Adds the rank as a label, by which clients of the master can find the task of a rank. */
export function withRankLabel(task: TaskInfo, { rank }: Rank): TaskInfo {
  return { ...task, labels: { labels: [...(task.labels?.labels ?? []), { key: "MARATHON_JOB_RANK", value: String(rank) }] } };
}
