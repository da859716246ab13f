/**
 * An agent that reregisters from another address. The sender is either the same machine or a copy of its disk, and only the silence
 * of the previous address distinguishes the two.
 */
import type { AgentInfo } from "@mesolite/wire";
import { patchAgent } from "../accounting/agents.ts";
import { syncAgent } from "../agents/sync.ts";
import { agentDisconnected } from "../agents/unreachable.ts";
import { forgetAuthentication } from "../authentication/exchanges.ts";
import { parsePid } from "../protocol/pid.ts";
import type { AgentRecord } from "../state/agent.ts";
import { machineOf } from "../state/maintenance.ts";
import { log, type Turn } from "../turn.ts";

/** A broken link or a single missed ping is not enough, because a restart of the agent causes both. */
const missedPingsBeforeMove = 2;
/** How long an agent has to find a new leader before its ID can move. It covers one failed authentication attempt. */
const electionGraceMs = 15_000;

/** Describes how the agent's address or hostname differs from the master's record, or returns undefined. */
export function describeMove(known: AgentRecord, from: string, info: AgentInfo): string | undefined {
  const [before, now] = [parsePid(known.pid)?.ip, parsePid(from)?.ip];
  if (before !== now) return `Agent ${known.id} changed its address from ${before} to ${now}`;
  if (known.info.hostname === info.hostname) return undefined;
  return `Agent ${known.id} changed its hostname from ${known.info.hostname} to ${info.hostname}`;
}

/**
 * Prepares the reregistration of an agent that may keep its ID at another address.
 * @returns false if the sender may be a clone, and must retry. It is not shut down, because it would then register with a new ID and
 * offer outdated copies of the original's volumes.
 */
export function acceptAddress(turn: Turn, from: string, id: string, info: AgentInfo): boolean {
  const { agents, agentsByPid } = turn.state;
  const occupant = agents.get(agentsByPid.get(from) ?? "");
  if (occupant && occupant.id !== id && occupant.successorId !== id) vacateAddress(turn, occupant);
  const original = liveOriginal(turn, from, id, info);
  if (original !== undefined) {
    log(turn, "warn", `Ignoring a reregistration of agent ${id} from ${from}: the agent may still be running at ${original}`);
    return false;
  }
  const known = agents.get(id);
  const move = known && describeMove(known, from, info);
  if (!known || move === undefined) return true;
  log(turn, "warn", move);
  if (agentsByPid.get(known.pid) === id) {
    vacateAddress(turn, known);
    if (known.pid !== from) {
      forgetAuthentication(turn, known.pid);
      turn.effects.push({ kind: "unlink", to: known.pid });
    }
  }
  patchAgent(turn, id, { unavailability: machineOf(turn.state, { pid: from, info })?.unavailability });
  syncAgent(turn, id, true); // Frameworks may have declined the agent because of its hostname.
  return true;
}

/** Returns the agent's previous address if it differs from the sender's and has not been silent for long enough. */
function liveOriginal({ state, nowMs }: Turn, from: string, id: string, info: AgentInfo): string | undefined {
  const known = state.agents.get(id);
  if (known) {
    const isSilent = (state.observers.get(id)?.missed ?? 0) >= missedPingsBeforeMove || known.missingSinceMs !== undefined;
    return isSilent || parsePid(known.pid)?.ip === parsePid(from)?.ip ? undefined : known.pid;
  }
  // The registry has no IP addresses.
  const hostname = state.recoveredAgents.get(id)?.info.hostname;
  return hostname !== info.hostname && nowMs < state.electedAtMs + electionGraceMs ? hostname : undefined;
}

/** Records that an agent has left its address, so that the pongs of the next agent there do not count as its own. */
function vacateAddress(turn: Turn, { id, pid }: AgentRecord): void {
  agentDisconnected(turn, pid);
  turn.state.agentsByPid.delete(pid);
  const observer = turn.state.observers.get(id);
  if (observer) observer.hasLeftAddress = true;
}
