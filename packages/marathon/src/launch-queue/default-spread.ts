/**
 * Default spreading. An offer gets only the instances that cannot go to an agent with fewer instances of the app. The other
 * agents are those with a queued offer, and those whose offer is about to arrive. An offer is thus used in bulk, and a large
 * scale-up needs few ACCEPT calls.
 */
import { hasMarker, lowMemoryAttribute } from "@mesolite/resources";
import type { Offer } from "@mesolite/wire";
import type { App } from "../runspec/app/app.ts";
import { roleOffers } from "../state/spread-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { keyOf, type MatchRound, type RoleAgents } from "./use-offer.ts";

/**
 * How long instances are held back for an expected offer. An agent that another role or framework declines is offered again in
 * the master's next allocation cycle, which runs once a second.
 */
const maxHoldMs = 1_500;

/** Returns how many of the `scheduled` instances belong on the offer's agent. */
export function shareOf(turn: Turn, round: MatchRound, app: App, offer: Offer, scheduled: number): number {
  const { state, nowMs } = turn;
  const agentId = offer.agent_id.value;
  const sizes = state.instances.countsByAgent(app.id, app.versionInfo.lastConfigChangeAt);
  const own = (sizes.get(agentId) ?? 0) + handicapOf(offer);
  if (scheduled === 0 || (own === 0 && scheduled === 1)) return scheduled;
  const key = keyOf(app);
  const { queued, expected } = agentsOf(turn, round, app.role);
  const others = new Map<number, number>();
  let room = 0;
  const add = (id: string, other?: Offer): void => {
    if (id === agentId) return;
    const size = (sizes.get(id) ?? 0) + (other ? handicapOf(other) : 0);
    others.set(size, (others.get(size) ?? 0) + 1);
    room += Math.max(0, own - size);
  };
  let visited = 0;
  for (const [id, offerId] of queued) {
    if (state.spread.skipped.get(offerId)?.has(key) ?? true) add(id, state.offers.get(offerId));
    visited++;
    if (room < scheduled) continue;
    // All instances fit on agents that have fewer than this one, so the remaining agents cannot change the result.
    round.attempts += visited / agentsPerAttempt;
    return 0;
  }
  const share = evenShare(own, others, scheduled);
  for (const id of expected) add(id);
  const heldShare = evenShare(own, others, scheduled);
  round.attempts += (queued.size + expected.length) / agentsPerAttempt;
  const role = roleOffers(state.spread, app.role);
  if (heldShare < share && role.holdUntilMs === undefined) {
    role.holdUntilMs = nowMs + maxHoldMs;
    setTimer(turn, `spread/${app.role}`, role.holdUntilMs, { kind: "matchOffers" });
  }
  return heldShare;
}

/** A machine that is short of memory counts as having this many more instances, so it gets only those that fit nowhere else. */
export function handicapOf(offer: Offer): number {
  return hasMarker(offer, lowMemoryAttribute) ? 1_000_000 : 0;
}

/** Counting this many agents takes about as long as one failed match attempt. */
const agentsPerAttempt = 200;

/**
 * Returns how many of `count` new instances an agent gets if each instance goes to the agent with the fewest. The agent wins
 * ties.
 * @param own the number of instances on the agent
 * @param others for each number of instances, how many of the other agents have that number
 */
function evenShare(own: number, others: ReadonlyMap<number, number>, count: number): number {
  const fits = (share: number): boolean =>
    [...others].reduce((needed, [size, agents]) => needed + agents * Math.max(0, own + share - 1 - size), share) <= count;
  let [low, high] = [0, count];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (fits(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}

function agentsOf(turn: Turn, round: MatchRound, role: string): RoleAgents {
  const known = round.agents.get(role);
  if (known) return known;
  const queued = new Map<string, string>();
  for (const [offerId, { agent_id, allocation_info }] of turn.state.offers)
    if ((allocation_info?.role ?? role) === role) queued.set(agent_id.value, offerId);
  const agents = { queued, expected: expectedAgents(turn, role).filter((id) => !queued.has(id)) };
  round.agents.set(role, agents);
  return agents;
}

/** Returns the agents that will send an offer in response to a REVIVE that was just sent or is about to be sent. */
function expectedAgents({ state: { spread, revive, evacuations }, nowMs }: Turn, role: string): string[] {
  const { offered, silent, holdUntilMs = Infinity } = roleOffers(spread, role);
  if (nowMs >= holdUntilMs) return [];
  const isReviveDue = revive.due.has(role);
  return [...spread.agents].filter((id) => !silent.has(id) && !evacuations.has(id) && (isReviveDue || !offered.has(id)));
}

/** Ends the holds that have expired. Called after the queued offers have been matched without regard to expected offers. */
export function endExpiredHolds({ state: { spread, revive }, nowMs }: Turn): void {
  for (const [name, role] of spread.roles) {
    if (role.holdUntilMs === undefined || nowMs < role.holdUntilMs) continue;
    role.holdUntilMs = undefined;
    // An agent is silent only if it has had time to respond to the last REVIVE.
    if (revive.due.has(name) || nowMs - revive.lastAtMs < maxHoldMs / 2) continue;
    for (const id of spread.agents) if (!role.offered.has(id)) role.silent.add(id);
  }
}
