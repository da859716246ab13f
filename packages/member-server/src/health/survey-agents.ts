import type { AgentList, MasterClient, MissingAgentList } from "@mesolite/client";
import type { AgentObservation } from "@mesolite/membership";

/** Each inactive agent needs a request of its own. Any further ones count as connected until the master reports them as missing. */
const maxInactiveAgents = 32;

export interface AgentSurvey {
  /** By machine name. */
  readonly agents: ReadonlyMap<string, AgentObservation>;
  /** The host names of the agents that wait for adoption. */
  readonly awaited: readonly string[];
  readonly pause: MissingAgentList["removal_pause"];
}

/** Returns the leading master's view of the agents. @throws ClientError */
export async function surveyAgents(master: MasterClient, signal: AbortSignal): Promise<AgentSurvey> {
  const [{ slaves, recovered_slaves: recovered = [] }, { missing_agents: missing = [], removal_pause: pause }] =
    await Promise.all([
      master.connection.get<AgentList>("/slaves", { query: { view: "reservations" }, signal }),
      master.missingAgents({ signal }),
    ]);
  const missingSinceMs = new Map(missing.map(({ id, missing_since }) => [id, missing_since * 1_000]));
  // The brief view does not distinguish a disconnected agent from one that the operator has deactivated.
  const inactive = slaves.filter(({ id, active }) => !active && !missingSinceMs.has(id)).slice(0, maxInactiveAgents);
  const details = (await Promise.all(inactive.map(({ id }) => master.agents({ id, signal })))).flatMap((list) => list.slaves);
  const disconnected = new Set(details.filter(({ active, deactivated }) => !active && !deactivated).map(({ id }) => id));
  const agents = new Map<string, AgentObservation>();
  for (const [index, { id, attributes = {} }] of [...recovered, ...slaves].entries()) {
    const name = String(attributes["machine"]);
    // The master may still list a previous agent of the machine.
    if (agents.get(name)?.state === "connected") continue;
    const isLost = missingSinceMs.has(id) || disconnected.has(id);
    const state = index < recovered.length ? "recovered" : isLost ? "lost" : "connected";
    const isDeactivated = details.some((one) => one.id === id && one.deactivated);
    agents.set(name, { state, isDeactivated, missingSinceMs: missingSinceMs.get(id), attributes });
  }
  return { agents, pause, awaited: missing.filter((one) => one.awaits_adoption).map(({ hostname }) => hostname) };
}
