import type { EvacuationRequest } from "@mesolite/api";
import type { AgentSummary } from "./mesos-client.ts";

/** The limit of `otherAgents` in Marathon's API. In a larger cluster, every instance is assumed to be able to move. */
const maxOtherAgents = 1_000;

/**
 * Converts the master's agents to the `otherAgents` of an evacuation, for a Marathon that does not ask the master itself.
 * @param evacuatedId the agent to leave out
 */
export function otherAgentsOf(agents: readonly AgentSummary[], evacuatedId: string): EvacuationRequest["otherAgents"] {
  if (agents.length > maxOtherAgents) return undefined;
  return agents
    .filter(({ id }) => id !== evacuatedId)
    .map(({ hostname, domain, attributes = {}, resources }) => ({
      host: hostname,
      region: domain?.fault_domain?.region?.name,
      zone: domain?.fault_domain?.zone?.name,
      attributes: Object.fromEntries(Object.entries(attributes).map(([key, value]) => [key, String(value)])),
      resources: resources && scalarsOf(resources),
    }));
}

function scalarsOf(resources: Readonly<Record<string, string | number>>): Record<string, number> {
  return Object.fromEntries(Object.entries(resources).filter((entry): entry is [string, number] => typeof entry[1] === "number"));
}
