import { isTerminal } from "@mesolite/wire";
import type { ExecutorRecord } from "../state/executor.ts";
import type { TaskRecord } from "../state/task.ts";
import type { UsageMeter } from "../state/usage.ts";
import type { Turn } from "../turn.ts";
import { recordedUntilMs } from "./checkpoint.ts";
import { addResourceMillis, type Holder, scheduleFlush, settleMeter } from "./meters.ts";
import { noAmounts, rowKey } from "./rows.ts";

/**
 * Adds the usage that no master has recorded for an agent that reregisters after a failover. The timestamps of a task's statuses
 * show when it started and stopped. An executor has no statuses, so it counts from the start of its oldest task.
 */
export function countFailoverGap(
  turn: Turn,
  agentId: string,
  tasks: readonly TaskRecord[],
  executors: readonly ExecutorRecord[],
): void {
  const { state, nowMs } = turn;
  if (!state.usage.isEnabled) return;
  const gapStartMs = recordedUntilMs(state, agentId);
  // Holders that span the same period share a meter. Most of them span the whole gap.
  const periods = new Map<string, { readonly meter: UsageMeter; readonly untilMs: number }>();
  const add = ({ frameworkId, role, resources }: Holder, startedMs: number, stoppedMs: number): void => {
    const [sinceMs, untilMs] = [Math.max(gapStartMs, startedMs), Math.min(nowMs, stoppedMs)];
    if (sinceMs >= untilMs) return;
    const key = `${sinceMs} ${untilMs} ${rowKey(role, frameworkId)}`;
    let period = periods.get(key);
    if (!period) periods.set(key, (period = { meter: { frameworkId, role, heldMillis: noAmounts(), sinceMs }, untilMs }));
    addResourceMillis(period.meter.heldMillis, resources);
  };
  const executorStartsMs = new Map<string, number>();
  for (const task of tasks) {
    const startedMs = millisOf(task.statuses[0]?.timestamp) ?? nowMs;
    add(task, startedMs, isTerminal(task.state) ? (millisOf(task.statuses.at(-1)?.timestamp) ?? startedMs) : nowMs);
    if (task.executorId === "") continue;
    const key = `${task.frameworkId}/${task.executorId}`;
    executorStartsMs.set(key, Math.min(startedMs, executorStartsMs.get(key) ?? nowMs));
  }
  for (const executor of executors) add(executor, executorStartsMs.get(`${executor.frameworkId}/${executor.id}`) ?? nowMs, nowMs);
  for (const { meter, untilMs } of periods.values()) settleMeter(turn, meter, untilMs);
  if (periods.size > 0) scheduleFlush(turn);
}

function millisOf(seconds: number | undefined): number | undefined {
  return seconds !== undefined && Number.isFinite(seconds) ? Math.round(seconds * 1000) : undefined;
}
