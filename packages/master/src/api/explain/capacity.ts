import type { AgentSize, ClusterCapacity } from "@mesolite/api";
import {
  fromMillis,
  isRevocable,
  nonRevocable,
  type Quantities,
  quantitiesContain,
  quantitiesOf,
  quantitiesToNumbers,
  type Resources,
  toMillis,
} from "@mesolite/resources";
import type { AgentRecord } from "../../state/index.ts";
import type { ApiContext } from "../../views/context.ts";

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

/** Sums the revocable CPUs of the agents. Offered CPUs count as free. Returns undefined if no agent has any. */
export function revocableCpus({ state, allocator }: ApiContext): ClusterCapacity["revocableCpus"] {
  let [total, free, largest] = [0, 0, 0];
  for (const agent of state.agents.values()) {
    const estimate = revocableMillis(agent.total);
    if (estimate === 0) continue;
    let unused = revocableMillis(allocator.freeExtrasOn(agent.id));
    for (const id of state.offersByAgent.get(agent.id) ?? []) unused += revocableMillis(state.offers.get(id)?.resources);
    total += estimate;
    free += unused;
    largest = Math.max(largest, unused);
  }
  return total === 0 ? undefined : { total: fromMillis(total), free: fromMillis(free), largest: fromMillis(largest) };
}

function revocableMillis(resources: Resources = []): number {
  return resources.reduce(
    (sum, one) => (one.name === "cpus" && isRevocable(one) ? sum + toMillis(one.scalar?.value ?? 0) : sum),
    0,
  );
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
