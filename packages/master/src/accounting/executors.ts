import type { ExecutorRecord } from "../state/executor.ts";
import type { MasterState } from "../state/master-state.ts";
import type { Turn } from "../turn.ts";
import { startMetering, stopMetering } from "../usage/meters.ts";
import { release, use } from "./agents.ts";
import { syncExecutorCount } from "./offer-ban.ts";

export function findExecutor(
  state: MasterState,
  agentId: string,
  frameworkId: string,
  executorId: string,
): ExecutorRecord | undefined {
  return state.executors.get(agentId)?.get(frameworkId)?.get(executorId);
}

/** Returns the executors on an agent, optionally only those of one framework. */
export function executorsOnAgent(state: MasterState, agentId: string, ofFramework?: string): ExecutorRecord[] {
  const result: ExecutorRecord[] = [];
  for (const [frameworkId, byId] of state.executors.get(agentId) ?? []) {
    if (ofFramework !== undefined && frameworkId !== ofFramework) continue;
    for (const executor of byId.values()) result.push(executor);
  }
  return result;
}

/** Adds an executor. The allocator must already have charged its resources to the framework. */
export function addExecutor(turn: Turn, executor: ExecutorRecord): void {
  const { executors } = turn.state;
  let byFramework = executors.get(executor.agentId);
  if (!byFramework) executors.set(executor.agentId, (byFramework = new Map()));
  let byId = byFramework.get(executor.frameworkId);
  if (!byId) byFramework.set(executor.frameworkId, (byId = new Map()));
  byId.set(executor.id, executor);
  syncExecutorCount(turn, executor.agentId);
  startMetering(turn, executor);
  use(turn, executor.agentId, executor.resources);
}

export function removeExecutor(turn: Turn, executor: ExecutorRecord): void {
  const byFramework = turn.state.executors.get(executor.agentId);
  const byId = byFramework?.get(executor.frameworkId);
  byId?.delete(executor.id);
  if (byId?.size === 0) byFramework?.delete(executor.frameworkId);
  if (byFramework?.size === 0) turn.state.executors.delete(executor.agentId);
  syncExecutorCount(turn, executor.agentId);
  stopMetering(turn, executor);
  release(turn, executor.frameworkId, executor.agentId, executor.resources);
}
