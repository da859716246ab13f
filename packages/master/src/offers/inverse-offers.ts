import type { allocator, Filters, InverseOffer, OfferID } from "@mesolite/wire";
import { offersOnAgent } from "../accounting/offers.ts";
import { goOnLater } from "../outbox/job-queue.ts";
import { tell } from "../outbox/scheduler-events.ts";
import { type AgentRecord, isActive } from "../state/agent.ts";
import { sliceOf } from "../state/flags.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { JobOf } from "../state/job.ts";
import type { InverseAsk } from "../state/machine.ts";
import { timeInfo } from "../state/task-status.ts";
import { log, type Turn } from "../turn.ts";
import { urlOf } from "./create-offers.ts";

// Inverse offers: frameworks that hold something on a machine with scheduled maintenance are asked whether they give it back in time. Whatever
// they answer, nothing is taken from them: the operator sees the answers.

/** How many agents one step looks at: a few milliseconds' worth. */
const sliceSize = 200;

/** With each batch of offers: whoever holds something new there is asked, and who has answered is asked again when its filter is over. */
export function askAboutMaintenance(turn: Turn): void {
  const { machines, agents, jobs } = turn.state;
  if (machines.size === 0 || jobs.has("askAboutMaintenance")) return;
  const concerned = [...agents.values()].filter((agent) => agent.unavailability && isActive(agent));
  if (concerned.length > 0) askNext(turn, { kind: "askAboutMaintenance", agentIds: concerned.map(({ id }) => id) });
}

/** Asks about the next agents; each framework hears of all of them in one event. */
export function askNext(turn: Turn, { agentIds }: JobOf<"askAboutMaintenance">): void {
  const most = sliceOf(turn.state.flags, sliceSize);
  const made = new Map<FrameworkRecord, InverseOffer[]>();
  for (const id of agentIds.slice(0, most)) {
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
    tell(turn, framework, { type: "INVERSE_OFFERS", inverse_offers: { inverse_offers } });
  if (agentIds.length > most) goOnLater(turn, { kind: "askAboutMaintenance", agentIds: agentIds.slice(most) });
}

/** Whoever has tasks, executors or offers there. */
function holdersOn(turn: Turn, agentId: string): ReadonlySet<string> {
  const { tasksByAgent, executors } = turn.state;
  const offered = offersOnAgent(turn, agentId).map(({ frameworkId }) => frameworkId);
  return new Set([...(tasksByAgent.get(agentId)?.keys() ?? []), ...(executors.get(agentId)?.keys() ?? []), ...offered]);
}

/** Undefined when the framework need not be asked now. */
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
  setAsk(turn, agent.id, framework.id, { answer: before?.answer, open: { offer, madeAtMs: nowMs } });
  return offer;
}

/** ACCEPT_INVERSE_OFFERS and DECLINE_INVERSE_OFFERS: an answer for the operator to see. */
export function answerInverseOffers(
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
    setAsk(turn, offer.agent_id?.value ?? "", framework.id, { answer, quietUntilMs });
  }
}

const usualRefuseSeconds = 5;
const mostRefuseSeconds = 365 * 24 * 3600;

function refuseMs(filters: Filters | undefined): number {
  const seconds = filters?.refuse_seconds ?? usualRefuseSeconds;
  return 1000 * (seconds >= 0 ? Math.min(seconds, mostRefuseSeconds) : usualRefuseSeconds);
}

/** An agent is away, or takes no tasks: nobody need answer for it now. What they have answered stays. */
export function withdrawFrom(turn: Turn, agentId: string): void {
  for (const [frameworkId, { open, ...rest }] of turn.state.inverseAsks.get(agentId) ?? []) {
    if (!open) continue;
    rescind(turn, open.offer);
    setAsk(turn, agentId, frameworkId, rest);
  }
}

/** An agent is gone, or its maintenance is planned anew. */
export function forgetAsks(turn: Turn, agentId: string): void {
  withdrawFrom(turn, agentId);
  turn.state.inverseAsks.delete(agentId);
}

/** A framework's scheduler is away, or another one: it is asked anew when it is there. */
export function withdrawFromFramework(turn: Turn, frameworkId: string): void {
  for (const offer of turn.state.inverseOffers.values()) {
    if (offer.framework_id.value !== frameworkId) continue;
    const agentId = offer.agent_id?.value ?? "";
    const { open: _, ...rest } = turn.state.inverseAsks.get(agentId)?.get(frameworkId) ?? {};
    rescind(turn, offer);
    setAsk(turn, agentId, frameworkId, rest);
  }
}

/** REVIVE: whoever wanted not to be asked may be asked. */
export function forgetQuiet(turn: Turn, frameworkId: string): void {
  for (const [agentId, byFramework] of turn.state.inverseAsks) {
    const ask = byFramework.get(frameworkId);
    if (ask?.quietUntilMs !== undefined) setAsk(turn, agentId, frameworkId, { ...ask, quietUntilMs: undefined });
  }
}

/** A framework has ended: nobody is interested in its answers. */
export function forgetAnswers({ state }: Turn, frameworkId: string): void {
  for (const byFramework of state.inverseAsks.values()) byFramework.delete(frameworkId);
}

function rescind(turn: Turn, { id, framework_id }: InverseOffer): void {
  turn.state.inverseOffers.delete(id.value);
  const framework = turn.state.frameworks.get(framework_id.value);
  if (framework) tell(turn, framework, { type: "RESCIND_INVERSE_OFFER", rescind_inverse_offer: { inverse_offer_id: id } });
}

function setAsk({ state }: Turn, agentId: string, frameworkId: string, ask: InverseAsk): void {
  const byFramework = state.inverseAsks.get(agentId);
  if (byFramework) byFramework.set(frameworkId, ask);
  else state.inverseAsks.set(agentId, new Map([[frameworkId, ask]]));
}
