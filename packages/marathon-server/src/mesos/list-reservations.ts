import { agentOfOffer, type AgentReservations, holderOf, type Sliced } from "@mesolite/marathon";
import { fetchText } from "@mesolite/net";
import { toPostRefinement } from "@mesolite/resources";
import { type Attribute, DomainInfo, Resource } from "@mesolite/wire";
import { inSlices } from "../in-slices.ts";

/** The fields of an agent in the master's GET /slaves that are read here. */
interface ListedAgent {
  readonly id: string;
  readonly hostname: string;
  readonly pid?: string;
  readonly active?: boolean;
  readonly attributes?: Readonly<Record<string, string | number>>;
  readonly domain?: unknown;
  /** Scalars are numbers, and ranges and sets are strings. */
  readonly resources?: Readonly<Record<string, number | string>>;
  readonly reserved_resources_full?: Readonly<Record<string, readonly unknown[]>>;
}

const timeoutMs = 10_000;

interface AgentList {
  readonly slaves: readonly ListedAgent[];
  /** The agents that have not reregistered with a newly elected master yet. */
  readonly recovered_slaves?: readonly unknown[];
}

/**
 * Requests all agents, with the reservations that Marathon instances have made on them. An Apache Mesos master ignores
 * `view=reservations` and returns additional fields.
 * @throws Error if the master does not return the list
 */
export async function listReservations(
  masterUrl: string,
  authorization: string | undefined,
): Promise<readonly AgentReservations[]> {
  const { status, text } = await fetchText(`${masterUrl}/slaves?view=reservations`, { deadlineMs: timeoutMs, authorization });
  if (status !== 200) throw new Error(`the master responded with ${status} ${text.slice(0, 200)}`.trim());
  return inSlices(decodeAgents(JSON.parse(text) as AgentList));
}

function* decodeAgents({ slaves: agents, recovered_slaves: recovered = [] }: AgentList): Sliced<readonly AgentReservations[]> {
  const decoded: AgentReservations[] = [];
  for (const {
    id,
    pid,
    hostname,
    active = false,
    attributes = {},
    domain,
    resources,
    reserved_resources_full: byRole = {},
  } of agents) {
    const reserved = Object.values(byRole).flatMap((resources) => resources.map((json) => Resource.fromJson(json)));
    const agent = agentOfOffer({
      agent_id: { value: id },
      hostname,
      domain: domain === undefined ? undefined : DomainInfo.fromJson(domain),
      attributes: Object.entries(attributes).map(([name, value]) => attributeOf(name, value)),
    });
    // While agents are missing, the sizes of the others would make the cluster look smaller than it is.
    const total = resources && recovered.length === 0 ? scalarsOf(resources) : undefined;
    decoded.push({
      agent,
      ip: pid?.match(/@(.+):\d+$/)?.[1],
      isActive: active,
      resources: toPostRefinement(reserved).filter(holderOf),
      total,
    });
    yield 0.05 * (1 + reserved.length);
  }
  return decoded;
}

function scalarsOf(resources: NonNullable<ListedAgent["resources"]>): Record<string, number> {
  return Object.fromEntries(Object.entries(resources).filter((entry): entry is [string, number] => typeof entry[1] === "number"));
}

function attributeOf(name: string, value: string | number): Attribute {
  return typeof value === "number" ? { name, type: "SCALAR", scalar: { value } } : { name, type: "TEXT", text: { value } };
}
