import { agentOfOffer, type AgentReservations, holderOf, type Sliced } from "@mesolite/marathon";
import { fetchText } from "@mesolite/net";
import { toPostRefinement } from "@mesolite/resources";
import { type Attribute, DomainInfo, Resource } from "@mesolite/wire";
import { inSlices } from "../in-slices.ts";

/** The fields of an agent in the master's GET /slaves that are read here. */
interface ListedAgent {
  readonly id: string;
  readonly hostname: string;
  readonly active?: boolean;
  readonly attributes?: Readonly<Record<string, string | number>>;
  readonly domain?: unknown;
  readonly reserved_resources_full?: Readonly<Record<string, readonly unknown[]>>;
}

const timeoutMs = 10_000;

/**
 * Requests the reservations that Marathon instances have made on all agents. An Apache Mesos master ignores `view=reservations`
 * and returns additional fields.
 * @throws Error if the master does not return the list
 */
export async function listReservations(
  masterUrl: string,
  authorization: string | undefined,
): Promise<readonly AgentReservations[]> {
  const { status, text } = await fetchText(`${masterUrl}/slaves?view=reservations`, { deadlineMs: timeoutMs, authorization });
  if (status !== 200) throw new Error(`the master responded with ${status} ${text.slice(0, 200)}`.trim());
  return inSlices(decodeAgents((JSON.parse(text) as { readonly slaves: readonly ListedAgent[] }).slaves));
}

function* decodeAgents(agents: readonly ListedAgent[]): Sliced<readonly AgentReservations[]> {
  const decoded: AgentReservations[] = [];
  for (const { id, hostname, active = false, attributes = {}, domain, reserved_resources_full: byRole = {} } of agents) {
    const reserved = Object.values(byRole).flatMap((resources) => resources.map((json) => Resource.fromJson(json)));
    const agent = agentOfOffer({
      agent_id: { value: id },
      hostname,
      domain: domain === undefined ? undefined : DomainInfo.fromJson(domain),
      attributes: Object.entries(attributes).map(([name, value]) => attributeOf(name, value)),
    });
    decoded.push({ agent, isActive: active, resources: toPostRefinement(reserved).filter(holderOf) });
    yield 0.05 * (1 + reserved.length);
  }
  return decoded;
}

function attributeOf(name: string, value: string | number): Attribute {
  return typeof value === "number" ? { name, type: "SCALAR", scalar: { value } } : { name, type: "TEXT", text: { value } };
}
