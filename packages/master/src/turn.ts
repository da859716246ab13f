import type { Allocator } from "@mesolite/allocator";
import * as base from "@mesolite/base";
import type { MasterEffect } from "./effects.ts";
import type { MasterTimerEvent } from "./events.ts";
import type { CounterName } from "./state/counters.ts";
import type { MasterState } from "./state/master-state.ts";

export { finishTurn, log } from "@mesolite/base";

/** The context for handling one event: the master's state, the current time and the effects produced so far. */
export interface Turn extends base.TurnOf<MasterState, MasterEffect> {
  readonly allocator: Allocator;
  readonly random: base.Random;
}

export function send(turn: Turn, to: string, message: Extract<MasterEffect, { kind: "send" }>["message"]): void {
  turn.effects.push({ kind: "send", to, message });
}

/** Logs a rejected or ignored action of a libprocess peer. */
export function logPeer(turn: Turn, pid: string, message: string): void {
  turn.effects.push({ kind: "logPeer", pid, message });
}

export function persist(turn: Turn, ...puts: readonly base.Put[]): void {
  for (const { key, value } of puts) base.put(turn, key, value);
}

/** The timer's ID is derived from its event, so the event alone is enough to clear it. */
export function setTimer(turn: Turn, delayMs: number, event: MasterTimerEvent): void {
  base.setTimer(turn, timerId(event), turn.nowMs + delayMs, event);
}

export function clearTimer(turn: Turn, event: MasterTimerEvent): void {
  base.clearTimer(turn, timerId(event));
}

export function timerId(event: MasterTimerEvent): string {
  switch (event.kind) {
    case "allocationDue":
      return event.batch ? "allocation/batch" : "allocation/soon";
    case "pingDue":
      return `ping/${event.agentId}`;
    case "agentReregisterTimedOut":
      return `reregister/${event.agentId}`;
    case "recoveredAgentsTimedOut":
    case "migrationWindowEnded":
    case "probeDue":
    case "removalDue":
    case "sharingDue":
    case "allocatorRecoveryTimedOut":
    case "registryGcDue":
    case "usageFlushDue":
      return event.kind;
    case "throttleDue":
      return `throttle/${event.key}`;
    case "heartbeatDue":
      return `heartbeat/${event.streamId}`;
    case "schedulerTaskEnded":
      return `scheduler-task/${event.taskId}`;
    case "failoverTimedOut":
      return `failover/${event.frameworkId}`;
    case "authenticationTimedOut":
      return `authentication/${event.pid}`;
    case "jobDue":
      return "job"; // All jobs share one timer, which is set again after each slice.
    case "offerTimedOut":
      return `offer/${event.offerId}`;
  }
}

export function count(turn: Turn, name: CounterName, by = 1): void {
  turn.state.counters.byName[name] += by;
}

/** Sends a reply with an optional plain text body. */
export function reply(turn: Turn, requestId: string, status: number, body?: string): void {
  if (body === undefined) turn.effects.push({ kind: "reply", requestId, status });
  else turn.effects.push({ kind: "reply", requestId, status, contentType: "text/plain; charset=utf-8", body });
}
