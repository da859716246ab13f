import { type AgentSummary, findMachine, type MissingAgentList, withMachineField } from "@mesolite/client";
import { displayUrl } from "@mesolite/net";
import { fullDiskAttribute } from "@mesolite/resources";
import type { Addresses } from "../cluster/addresses.ts";
import { bestEffort, ifAvailable, marathonAt, masterAt, optional } from "../cluster/request.ts";
import { CommandError } from "../report.ts";

type Amounts = NonNullable<AgentSummary["resources"]>;

/** An agent as `mesolite agents --json` prints it. The master knows few details of an agent that is not registered. */
export interface AgentStatus extends Pick<AgentSummary, "id" | "port" | "attributes"> {
  readonly hostname?: string | undefined;
  /** Only in a cluster from `mesolite init`. */
  readonly machine?: string | undefined;
  readonly state: "active" | "diskFull" | "deactivated" | "draining" | "drained" | "disconnected" | "missing" | "unreachable";
  /** When the agent went missing, became unreachable, or else last registered, in milliseconds since the epoch. */
  readonly sinceMs?: number | undefined;
  /** The number of tasks that have not terminated. */
  readonly tasks?: number | undefined;
  readonly total?: Amounts | undefined;
  readonly allocated?: Amounts | undefined;
  /** By role. */
  readonly reserved?: Readonly<Record<string, Amounts>> | undefined;
  readonly region?: string | undefined;
  readonly zone?: string | undefined;
  readonly version?: string | undefined;
}

const activeTaskStates = ["TASK_STAGING", "TASK_STARTING", "TASK_RUNNING", "TASK_KILLING"] as const;

/** An agent in the master's `/state-summary`. Times are in seconds since the epoch. */
interface SummarizedAgent extends AgentSummary, Partial<Record<(typeof activeTaskStates)[number], number>> {
  readonly used_resources?: Amounts;
  readonly reserved_resources?: Readonly<Record<string, Amounts>>;
  readonly registered_time?: number;
  readonly reregistered_time?: number;
  readonly version?: string;
}

/** Marathon only adds detail, so the listing does not wait long for it. */
const marathonTimeoutMs = 2_000;

/** Returns all agents that the master knows, sorted by host name. @throws CommandError */
export async function agentStatuses({
  master,
  marathon,
}: Addresses): Promise<{ agents: AgentStatus[]; missing: MissingAgentList }> {
  const client = masterAt(master);
  const [summary, missing = {}, unreachable] = await Promise.all([
    optional(client.connection.get<{ readonly slaves?: readonly SummarizedAgent[] }>("/state-summary")),
    ifAvailable(client.missingAgents()),
    ifAvailable(client.unreachableAgents()),
  ]);
  const registered = summary?.slaves;
  if (!registered)
    throw new CommandError(`${displayUrl(master)} is not a Mesos master. Set the address with --master http://HOST:PORT`);
  // In the first part of a drain, the master only knows that the agent is deactivated.
  const evacuations = registered.some(({ deactivated, drain_info }) => deactivated && !drain_info)
    ? await bestEffort(marathonAt(marathon, marathonTimeoutMs).evacuations.list())
    : undefined;
  const evacuated = new Set(evacuations?.map(({ agentId }) => agentId));
  // The three responses are from different moments, so an agent may be in several. The last entry wins.
  const agents: AgentStatus[] = [
    ...(unreachable?.unreachable_agents ?? []).map(({ id, unreachable_since }): AgentStatus => {
      return { id, machine: findMachine("agentId", id)?.name, state: "unreachable", sinceMs: msOf(unreachable_since) };
    }),
    ...(missing.missing_agents ?? []).map(({ id, hostname, missing_since }): AgentStatus => {
      return { id, hostname, state: "missing", sinceMs: msOf(missing_since) };
    }),
    ...registered.map((agent) => statusOf(agent, evacuated.has(agent.id))),
  ];
  return { agents: [...new Map(agents.map((agent) => [agent.id, withMachineField(agent)])).values()].sort(byHost), missing };
}

function statusOf(agent: SummarizedAgent, isEvacuated: boolean): AgentStatus {
  const { id, hostname, port, attributes, version, domain } = agent;
  return {
    id,
    hostname,
    port,
    state: stateOf(agent, isEvacuated),
    sinceMs: msOf(agent.missing_since ?? agent.reregistered_time ?? agent.registered_time),
    tasks: activeTaskStates.reduce((sum, state) => sum + (agent[state] ?? 0), 0),
    total: agent.resources,
    allocated: agent.used_resources,
    reserved: agent.reserved_resources,
    attributes,
    region: domain?.fault_domain?.region?.name,
    zone: domain?.fault_domain?.zone?.name,
    version,
  };
}

function stateOf(agent: AgentSummary, isEvacuated: boolean): AgentStatus["state"] {
  const { missing_since, drain_info, deactivated, active, attributes = {} } = agent;
  if (missing_since !== undefined) return "missing";
  if (drain_info) return drain_info.state === "DRAINED" ? "drained" : "draining";
  if (deactivated) return isEvacuated ? "draining" : "deactivated";
  if (active === false) return "disconnected";
  return fullDiskAttribute.name in attributes ? "diskFull" : "active";
}

function msOf(seconds: number | undefined): number | undefined {
  return seconds === undefined ? undefined : Math.round(seconds * 1_000);
}

/** Sorts node2 before node10, and agents without a host name last. */
function byHost(a: AgentStatus, b: AgentStatus): number {
  if (a.hostname === b.hostname) return (a.port ?? 0) - (b.port ?? 0) || (a.id < b.id ? -1 : 1);
  if (a.hostname === undefined || b.hostname === undefined) return a.hostname === undefined ? 1 : -1;
  return sortKey(a.hostname) < sortKey(b.hostname) ? -1 : 1;
}

function sortKey(hostname: string): string {
  return hostname.replace(/\d+/g, (digits) => digits.padStart(10, "0"));
}
