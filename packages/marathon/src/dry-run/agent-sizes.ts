import type { ClusterCapacity } from "@mesolite/api";
import { scalarNames, wantedAmount } from "../matching/match-offer.ts";
import type { App } from "../runspec/app/app.ts";
import type { SimulatedAgent } from "./available-capacity.ts";

/** Determines which agents would be large enough for a task if they were empty. */
export function capacityOf(sites: readonly SimulatedAgent[], app: App): ClusterCapacity {
  const wanted = scalarNames.map((name) => [name, wantedAmount(app, name)] as const).filter(([, amount]) => amount > 0);
  const agents = sites.map(({ offer, total }) => ({ agentId: offer.agent_id.value, hostname: offer.hostname, total }));
  const lacking = ({ total }: Pick<SimulatedAgent, "total">): number =>
    wanted.reduce((part, [name, amount]) => part + Math.max(0, amount - (total[name] ?? 0)) / amount, 0);
  const parts = agents.map(lacking);
  const least = parts.reduce((best, part, i) => (part < (parts[best] ?? Infinity) ? i : best), 0);
  return { largeEnough: parts.filter((part) => part === 0).length, nearest: agents[least], agents };
}
