import type { Allocation } from "@mesolite/allocator";
import { imageAwareLabel } from "@mesolite/resources";
import type { Offer } from "@mesolite/wire";
import { executorsOnAgent } from "../accounting/executors.ts";
import { addOffer } from "../accounting/offers.ts";
import { offerFor } from "../outbox/downgrade.ts";
import { sendEvent } from "../outbox/scheduler-events.ts";
import { parsePid } from "../protocol/pid.ts";
import { advertisedInfo } from "../state/agent-markers.ts";
import type { AgentRecord } from "../state/agent.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { OfferRecord } from "../state/offer.ts";
import { setTimer, type Turn } from "../turn.ts";

/**
 * Turns a run's allocations into offers and sends each framework its offers in one event.
 * @returns the offers by framework ID
 */
export function makeOffers(turn: Turn, allocations: readonly Allocation[]): ReadonlyMap<string, readonly Offer[]> {
  const byFramework = new Map<string, Offer[]>();
  for (const allocation of allocations) {
    const offer = makeOffer(turn, allocation);
    if (!offer) continue;
    const offers = byFramework.get(allocation.frameworkId);
    if (offers) offers.push(offer);
    else byFramework.set(allocation.frameworkId, [offer]);
  }
  for (const [frameworkId, offers] of byFramework) sendOffers(turn, frameworkId, offers);
  return byFramework;
}

function sendOffers(turn: Turn, frameworkId: string, offers: readonly Offer[]): void {
  const framework = turn.state.frameworks.get(frameworkId);
  if (!framework) return;
  framework.metrics.offersSent += offers.length;
  const shown = offers.map((offer) => offerFor(framework.capabilities, offer));
  sendEvent(turn, framework, { type: "OFFERS", offers: { offers: shown } });
}

/** Recovers the resources and returns undefined if the framework is no longer active or the agent is no longer connected. */
function makeOffer(turn: Turn, allocation: Allocation): Offer | undefined {
  const { state, allocator, nowMs } = turn;
  const framework = state.frameworks.get(allocation.frameworkId);
  const agent = state.agents.get(allocation.agentId);
  if (framework?.phase !== "active" || !agent?.connected) {
    allocator.recover(allocation, nowMs);
    return undefined;
  }
  const id = `${state.masterInfo.id}-O${state.next.offer++}`;
  const offer = describe(turn, id, framework, agent, allocation);
  const { frameworkId, agentId, role, resources } = allocation;
  keepOffer(turn, { id, frameworkId, agentId, role, resources, offer, madeAtMs: nowMs });
  return offer;
}

function describe(turn: Turn, id: string, framework: FrameworkRecord, agent: AgentRecord, allocation: Allocation): Offer {
  const executors = executorsOnAgent(turn.state, agent.id, framework.id);
  const isImageAware = framework.info.labels?.labels?.some(({ key }) => key === imageAwareLabel.key) ?? false;
  return {
    id: { value: id },
    framework_id: { value: framework.id },
    agent_id: { value: agent.id },
    hostname: agent.info.hostname,
    url: urlOf(agent),
    domain: agent.info.domain,
    resources: allocation.resources,
    attributes: advertisedInfo(agent, { isImageAware }).attributes,
    ...(executors.length > 0 ? { executor_ids: executors.map((executor) => ({ value: executor.id })) } : {}),
    unavailability: agent.unavailability,
    allocation_info: { role: allocation.role },
  };
}

/** Returns the URL of the agent's API. */
export function urlOf({ pid: text, info: { hostname } }: AgentRecord): Offer["url"] {
  const pid = parsePid(text);
  return pid && { scheme: "http", address: { hostname, ip: pid.ip, port: pid.port }, path: `/${pid.id}` };
}

function keepOffer(turn: Turn, offer: OfferRecord): void {
  addOffer(turn, offer);
  const timeoutMs = turn.state.flags.offerTimeoutMs;
  if (timeoutMs !== undefined) setTimer(turn, timeoutMs, { kind: "offerTimedOut", offerId: offer.id });
}
