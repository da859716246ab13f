import type { AgentReason } from "@mesolite/allocator";
import { type ApiRequest, badRequest, forbidden, jsonReply, textReply } from "@mesolite/http-api";
import {
  allocate,
  isAllocatableTo,
  quantitiesOf,
  quantitiesToNumbers,
  type Resources,
  sumResources,
  unallocate,
} from "@mesolite/resources";
import { Offer } from "@mesolite/wire";
import { offerFor } from "../../outbox/downgrade.ts";
import { advertisedInfo } from "../../state/agent-markers.ts";
import type { AgentRecord, FrameworkRecord, MasterState } from "../../state/index.ts";
import type { ApiAnswer } from "../../views/api-response.ts";
import type { ApiContext } from "../../views/context.ts";
import { explainRefusal } from "./explain-view.ts";
import { summaryText } from "./messages.ts";

/** Agents a page: some 5 ms of writing. */
const pageSize = 500;

/**
 * GET /prospects?framework_id=…&role=…[&from=…]: a page of agents, each as the offer that the framework could get of it in the role were
 * it to ask, and with all that the agent has (`total`). `limitLeft` and `headroomLeft` are what quota leaves over all agents. `next`, where
 * there are more agents, is the `from` of the next page.
 */
export function prospectsView({ query }: ApiRequest, context: ApiContext): ApiAnswer {
  const { state, allocator, viewer } = context;
  const [frameworkId, role, from] = [query.get("framework_id"), query.get("role"), query.get("from") ?? "0"];
  if (frameworkId === undefined || role === undefined)
    return badRequest("Specify a framework and a role: /prospects?framework_id=ID&role=ROLE");
  if (!/^\d{1,9}$/.test(from)) return badRequest("Query parameter 'from' must be the value of 'next' in the previous page");
  const refusal = explainRefusal(context, frameworkId, role);
  if (refusal !== undefined) return forbidden(refusal);
  const framework = state.frameworks.get(frameworkId);
  const found = allocator.prospects({ frameworkId, role, from: Number(from), limit: pageSize });
  if (framework === undefined || found === undefined) return textReply(404, `Unknown framework ${frameworkId}`);
  const agents = found.agents.flatMap(({ agentId, resources }) => {
    const agent = state.agents.get(agentId);
    if (!agent) return [];
    const offered = allocate(offeredAlready(state, frameworkId, agentId, role), role);
    return [prospectJson(framework, agent, role, offered.length === 0 ? resources : sumResources([resources, offered]))];
  });
  const excluded = (Object.entries(found.excluded) as [AgentReason["kind"], number][]).map(([kind, count]) => ({
    kind,
    agents: count,
    text: summaryText(kind),
  }));
  const { next } = found;
  const { limitLeft, headroomLeft } = viewer.may("get_quotas", role) ? found : {};
  const rest = JSON.stringify({ excluded, limitLeft, headroomLeft, isPaused: allocator.isPaused, next });
  return jsonReply(`{"agents":[${agents.join(",")}],${rest.slice(1)}`);
}

/** What the framework could use of its present offers, and of what is on its way back: somebody who asks between two offers is told the same. */
function offeredAlready(state: MasterState, frameworkId: string, agentId: string, role: string): Resources {
  return [...(state.offersByAgent.get(agentId) ?? [])].flatMap((id) => {
    const offer = state.offers.get(id);
    const isFree = offer?.frameworkId === frameworkId || state.returningOffers.has(id);
    return offer && isFree ? unallocate(offer.resources).filter((resource) => isAllocatableTo(resource, role)) : [];
  });
}

function prospectJson({ id, capabilities }: FrameworkRecord, agent: AgentRecord, role: string, resources: Resources): string {
  const offer = offerFor(capabilities, {
    id: { value: "" },
    framework_id: { value: id },
    agent_id: { value: agent.id },
    hostname: agent.info.hostname,
    domain: agent.info.domain,
    resources,
    attributes: advertisedInfo(agent).attributes,
    unavailability: agent.unavailability,
    allocation_info: { role },
  });
  const total = JSON.stringify(quantitiesToNumbers(quantitiesOf(agent.total)));
  return `{"offer":${Offer.toJsonText(offer)},"total":${total}}`;
}
