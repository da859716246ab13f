import type { TaskInfo } from "@mesolite/wire";

export interface Rank {
  readonly rank: number;
  /** The number of ranks of the run. */
  readonly size: number;
  readonly gang?: Gang | undefined;
}

/** How the members of a gang find each other. */
export interface Gang {
  /** The machine of each rank. */
  readonly hosts: readonly string[];
  /** The name or address at which each rank listens. */
  readonly addresses: readonly string[];
  /** On a network, the task name of each rank, from which its address follows. */
  readonly taskNames: readonly string[] | undefined;
  /** A free port of rank 0. */
  readonly port: number;
}

export function rankVariables({ rank, size, gang }: Rank, gpus: number): Readonly<Record<string, string>> {
  const variables = { MARATHON_JOB_RANK: String(rank), MARATHON_JOB_SIZE: String(size) };
  if (!gang) return variables;
  const [address = "", port] = [gang.addresses[0], String(gang.port)];
  return {
    ...variables,
    MARATHON_JOB_HOSTS: gang.hosts.join(","),
    MARATHON_JOB_ADDRESSES: gang.addresses.join(","),
    // PyTorch reads these four, and torchrun those with the prefix.
    MASTER_ADDR: address,
    MASTER_PORT: port,
    RANK: String(rank),
    WORLD_SIZE: String(size),
    PET_MASTER_ADDR: address,
    PET_MASTER_PORT: port,
    PET_NODE_RANK: String(rank),
    PET_NNODES: String(size),
    PET_NPROC_PER_NODE: String(Math.max(1, gpus)),
  };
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
