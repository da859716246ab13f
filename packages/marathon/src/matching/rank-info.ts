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

/** The label by which clients of the master can find the task of a rank. */
export function rankLabel({ rank }: Rank): Readonly<Record<string, string>> {
  return { MARATHON_JOB_RANK: String(rank) };
}

/** Adds labels that, unlike those of the definition, do not become environment variables. */
export function withLabels(task: TaskInfo, added: Readonly<Record<string, string>> | undefined): TaskInfo {
  if (!added) return task;
  const kept = (task.labels?.labels ?? []).filter(({ key }) => !Object.hasOwn(added, key));
  return { ...task, labels: { labels: [...kept, ...Object.entries(added).map(([key, value]) => ({ key, value }))] } };
}
