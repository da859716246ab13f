import type { Agent, Cluster, Framework } from "./cluster.ts";
import { type Amounts, isTerminal } from "./tasks.ts";

export const kinds = ["cpus", "mem", "disk", "gpus"] as const;
export type Kind = (typeof kinds)[number];

export interface Capacity {
  readonly total: Amounts;
  readonly allocated: Amounts;
  readonly offered: Amounts;
}

const nothing: Amounts = { cpus: 0, gpus: 0, mem: 0, disk: 0 };

/** Returns the total, allocated and offered resources of the cluster or of one agent. */
export function capacityOf(cluster: Cluster, only?: Agent): Capacity {
  const [total, allocated, offered] = [{ ...nothing }, { ...nothing }, { ...nothing }];
  for (const agent of only ? [only] : cluster.agents.values()) {
    add(total, agent.total);
    add(allocated, agent.used);
  }
  for (const { agentId, amounts } of cluster.offers.values()) if (!only || only.id === agentId) add(offered, amounts);
  return { total, allocated, offered };
}

function add(sum: { -readonly [K in Kind]: number }, amounts: Amounts): void {
  for (const kind of kinds) sum[kind] += amounts[kind];
}

export interface FrameworkShare {
  readonly framework: Framework;
  readonly tasks: number;
  readonly held: Amounts;
  /** The framework's dominant share of the cluster, from 0 to 1. */
  readonly share: number;
}

/** Lists the frameworks that have not completed, with the resources of their tasks, largest share first. */
export function frameworkShares({ frameworks, tasks }: Cluster, total: Amounts): readonly FrameworkShare[] {
  const sums = new Map<string, { tasks: number; held: { -readonly [K in Kind]: number } }>();
  for (const [row, frameworkId] of tasks.frameworkId.entries()) {
    if (isTerminal(tasks.state[row] ?? "")) continue;
    let sum = sums.get(frameworkId);
    if (!sum) sums.set(frameworkId, (sum = { tasks: 0, held: { ...nothing } }));
    sum.tasks++;
    sum.held.cpus += tasks.cpus[row] ?? 0;
    sum.held.gpus += tasks.gpus[row] ?? 0;
    sum.held.mem += tasks.mem[row] ?? 0;
    sum.held.disk += tasks.disk[row] ?? 0;
  }
  return [...frameworks.values()]
    .filter(({ state }) => state !== "completed")
    .map((framework) => {
      const { tasks: count, held } = sums.get(framework.id) ?? { tasks: 0, held: nothing };
      return { framework, tasks: count, held, share: Math.max(...kinds.map((kind) => ratio(held[kind], total[kind]))) };
    })
    .sort((a, b) => b.share - a.share || b.tasks - a.tasks || (a.framework.name < b.framework.name ? -1 : 1));
}

export function ratio(part: number, whole: number): number {
  return whole > 0 ? part / whole : 0;
}

/** Maps each agent to the rows of its non-terminal tasks. */
export function tasksByAgent({ tasks }: Cluster): ReadonlyMap<string, readonly number[]> {
  const byAgent = new Map<string, number[]>();
  for (const [row, agentId] of tasks.agentId.entries()) {
    if (isTerminal(tasks.state[row] ?? "")) continue;
    const known = byAgent.get(agentId);
    if (known) known.push(row);
    else byAgent.set(agentId, [row]);
  }
  return byAgent;
}
