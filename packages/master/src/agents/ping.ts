import type { internal } from "@mesolite/wire";
import { patchAgent } from "../accounting/agents.ts";
import { syncOfferBan } from "../accounting/offer-ban.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import { log, setTimer, type Turn } from "../turn.ts";
import { agentResponded } from "./probe.ts";
import { cancelRemoval, declareUnreachable } from "./removal-rate.ts";
import { forgetObserver, recordStored, storedElsewhere } from "./stored-data.ts";
import { syncAgent } from "./sync.ts";

// The master pings each agent from a separate actor, `slave-observer(N)`, because agents reply to the sender of the ping.

/** Starts pinging a newly admitted agent. */
export function startObserving(turn: Turn, agentId: string): void {
  const number = ++turn.state.next.observer;
  forgetObserver(turn.state, agentId);
  turn.state.observers.set(agentId, { number, waiting: false, missed: 0 });
  ping(turn, agentId, number);
}

/** Handles a ping timeout. Counts a missed ping, declares the agent unreachable after too many, and sends the next ping. */
export function pingDue(turn: Turn, agentId: string, number: number): void {
  const observer = turn.state.observers.get(agentId);
  if (observer?.number !== number) return; // The agent has been removed in the meantime.
  if (observer.waiting) {
    observer.missed++;
    const isLost = observer.missed >= turn.state.flags.maxAgentPingTimeouts;
    if (isLost)
      declareUnreachable(turn, agentId, { kind: "silent", because: `the agent did not respond to ${observer.missed} pings` });
    else log(turn, "warn", `Agent ${agentId} missed ${observer.missed} of ${turn.state.flags.maxAgentPingTimeouts} pings`);
  }
  ping(turn, agentId, number); // Keep pinging an agent that is scheduled for removal, because a response cancels the removal.
}

export function pongReceived(
  turn: Turn,
  from: string,
  { disk_full = false, low_memory = false, shutting_down = false, stored }: internal.PongSlaveMessage,
): void {
  const agentId = turn.state.agentsByPid.get(from) ?? "";
  const observer = turn.state.observers.get(agentId);
  if (!observer) return;
  observer.waiting = false;
  observer.missed = 0;
  agentResponded(turn, agentId);
  cancelRemoval(turn, agentId, "silent");
  recordDiskState(turn, agentId, disk_full);
  recordMemoryState(turn, agentId, low_memory);
  recordStored(turn.state, observer, stored);
  recordShutdown(turn, agentId, shutting_down);
}

function recordMemoryState(turn: Turn, agentId: string, isShort: boolean): void {
  const agent = turn.state.agents.get(agentId);
  if (!agent || (agent.isShortOfMemory === true) === isShort) return;
  patchAgent(turn, agentId, { isShortOfMemory: isShort || undefined });
  const name = `Agent ${agentId} (${agent.info.hostname})`;
  log(turn, isShort ? "warn" : "info", `${name} ${isShort ? "is short of memory" : "has enough memory again"}`);
}

function recordShutdown(turn: Turn, agentId: string, isShuttingDown: boolean): void {
  const agent = turn.state.agents.get(agentId);
  if (!agent || (agent.isShuttingDown === true) === isShuttingDown) return;
  patchAgent(turn, agentId, { isShuttingDown: isShuttingDown || undefined });
  syncOfferBan(turn, agentId);
  if (!isShuttingDown) return;
  log(turn, "info", `The machine of agent ${agentId} (${agent.info.hostname}) is shutting down`);
  for (const offer of offersOnAgent(turn, agentId)) if (!offer.accepted) rescindOffer(turn, offer);
}

/**
 * Records whether the agent's disk is full. Once the disk has space again, the agent's decline filters are cleared, because
 * frameworks may have declined its offers due to the full-disk attribute.
 */
function recordDiskState(turn: Turn, agentId: string, isFull: boolean): void {
  const agent = turn.state.agents.get(agentId);
  if (!agent || (agent.isDiskFull === true) === isFull) return;
  patchAgent(turn, agentId, { isDiskFull: isFull || undefined });
  if (isFull) return log(turn, "warn", `Agent ${agentId} (${agent.info.hostname}) has a full disk and rejects launches`);
  syncAgent(turn, agentId, true);
  log(turn, "info", `Agent ${agentId} (${agent.info.hostname}) has free disk space again`);
}

/** Makes the agent reregister. Use this when the agent's state may differ from the master's view. */
export function requestReregistration(turn: Turn, agentId: string): void {
  const agent = turn.state.agents.get(agentId);
  const observer = turn.state.observers.get(agentId);
  if (agent && observer) sendPing(turn, agent.pid, observer.number, { connected: false });
}

/** @param body `connected: false` makes the agent reregister */
function sendPing(turn: Turn, to: string, number: number, body: internal.PingSlaveMessage): void {
  const message = { name: "mesos.internal.PingSlaveMessage", body } as const;
  turn.effects.push({ kind: "send", to, from: `slave-observer(${number})`, message });
}

function ping(turn: Turn, agentId: string, number: number): void {
  const agent = turn.state.agents.get(agentId);
  const observer = turn.state.observers.get(agentId);
  if (!agent || !observer) return;
  observer.waiting = true;
  const elsewhere = storedElsewhere(turn.state, observer);
  if (!observer.hasLeftAddress)
    sendPing(turn, agent.pid, number, { connected: agent.connected, ...(elsewhere && { stored_elsewhere: elsewhere }) });
  setTimer(turn, turn.state.flags.agentPingTimeoutMs, { kind: "pingDue", agentId, observer: number });
}
