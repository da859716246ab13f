import {
  addResources,
  checkpointedOf,
  containsResources,
  formatResource,
  nonRevocable,
  resourcesEqual,
  revocable,
  toPostRefinement,
  unallocate,
  validateResources,
} from "@mesolite/resources";
import type { internal, Resource } from "@mesolite/wire";
import { latestVersion, patchAgent } from "../accounting/agents.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { excessProblem } from "../agents/describe.ts";
import { syncAgent } from "../agents/sync.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import { supportsOperations } from "../operations/convert.ts";
import { reconcileMissingOperations } from "../operations/report.ts";
import type { AgentRecord } from "../state/agent.ts";
import { count, log, type Turn } from "../turn.ts";

/**
 * Handles UpdateSlaveMessage, which carries the agent's resource version and operations, its estimate of revocable resources, or
 * both. Resource providers are not supported yet.
 */
export function updateAgent(turn: Turn, from: string, message: internal.UpdateSlaveMessage): void {
  count(turn, "messages_update_slave");
  const id = message.agent_id.value;
  const agent = turn.state.agents.get(id);
  if (!agent) return log(turn, "warn", `Ignoring an update from agent ${id}: the agent is not registered`);
  const hasEstimate = message.update_oversubscribed_resources ?? message.oversubscribed_resources !== undefined;
  // A periodic estimate says nothing about operations.
  if (!hasEstimate || message.operations || message.resource_version_uuid) {
    const resourceVersion = latestVersion(agent, message.resource_version_uuid?.value);
    if (resourceVersion) patchAgent(turn, id, { resourceVersion });
    if (supportsOperations(agent)) reconcileMissingOperations(turn, agent, message);
  }
  if (!hasEstimate) return;
  const reported = revocable(message.oversubscribed_resources ?? []);
  if (reported.length === 0 && revocable(agent.total).length === 0) return;
  const problem = excessProblem([...nonRevocable(agent.total), ...reported]) ?? estimateProblem(agent, from, reported);
  if (problem !== undefined) return log(turn, "warn", `Ignoring an update from agent ${id}: ${problem}`);
  applyEstimate(turn, agent, toPostRefinement(reported));
}

function estimateProblem({ pid, total }: AgentRecord, from: string, reported: readonly Resource[]): string | undefined {
  if (from !== pid) return `it was sent by ${from}, but the agent is at ${pid}`;
  const invalid = validateResources(reported);
  if (invalid !== undefined) return invalid;
  const unsuitable = toPostRefinement(reported).find(
    (one) =>
      one.allocation_info !== undefined ||
      checkpointedOf([one]).length > 0 ||
      total.some(({ name, type }) => name === one.name && type !== one.type),
  );
  return unsuitable && `'${formatResource(unsuitable)}' cannot be a revocable resource of this agent`;
}

/**
 * Replaces the agent's revocable resources. The estimate includes resources that tasks already use, and may be less than those. The
 * master then offers none, and leaves evictions to the agent. Offers are rescinded only if they no longer fit.
 */
function applyEstimate(turn: Turn, agent: AgentRecord, estimate: readonly Resource[]): void {
  const total = addResources(nonRevocable(agent.total), estimate);
  if (resourcesEqual(total, agent.total)) return;
  const fits = (): boolean => {
    const { used, offered } = turn.state.agents.get(agent.id) ?? agent;
    return containsResources(total, addResources(unallocate(revocable(used)), unallocate(revocable(offered))));
  };
  for (const offer of offersOnAgent(turn, agent.id))
    if (revocable(offer.resources).length > 0 && !fits()) rescindOffer(turn, offer);
  patchAgent(turn, agent.id, { total });
  syncAgent(turn, agent.id);
}
