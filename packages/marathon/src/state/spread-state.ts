/**
 * Tracks which agents are about to send an offer. Default spreading needs this information, because the offers of one REVIVE can
 * arrive in separate events. The state is not stored.
 */
import type { Offer } from "@mesolite/wire";

export interface SpreadState {
  /** The IDs of active agents, from offers and from the master's agent list. Limited to `maxKnownAgents`. */
  agents: Set<string>;
  readonly roles: Map<string, RoleOffers>;
  /**
   * The queued offers that have been matched once, by offer ID. Each set has the definitions that skipped the offer in favour of
   * an emptier agent. They are matched against the offer again if that agent turns out not to fit.
   */
  readonly skipped: Map<string, Set<string>>;
  /** The value of `revive.requests` for which `skipped` is valid. */
  reviveRequests: number;
}

export interface RoleOffers {
  /** The agents that have sent an offer since the last REVIVE. */
  readonly offered: Set<string>;
  /** The agents that did not send an offer in time. They are not expected again until they send one. */
  readonly silent: Set<string>;
  /** Set while instances are held back for expected offers. */
  holdUntilMs: number | undefined;
}

/** As many agents as the offer queue holds. Knowing more agents would hardly improve a placement. */
const maxKnownAgents = 1_024;

export function newSpreadState(): SpreadState {
  return { agents: new Set(), roles: new Map(), skipped: new Map(), reviveRequests: 0 };
}

export function roleOffers({ roles }: SpreadState, role: string): RoleOffers {
  const known = roles.get(role) ?? { offered: new Set(), silent: new Set(), holdUntilMs: undefined };
  roles.set(role, known);
  return known;
}

export function recordOffer(spread: SpreadState, { agent_id: { value: agentId } }: Offer, role: string): void {
  if (spread.agents.size < maxKnownAgents) spread.agents.add(agentId);
  if (!spread.agents.has(agentId)) return;
  const { offered, silent } = roleOffers(spread, role);
  offered.add(agentId);
  silent.delete(agentId);
}

/** Replaces the known agents, and removes the records of other agents and of roles that are no longer in use. */
export function recordActiveAgents(spread: SpreadState, agentIds: readonly string[], roles: readonly string[]): void {
  spread.agents = new Set(agentIds.slice(0, maxKnownAgents));
  const inUse = new Set(roles);
  for (const [role, { offered, silent }] of spread.roles) {
    if (!inUse.has(role)) spread.roles.delete(role);
    for (const ids of [offered, silent]) for (const id of ids) if (!spread.agents.has(id)) ids.delete(id);
  }
}
