/**
 * The agents of the cluster. Offers alone do not reveal them, because a full agent sends none, so Marathon also polls the master's
 * agent list. The state is not stored.
 */
import type { Amounts } from "@mesolite/api";
import type { AgentInfo } from "../model/instance.ts";

export interface KnownAgent {
  readonly agent: AgentInfo;
  /** Absent if the master has not reported it. */
  readonly ip?: string | undefined;
  /** The agent's scalar resources, used or not. Absent if the master has not reported them. */
  readonly total?: Amounts | undefined;
}

export interface KnownAgents {
  readonly byId: Map<string, KnownAgent>;
  /** Changes whenever `byId` changes. */
  revision: number;
}

/** Limits the agents that offers add if the master's list is unavailable. It is five times the largest tested cluster. */
const maxKnownAgents = 50_000;

export function newKnownAgents(): KnownAgents {
  return { byId: new Map(), revision: 0 };
}

export function addKnownAgent(agents: KnownAgents, agent: AgentInfo, ip: string | undefined): void {
  const known = agents.byId.get(agent.agentId);
  if (!known && agents.byId.size >= maxKnownAgents) return;
  agents.byId.set(agent.agentId, { ...known, agent, ip });
  agents.revision++;
}

export function removeKnownAgent(agents: KnownAgents, agentId: string): void {
  if (agents.byId.delete(agentId)) agents.revision++;
}

export function replaceKnownAgents(agents: KnownAgents, listed: readonly KnownAgent[]): void {
  agents.byId.clear();
  for (const { agent, ip, total } of listed) agents.byId.set(agent.agentId, { agent, ip, total });
  agents.revision++;
}

const hostIndexes = new WeakMap<KnownAgents, { readonly revision: number; readonly byHost: Map<string, AgentInfo[]> }>();

export function agentsOnHost(agents: KnownAgents, host: string): readonly AgentInfo[] {
  let index = hostIndexes.get(agents);
  if (index?.revision !== agents.revision) {
    index = { revision: agents.revision, byHost: new Map() };
    for (const { agent } of agents.byId.values())
      if (!index.byHost.get(agent.host)?.push(agent)) index.byHost.set(agent.host, [agent]);
    hostIndexes.set(agents, index);
  }
  return index.byHost.get(host) ?? [];
}
