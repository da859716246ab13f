import type { TaskState, TaskStatus } from "@mesolite/wire";
import { trimOldest, type WaitingRequest } from "../state/sharing.ts";
import type { TaskRecord } from "../state/task.ts";
import { log, type Turn } from "../turn.ts";
import { runTimeMs } from "./turnover.ts";

const firstBackoffMs = 10_000;
const maxBackoffMs = 1_800_000;
const maxBackoffs = 2_000;
const maxAvoidedAgents = 100;

/** A task that fails within this time was not worth its victims. */
const minUsefulMs = 300_000;

/**
 * Delays the next hold for a request. A crash counts as two failures, because the next attempt is likely to crash too.
 * @returns false if the request was already delayed. Holds and tasks that fail together count once.
 */
export function backOff(
  { state, nowMs }: Turn,
  { frameworkId, key, version }: Pick<WaitingRequest, "frameworkId" | "key" | "version">,
  cause: "crash" | { readonly agentIds: Iterable<string> },
): boolean {
  const backoffs = state.sharing.demands.get(frameworkId)?.backoffs;
  if (!backoffs) return false;
  const last = backoffs.get(key);
  const before = last && nowMs < last.untilMs + 2 * maxBackoffMs ? last : undefined;
  const isNew = before === undefined || before.untilMs <= nowMs;
  const isCrash = cause === "crash";
  const failures = (before?.failures ?? 0) + (isNew ? 1 + Number(isCrash) : 0);
  const untilMs = nowMs + Math.min(maxBackoffMs, firstBackoffMs * 2 ** (failures - 1));
  const agentIds = new Set([...(before?.agentIds ?? []), ...(isCrash ? [] : cause.agentIds)]);
  trimOldest(agentIds, maxAvoidedAgents);
  backoffs.delete(key);
  backoffs.set(key, { failures, untilMs, agentIds, version, hasCrashed: isCrash || before?.hasCrashed });
  trimOldest(backoffs, maxBackoffs);
  return isNew;
}

/** Called when a task terminates. If others were preempted for it, its result decides how soon that may happen again. */
export function noteTerminated(turn: Turn, task: TaskRecord, result: TaskState, { healthy }: TaskStatus): void {
  const { beneficiaries, demands } = turn.state.sharing;
  const id = `${task.frameworkId} ${task.id}`;
  const request = beneficiaries.get(id);
  if (!request) return;
  beneficiaries.delete(id);
  if (runTimeMs(task, turn.nowMs) >= minUsefulMs || (result === "TASK_FINISHED" && !request.isLongRunning))
    return void demands.get(task.frameworkId)?.backoffs.delete(request.key);
  const isStopped = result === "TASK_KILLED" && healthy !== false && task.statuses.at(-1)?.healthy !== false;
  if (!isStopped && backOff(turn, request, "crash"))
    log(turn, "info", `Delaying preemption for tasks like ${task.id} of framework ${task.frameworkId}: it is already ${result}`);
}
