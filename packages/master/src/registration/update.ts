import { addResources, nonRevocable, revocable, toPostRefinement } from "@mesolite/resources";
import type { internal } from "@mesolite/wire";
import { latestVersion, patchAgent } from "../accounting/agents.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { excessProblem } from "../agents/describe.ts";
import { syncAgent } from "../agents/sync.ts";
import { probeVolumeSupport } from "../agents/volume-probe.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import { supportsOperations } from "../operations/convert.ts";
import { reconcileMissingOperations } from "../operations/report.ts";
import { count, log, type Turn } from "../turn.ts";

/**
 * Handles UpdateSlaveMessage, which carries the agent's resource version and its current oversubscribed resources. Resource
 * providers are not supported yet.
 */
export function updateAgent(turn: Turn, message: internal.UpdateSlaveMessage): void {
  count(turn, "messages_update_slave");
  const id = message.agent_id.value;
  const agent = turn.state.agents.get(id);
  if (!agent) return log(turn, "warn", `Ignoring an update from agent ${id}: the agent is not registered`);
  const resourceVersion = latestVersion(agent, message.resource_version_uuid?.value);
  if (resourceVersion) patchAgent(turn, id, { resourceVersion });
  if (supportsOperations(agent)) reconcileMissingOperations(turn, agent, message);
  probeVolumeSupport(turn, agent);
  const oversubscribed = revocable(toPostRefinement(message.oversubscribed_resources ?? []));
  const mentions = message.update_oversubscribed_resources ?? message.oversubscribed_resources !== undefined;
  if (!mentions || (oversubscribed.length === 0 && revocable(agent.total).length === 0)) return;
  const excess = excessProblem([...nonRevocable(agent.total), ...oversubscribed]);
  if (excess !== undefined) return log(turn, "warn", `Ignoring an update from agent ${id}: ${excess}`);
  // Rescind offers that contain revocable resources, because those resources may no longer exist.
  for (const offer of offersOnAgent(turn, id)) if (revocable(offer.resources).length > 0) rescindOffer(turn, offer);
  patchAgent(turn, id, { total: addResources(nonRevocable(agent.total), oversubscribed) });
  syncAgent(turn, id);
}
