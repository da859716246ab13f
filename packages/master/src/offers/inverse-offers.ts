import type { allocator, Filters, InverseOffer, OfferID } from "@mesolite/wire";
import { offersOnAgent } from "../accounting/offers.ts";
import { enqueueJob } from "../outbox/job-queue.ts";
import { sendEvent } from "../outbox/scheduler-events.ts";
import { type AgentRecord, isActive } from "../state/agent.ts";
import { sliceOf } from "../state/flags.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { JobOf } from "../state/job.ts";
import type { InverseOfferState } from "../state/machine.ts";
import { timeInfo } from "../state/task-status.ts";
import { log, type Turn } from "../turn.ts";
import { urlOf } from "./create-offers.ts";

// When a machine is scheduled for maintenance, each framework with resources on it gets an inverse offer. The inverse offer asks
// whether the framework will release those resources in time. The responses are only shown to the operator; the master never
// takes resources away.

/** The number of agents that are processed in one slice, which takes a few milliseconds. */
const sliceSize = 200;

/**
 * Runs with each periodic allocation round. Sends an inverse offer to each affected framework that has not received one yet. A
 * framework's response includes a filter. When that filter expires, the framework gets another inverse offer.
 */
export function sendInverseOffers(turn: Turn): void {
  const { machines, agents, jobs } = turn.state;
  if (machines.size === 0 || jobs.has("askAboutMaintenance")) return;
  const concerned = [...agents.values()].filter((agent) => agent.unavailability && isActive(agent));
  if (concerned.length > 0) continueInverseOffers(turn, { kind: "askAboutMaintenance", agentIds: concerned.map(({ id }) => id) });
}

/** Processes the next slice of agents. Each framework gets its inverse offers in one event. */
export function continueInverseOffers(turn: Turn, { agentIds }: JobOf<"askAboutMaintenance">): void {
  const maxAgents = sliceOf(turn.state.flags, sliceSize);
  const made = new Map<FrameworkRecord, InverseOffer[]>();
  for (const id of agentIds.slice(0, maxAgents)) {
    const agent = turn.state.agents.get(id);
    if (!agent?.unavailability || !isActive(agent)) continue;
    for (const frameworkId of holdersOn(turn, id)) {
      const framework = turn.state.frameworks.get(frameworkId);
      const offer = framework?.phase === "active" ? inverseOfferTo(turn, framework, agent) : undefined;
      if (!framework || !offer) continue;
      const offers = made.get(framework);
      if (offers) offers.push(offer);
      else made.set(framework, [offer]);
    }
  }
  for (const [framework, inverse_offers] of made)
    sendEvent(turn, framework, { type: "INVERSE_OFFERS", inverse_offers: { inverse_offers } });
  if (agentIds.length > maxAgents) enqueueJob(turn, { kind: "askAboutMaintenance", agentIds: agentIds.slice(maxAgents) });
}

/** Returns the frameworks with tasks, executors or offers on the agent. */
function holdersOn(turn: Turn, agentId: string): ReadonlySet<string> {
  const { tasksByAgent, executors } = turn.state;
  const offered = offersOnAgent(turn, agentId).map(({ frameworkId }) => frameworkId);
  return new Set([...(tasksByAgent.get(agentId)?.keys() ?? []), ...(executors.get(agentId)?.keys() ?? []), ...offered]);
}

/** Returns undefined if no inverse offer is due for the framework. */
function inverseOfferTo(turn: Turn, framework: FrameworkRecord, agent: AgentRecord): InverseOffer | undefined {
  const { state, nowMs } = turn;
  const before = state.inverseAsks.get(agent.id)?.get(framework.id);
  const timeoutMs = state.flags.offerTimeoutMs ?? Number.POSITIVE_INFINITY;
  if (before?.open) {
    if (nowMs - before.open.madeAtMs < timeoutMs) return undefined;
    rescind(turn, before.open.offer);
  } else if (nowMs < (before?.quietUntilMs ?? 0)) return undefined;
  const id = `${state.masterInfo.id}-O${state.next.offer++}`;
  const offer: InverseOffer = {
    id: { value: id },
    url: urlOf(agent),
    framework_id: { value: framework.id },
    agent_id: { value: agent.id },
    unavailability: agent.unavailability ?? { start: timeInfo(nowMs) },
  };
  state.inverseOffers.set(id, offer);
  setInverseOfferState(turn, agent.id, framework.id, { answer: before?.answer, open: { offer, madeAtMs: nowMs } });
  return offer;
}

/** Handles ACCEPT_INVERSE_OFFERS and DECLINE_INVERSE_OFFERS by recording the response for the operator. */
export function recordInverseOfferResponses(
  turn: Turn,
  framework: FrameworkRecord,
  status: allocator.InverseOfferStatus["status"],
  ids: readonly OfferID[] = [],
  filters: Filters | undefined,
): void {
  const quietUntilMs = turn.nowMs + refuseMs(filters);
  for (const { value: id } of ids) {
    const offer = turn.state.inverseOffers.get(id);
    if (!offer || offer.framework_id.value !== framework.id) {
      log(
        turn,
        "warn",
        `Framework ${framework.id} responded to inverse offer ${id}, which is not one of its outstanding inverse offers`,
      );
      continue;
    }
    turn.state.inverseOffers.delete(id);
    const answer = { status, framework_id: { value: framework.id }, timestamp: timeInfo(turn.nowMs) };
    setInverseOfferState(turn, offer.agent_id?.value ?? "", framework.id, { answer, quietUntilMs });
  }
}

const defaultRefuseSeconds = 5;
const maxRefuseSeconds = 365 * 24 * 3600;

function refuseMs(filters: Filters | undefined): number {
  const seconds = filters?.refuse_seconds ?? defaultRefuseSeconds;
  return 1000 * (seconds >= 0 ? Math.min(seconds, maxRefuseSeconds) : defaultRefuseSeconds);
}

/** Rescinds the inverse offers for an agent that is disconnected or deactivated. Earlier responses are kept. */
export function rescindAgentInverseOffers(turn: Turn, agentId: string): void {
  for (const [frameworkId, { open, ...rest }] of turn.state.inverseAsks.get(agentId) ?? []) {
    if (!open) continue;
    rescind(turn, open.offer);
    setInverseOfferState(turn, agentId, frameworkId, rest);
  }
}

/** Drops the inverse offers and responses for an agent that was removed or whose maintenance was rescheduled. */
export function clearAgentInverseOffers(turn: Turn, agentId: string): void {
  rescindAgentInverseOffers(turn, agentId);
  turn.state.inverseAsks.delete(agentId);
}

/**
 * Rescinds a framework's inverse offers when its scheduler disconnects or fails over. New ones are sent once it is active again.
 */
export function rescindFrameworkInverseOffers(turn: Turn, frameworkId: string): void {
  for (const offer of turn.state.inverseOffers.values()) {
    if (offer.framework_id.value !== frameworkId) continue;
    const agentId = offer.agent_id?.value ?? "";
    const { open: _, ...rest } = turn.state.inverseAsks.get(agentId)?.get(frameworkId) ?? {};
    rescind(turn, offer);
    setInverseOfferState(turn, agentId, frameworkId, rest);
  }
}

/** Clears a framework's inverse offer filters, for REVIVE. */
export function clearInverseOfferFilters(turn: Turn, frameworkId: string): void {
  for (const [agentId, byFramework] of turn.state.inverseAsks) {
    const entry = byFramework.get(frameworkId);
    if (entry?.quietUntilMs !== undefined)
      setInverseOfferState(turn, agentId, frameworkId, { ...entry, quietUntilMs: undefined });
  }
}

/** Drops the responses of a removed framework. */
export function clearInverseOfferResponses({ state }: Turn, frameworkId: string): void {
  for (const byFramework of state.inverseAsks.values()) byFramework.delete(frameworkId);
}

function rescind(turn: Turn, { id, framework_id }: InverseOffer): void {
  turn.state.inverseOffers.delete(id.value);
  const framework = turn.state.frameworks.get(framework_id.value);
  if (framework) sendEvent(turn, framework, { type: "RESCIND_INVERSE_OFFER", rescind_inverse_offer: { inverse_offer_id: id } });
}

function setInverseOfferState({ state }: Turn, agentId: string, frameworkId: string, entry: InverseOfferState): void {
  const byFramework = state.inverseAsks.get(agentId);
  if (byFramework) byFramework.set(frameworkId, entry);
  else state.inverseAsks.set(agentId, new Map([[frameworkId, entry]]));
}
