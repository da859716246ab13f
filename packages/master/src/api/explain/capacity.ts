import type { AgentSize, ClusterCapacity } from "@mesolite/api";
import { nonRevocable, type Quantities, quantitiesContain, quantitiesOf, quantitiesToNumbers } from "@mesolite/resources";
import type { AgentRecord } from "../../state/index.ts";

/** Whether a task would fit on any agent if that agent were empty. */
export function capacityFor(
  wanted: Quantities,
  agents: ReadonlyMap<string, AgentRecord>,
  requestedIds: readonly string[],
): ClusterCapacity {
  let largeEnough = 0;
  let nearest: AgentRecord | undefined;
  let smallest = Number.POSITIVE_INFINITY;
  for (const agent of agents.values()) {
    const total = quantitiesOf(nonRevocable(agent.total));
    if (quantitiesContain(total, wanted)) largeEnough += 1;
    const part = missingFraction(wanted, total);
    if (part >= smallest) continue;
    smallest = part;
    nearest = agent;
  }
  const named = requestedIds.flatMap((id) => agents.get(id) ?? []).map(agentSize);
  return { largeEnough, ...(largeEnough > 0 || nearest === undefined ? {} : { nearest: agentSize(nearest) }), agents: named };
}

/** Sums the missing fraction of each requested resource. */
function missingFraction(wanted: Quantities, total: Quantities): number {
  let part = 0;
  for (const [name, millis] of wanted) part += Math.max(0, millis - (total.get(name) ?? 0)) / millis;
  return part;
}

function agentSize({ id, info, total }: AgentRecord): AgentSize {
  return { agentId: id, hostname: info.hostname, total: quantitiesToNumbers(quantitiesOf(nonRevocable(total))) };
}
