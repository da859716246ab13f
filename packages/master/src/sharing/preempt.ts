import { quantitiesOf } from "@mesolite/resources";
import { isExtended } from "../state/failover-progress.ts";
import type { MasterFlags } from "../state/flags.ts";
import type { MasterState } from "../state/master-state.ts";
import { type Entitlement, type Preemption, trimOldest, type WaitingRequest } from "../state/sharing.ts";
import type { TaskRecord } from "../state/task.ts";
import { sendKill } from "../tasks/kill.ts";
import { log, type Turn } from "../turn.ts";
import { type ClusterView, isSameTeam, rivalsKey } from "./shares.ts";

const maxRecorded = 1_000;

/**
 * The most by which launches extend --preemption_delay for a waiting task. A lower limit preempts for queues that would soon have
 * drained by themselves.
 */
const maxPostponementMs = 120_000;

/** The tasks that are added to a request within this time count as one arrival. */
const arrivalWindowMs = 10_000;
const maxArrivals = 100;

/** How long a new leader waits for the agents in its registry. The shares are incomplete until they have reregistered. */
const recoveryWaitMs = 60_000;

/** Returns the entitlements for which tasks may now be preempted on behalf of the request. */
export function preemptsFor({ state, nowMs }: ClusterView, request: WaitingRequest): readonly Entitlement[] {
  const { flags, recoveredAgents, electedAtMs } = state;
  const isRecovering = nowMs < electedAtMs + recoveryWaitMs || isExtended(state, "agent_reregister_timeout", nowMs);
  if (flags.preemptibleRoles.length === 0 || (recoveredAgents.size > 0 && isRecovering)) return [];
  return nowMs >= fairShareDueAtMs(flags, request) ? ["guarantee", "fairShare"] : ["guarantee"];
}

/**
 * Returns the time from which the request may preempt for a fair share. Each launch that needs no preemption restarts the delay.
 * That has a limit, because a trickle of launches would otherwise starve the tasks at the end of a long queue.
 */
export function fairShareDueAtMs(flags: MasterFlags, request: WaitingRequest): number {
  const latestStartMs = request.isAssumed ? Infinity : oldestArrivalMs(request) + maxPostponementMs;
  return Math.min(request.progressAtMs, latestStartMs) + flags.preemptionDelayMs;
}

function oldestArrivalMs({ arrivals, count, sinceMs }: WaitingRequest): number {
  let newer = 0;
  return arrivals.find((arrival) => (newer += arrival.count) >= count)?.atMs ?? sinceMs;
}

/** Records that tasks have been added to a request. */
export function noteArrival(request: WaitingRequest, count: number, nowMs: number): void {
  const [last, ...earlier] = request.arrivals;
  request.arrivals =
    last && nowMs - last.atMs < arrivalWindowMs
      ? [{ ...last, count: last.count + count }, ...earlier]
      : [{ atMs: nowMs, count }, ...request.arrivals].slice(0, maxArrivals);
}

/**
 * Whether --preemption_rate_limit allows preempting this many tasks now. A number above the limit is allowed when no earlier
 * preemption counts any more, so that a large task or gang is not refused forever.
 */
export function isWithinRate({ state, nowMs }: ClusterView, tasks: number): boolean {
  const usedMs = Math.max(0, state.sharing.rateRecoversAtMs - nowMs);
  return tasks === 0 || usedMs === 0 || usedMs + costMs(state.flags, tasks) <= state.flags.preemptionRateLimit.periodMs;
}

function costMs({ preemptionRateLimit }: MasterFlags, tasks: number): number {
  return (tasks * preemptionRateLimit.periodMs) / preemptionRateLimit.tasks;
}

/** Kills a task with its own grace period, and records for whom it gave way. */
export function preempt(turn: Turn, task: TaskRecord, request: WaitingRequest, claimed: Entitlement): Preemption {
  const { state, nowMs } = turn;
  const { sharing } = state;
  const { id: taskId, frameworkId, role, agentId } = task;
  const entitlement = isSameTeam(role, request.role) ? "fairShare" : claimed;
  const beneficiary = { frameworkId: request.frameworkId, role: request.role, name: request.name };
  const amounts = quantitiesOf(task.resources);
  const preemption: Preemption = { atMs: nowMs, taskId, frameworkId, role, agentId, amounts, beneficiary, entitlement };
  const message = preemptionMessage(state, preemption);
  log(turn, "info", `Killing task ${taskId} of framework ${frameworkId} on agent ${agentId}. ${message}`);
  sendKill(turn, task, { preemption_message: message });
  if (sharing.preemptions.push(preemption) > maxRecorded) sharing.preemptions.shift();
  sharing.preemptedTasks++;
  const pair = rivalsKey(request.role, role);
  sharing.preemptedAtMs.delete(pair);
  sharing.preemptedAtMs.set(pair, nowMs);
  trimOldest(sharing.preemptedAtMs, 10 * maxRecorded);
  sharing.rateRecoversAtMs = Math.max(sharing.rateRecoversAtMs, nowMs) + costMs(state.flags, 1);
  return preemption;
}

function preemptionMessage({ frameworks }: MasterState, { role, beneficiary, entitlement }: Preemption): string {
  const framework = `framework '${frameworks.get(beneficiary.frameworkId)?.info.name.slice(0, 200)}'`;
  const subject = beneficiary.name === "" ? framework : `${beneficiary.name} of ${framework}`;
  if (role === beneficiary.role) return `Preempted for ${subject}, because the jobs of role '${role}' give way to its apps`;
  const claim = entitlement === "guarantee" ? "quota guarantee" : "fair share";
  return `Preempted for ${subject}, because role '${beneficiary.role}' was below its ${claim}`;
}
