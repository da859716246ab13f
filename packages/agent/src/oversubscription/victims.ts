import { toMillis } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import { revocableCpus } from "../containers/revocable-cpus.ts";
import { terminateCustom } from "../executors/custom/shutdown.ts";
import { preemptTask } from "../executors/kill-task.ts";
import type { AgentState } from "../state/agent-state.ts";
import { configOfExecutor } from "../state/config.ts";
import type { ExecutorRecord } from "../state/executor-record.ts";
import { findExecutor, isOpen } from "../state/executor-table.ts";
import { taskIdOf, type TaskRun } from "../state/task-run.ts";
import type { Turn } from "../state/turn.ts";
import { killGraceMs } from "../tasks/kill-policy.ts";
import { runOfTask } from "../updates/task-updates.ts";

/** The unit of eviction: a task, a task group, or an executor that has revocable resources itself, with all its tasks. */
export interface Victim {
  readonly executor: ExecutorRecord | undefined;
  readonly runs: TaskRun[];
  /** The revocable CPUs, in thousandths. */
  cpuMillis: number;
  readonly launchedAtMs: number;
}

function hasRevocable(resources: readonly Resource[] = []): boolean {
  return resources.some((resource) => resource.revocable);
}

/** Lists everything that holds revocable resources and is not already being killed. */
export function revocableWork({ frameworks }: AgentState): readonly Victim[] {
  return [...frameworks.values()].flatMap(({ executors, runs }) => {
    const victims = new Map<string, Victim>();
    for (const executor of executors.values()) {
      const { executorId, info, launchedAtMs } = executor;
      if (!isOpen(executor) || executor.kill || !hasRevocable(info.resources)) continue;
      const cpuMillis = toMillis(revocableCpus(info.resources));
      victims.set(`executor/${executorId}`, { executor, runs: [], cpuMillis, launchedAtMs });
    }
    for (const run of runs.values()) {
      const isCommand = run.kind === "command";
      if (!isOpen(run) || run.kill || (!isCommand && executors.get(run.executorId)?.kill)) continue;
      const { resources } = run.task.info;
      const key = `task/${run.group ?? taskIdOf(run)}`;
      let victim = (isCommand ? undefined : victims.get(`executor/${run.executorId}`)) ?? victims.get(key);
      if (!victim) {
        if (!hasRevocable(resources)) continue;
        victim = { executor: undefined, runs: [], cpuMillis: 0, launchedAtMs: run.launchedAtMs };
        victims.set(key, victim);
      }
      victim.runs.push(run);
      victim.cpuMillis += toMillis(revocableCpus(resources));
    }
    // A default executor exits by itself after its last task.
    return [...victims.values()].filter(({ executor, runs: open }) => open.length > 0 || executor?.kind === "custom");
  });
}

/** Chooses as few victims as possible that free `neededMillis` together. Among such sets, it prefers the youngest victims. */
export function chooseVictims<Candidate extends Pick<Victim, "cpuMillis" | "launchedAtMs">>(
  candidates: readonly Candidate[],
  neededMillis: number,
): readonly Candidate[] {
  const bySize = candidates.filter(({ cpuMillis }) => cpuMillis > 0).sort((a, b) => b.cpuMillis - a.cpuMillis);
  const chosen: Candidate[] = [];
  for (let missing = neededMillis; missing > 0 && bySize.length > 0;) {
    // The largest candidates form a smallest set. Its last member can be replaced by any candidate that covers the remainder.
    let remainder = missing;
    for (const { cpuMillis } of bySize) {
      if (cpuMillis >= remainder) break;
      remainder -= cpuMillis;
    }
    const sufficient = bySize.filter(({ cpuMillis }) => cpuMillis >= remainder);
    if (sufficient.length === 0) return [...chosen, ...bySize];
    const youngest = sufficient.reduce((best, one) => (one.launchedAtMs >= best.launchedAtMs ? one : best));
    bySize.splice(bySize.indexOf(youngest), 1);
    chosen.push(youngest);
    missing -= youngest.cpuMillis;
  }
  return chosen;
}

export function evict(turn: Turn, { executor, runs }: Victim, message: string): void {
  const { state } = turn;
  for (const listed of runs) {
    const run = runOfTask(state, listed.frameworkId, taskIdOf(listed)); // Killing one task may have changed the others.
    if (run && isOpen(run) && !run.kill) preemptTask(turn, run, message);
  }
  const custom = executor?.kind === "custom" && findExecutor(state, executor.frameworkId, executor.executorId);
  if (!custom) return;
  const config = configOfExecutor(state.config, custom.info);
  // An executor that has requested a grace period gets no more than that.
  const graces = custom.info.shutdown_grace_period ? [] : runs.map((run) => killGraceMs(config, run.task.info, undefined));
  terminateCustom(turn, custom, "requested", Math.max(config.executorShutdownGracePeriodMs, ...graces));
}
