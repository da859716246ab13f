import type { AgentReason } from "@mesolite/allocator";
import { type ApiRequest, badRequest, forbidden, jsonReply, textReply } from "@mesolite/http-api";
import {
  allocate,
  isAllocatableTo,
  nonRevocable,
  quantitiesOf,
  quantitiesToNumbers,
  type Resources,
  sumResources,
  unallocate,
} from "@mesolite/resources";
import { Offer } from "@mesolite/wire";
import { urlOf } from "../../offers/create-offers.ts";
import { offerFor } from "../../outbox/downgrade.ts";
import { advertisedInfo } from "../../state/agent-markers.ts";
import type { AgentRecord, FrameworkRecord, MasterState } from "../../state/index.ts";
import type { ApiResult } from "../../views/api-result.ts";
import type { ApiContext } from "../../views/context.ts";
import { explainDenial } from "./explain-view.ts";
import { summaryText } from "./messages.ts";

/** Agents per page. Serializing a page takes about 5 ms. */
const pageSize = 500;

/**
 * GET /prospects?framework_id=…&role=…[&from=…]: returns a page of agents. Each agent is listed with its `total` and `used`
 * resources, and with the offer that the framework could get in the role. `limitLeft` and `headroomLeft` are the amounts that
 * quota still allows across all agents. If there are more agents, pass `next` as `from` to get the next page.
 */
export function availableCapacityView({ query }: ApiRequest, context: ApiContext): ApiResult {
  const { state, allocator, viewer } = context;
  const [frameworkId, role, from] = [query.get("framework_id"), query.get("role"), query.get("from") ?? "0"];
  if (frameworkId === undefined || role === undefined)
    return badRequest("Specify a framework and a role: /prospects?framework_id=ID&role=ROLE");
  if (!/^\d{1,9}$/.test(from)) return badRequest("Query parameter 'from' must be the value of 'next' in the previous page");
  const refusal = explainDenial(context, frameworkId, role);
  if (refusal !== undefined) return forbidden(refusal);
  const framework = state.frameworks.get(frameworkId);
  const found = allocator.availableCapacity({ frameworkId, role, from: Number(from), limit: pageSize });
  if (framework === undefined || found === undefined) return textReply(404, `Unknown framework ${frameworkId}`);
  const agents = found.agents.flatMap(({ agentId, resources }) => {
    const agent = state.agents.get(agentId);
    if (!agent) return [];
    const offered = allocate(offeredAlready(state, frameworkId, agentId, role), role);
    return [agentCapacityJson(framework, agent, role, offered.length === 0 ? resources : sumResources([resources, offered]))];
  });
  const excluded = (Object.entries(found.excluded) as [AgentReason["kind"], number][]).map(([kind, count]) => ({
    kind,
    agents: count,
    text: summaryText(kind),
  }));
  const { next } = found;
  const { limitLeft, headroomLeft } = viewer.may("get_quotas", role) ? found : {};
  const canPreempt = state.flags.preemptibleRoles.length > 0 || undefined;
  const rest = JSON.stringify({ excluded, limitLeft, headroomLeft, isPaused: allocator.isPaused, canPreempt, next });
  return jsonReply(`{"agents":[${agents.join(",")}],${rest.slice(1)}`);
}

/**
 * Returns the offered resources on an agent that the framework could still get. These are the resources in its own offers and in
 * any offers that are being returned to the allocator. If they were not counted, the reported capacity would depend on which offers
 * happen to be outstanding.
 */
function offeredAlready(state: MasterState, frameworkId: string, agentId: string, role: string): Resources {
  return [...(state.offersByAgent.get(agentId) ?? [])].flatMap((id) => {
    const offer = state.offers.get(id);
    const isFree = offer?.frameworkId === frameworkId || state.returningOffers.has(id);
    return offer && isFree ? unallocate(offer.resources).filter((resource) => isAllocatableTo(resource, role)) : [];
  });
}

function agentCapacityJson(
  { id, capabilities }: FrameworkRecord,
  agent: AgentRecord,
  role: string,
  resources: Resources,
): string {
  const offer = offerFor(capabilities, {
    id: { value: "" },
    framework_id: { value: id },
    agent_id: { value: agent.id },
    hostname: agent.info.hostname,
    url: urlOf(agent),
    domain: agent.info.domain,
    resources,
    attributes: advertisedInfo(agent).attributes,
    unavailability: agent.unavailability,
    allocation_info: { role },
  });
  const total = JSON.stringify(quantitiesToNumbers(quantitiesOf(nonRevocable(agent.total))));
  const used = JSON.stringify(quantitiesToNumbers(quantitiesOf(nonRevocable(agent.used))));
  return `{"offer":${Offer.toJsonText(offer)},"total":${total},"used":${used}}`;
}
