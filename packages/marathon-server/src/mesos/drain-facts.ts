/**
 * Marathon sends the calls of a drain with its own credentials, possibly hours later. So that no caller gains permissions in this way,
 * the master is first asked whether it would accept each call from the caller. The caller's credentials are not stored.
 */
import type { ApiRequest, MarathonState } from "@mesolite/marathon";
import { clusterUrl } from "@mesolite/net";
import type { master } from "@mesolite/wire";
import { callMaster, conditionOf, listAgents, type ListedAgent, type MasterAccess } from "./check-agent.ts";

type DrainFacts = NonNullable<ApiRequest["drainFacts"]>;

/**
 * The operator API has no dry run. But the master authorizes a call before it looks up the agent, and these permissions apply to all
 * agents, so a call for an agent that cannot exist shows the decision and changes nothing.
 */
const agent_id = { value: "permission-check" };
const deactivate: master.Call = { type: "DEACTIVATE_AGENT", deactivate_agent: { agent_id } };
const reactivate: master.Call = { type: "REACTIVATE_AGENT", reactivate_agent: { agent_id } };
const callsUpTo = new Map<unknown, readonly master.Call[]>([
  ["evacuate", [deactivate]],
  ["drain", [deactivate, { type: "DRAIN_AGENT", drain_agent: { agent_id } }]],
  ["markGone", [deactivate, { type: "DRAIN_AGENT", drain_agent: { agent_id, mark_gone: true } }]],
]);

/** Each app on the agent is matched against all others in one step. In a larger cluster, every instance is assumed to be movable. */
const maxOtherAgents = 1_000;
/** The body is parsed before the core has checked its depth. This is enough for the longest `otherAgents`. */
const maxBodyBytes = 500_000;

/**
 * Adds `drainFacts` to a request that starts or cancels a drain. The core rejects such a request without them.
 * @param authorization Marathon's own credentials
 */
export async function withDrainFacts(
  { masterUrl: address }: Pick<MarathonState, "masterUrl">,
  authorization: string | undefined,
  request: ApiRequest,
): Promise<ApiRequest> {
  const agentId = /^\/+v2\/+evacuations\/+([^/]+)\/*$/.exec(request.path)?.[1];
  if (agentId === undefined) return request;
  const lastStep = request.method === "PUT" ? lastStepOf(request) : undefined;
  const calls = request.method === "DELETE" && request.query["reactivate"] ? [reactivate] : callsUpTo.get(lastStep);
  if (!calls) return request;
  const masterUrl = address && clusterUrl(address);
  const own = { masterUrl, authorization };
  const gather = async (): Promise<DrainFacts> => {
    const ofCaller = await firstRefusal({ masterUrl, authorization: request.headers["authorization"] }, calls);
    if (ofCaller?.status === 403) return { denial: ofCaller.text };
    const ofMarathon = ofCaller ? undefined : await firstRefusal(own, calls);
    const manualBecause = ofCaller
      ? "the master does not accept the credentials that you sent to Marathon"
      : ofMarathon && `the master denies that to Marathon's principal (${ofMarathon.text})`;
    if (request.method === "DELETE") return { manualBecause };
    const agents = agentFacts(own, agentId);
    // A Marathon without credentials may be unable to read the agents too.
    return { lastStep, manualBecause, ...(await (manualBecause === undefined ? agents : agents.catch(() => ({})))) };
  };
  return { ...request, drainFacts: await gather().catch((error: Error) => ({ error: error.message })) };
}

function lastStepOf({ body = "" }: ApiRequest): string | undefined {
  if (body.length > maxBodyBytes) return undefined;
  try {
    return (JSON.parse(Buffer.from(body).toString().trim()) as { readonly lastStep?: string }).lastStep;
  } catch {
    return undefined; // The core reports an invalid body.
  }
}

async function firstRefusal(
  access: MasterAccess,
  calls: readonly master.Call[],
): Promise<{ readonly status: number; readonly text: string } | undefined> {
  for (const call of calls) {
    const { status, text } = await callMaster(access, call);
    if ([401, 403, 429].includes(status)) return { status, text: text || `${call.type}: status ${status}` };
    if (status !== 400) throw new Error(`the master responded with ${status} ${text}`.trim());
  }
  return undefined;
}

async function agentFacts(access: MasterAccess, agentId: string): Promise<DrainFacts> {
  const [{ state }, list] = await Promise.all([conditionOf(access, agentId), listAgents(access, "view=reservations")]);
  const others = [...list.slaves, ...(list.recovered_slaves ?? [])].filter(({ id }) => id !== agentId);
  return { agentState: state, otherAgents: others.length <= maxOtherAgents ? others.map(otherAgentOf) : undefined };
}

function otherAgentOf({
  hostname,
  domain,
  attributes = {},
  resources,
}: ListedAgent): NonNullable<DrainFacts["otherAgents"]>[number] {
  const scalars = Object.entries(resources ?? {}).filter((entry): entry is [string, number] => typeof entry[1] === "number");
  return {
    host: hostname,
    region: domain?.fault_domain?.region?.name,
    zone: domain?.fault_domain?.zone?.name,
    attributes: Object.fromEntries(Object.entries(attributes).map(([name, value]) => [name, String(value)])),
    resources: resources && Object.fromEntries(scalars),
  };
}
