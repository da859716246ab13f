import { addResources, isEarlierVersion, isOfSameRun, subtractResources } from "@mesolite/resources";
import type { Resource, UUID } from "@mesolite/wire";
import type { AgentRecord } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import type { Turn } from "../turn.ts";

// All changes to an agent's used and offered resources go through this module, so that its record and the allocator agree.

export function patchAgent(turn: Turn, agentId: string, change: Partial<AgentRecord>): void {
  const agent = turn.state.agents.get(agentId);
  if (agent) turn.state.agents.set(agentId, { ...agent, ...change });
}

/**
 * Call this after removing an agent's last task or any of its operations. If the agent is draining, the drain may now be
 * complete.
 */
export function noteEmptied(state: MasterState, agentId: string): void {
  if (state.agents.get(agentId)?.drain?.state === "DRAINING") state.perhapsDrained.add(agentId);
}

/** Marks resources as used by a task or executor. The allocator must already have charged them to the framework. */
export function use(turn: Turn, agentId: string, resources: readonly Resource[]): void {
  const agent = turn.state.agents.get(agentId);
  if (agent) patchAgent(turn, agentId, { used: addResources(agent.used, resources) });
}

/** Frees the resources of a terminated task or executor so that they can be offered again. */
export function release(turn: Turn, frameworkId: string, agentId: string, resources: readonly Resource[]): void {
  const agent = turn.state.agents.get(agentId);
  if (!agent) return; // The agent's resources were released when it was removed.
  patchAgent(turn, agentId, { used: subtractResources(agent.used, resources) });
  turn.allocator.recover({ frameworkId, agentId, resources }, turn.nowMs);
}

/**
 * Whether an agent's state report (a reregistration or an UpdateSlaveMessage) is stale. A report is stale if the master has
 * already seen its resource version or a later one. The agent always sends a report before any other message with the same
 * version, so a report with a known version must have been delayed on a previous connection. Ignoring it is safe, because the
 * loss of that connection makes the agent reregister.
 */
export function isStaleReport({ resourceVersion }: AgentRecord, reported: Uint8Array | undefined): boolean {
  if (reported === undefined || resourceVersion === undefined) return false;
  return isOfSameRun(reported, resourceVersion) && !isEarlierVersion(resourceVersion, reported);
}

/** Returns the version to record when the agent reports `reported`, ignoring stale reports. */
export function latestVersion(agent: AgentRecord, reported: Uint8Array | undefined): Uint8Array | undefined {
  return isStaleReport(agent, reported) ? agent.resourceVersion : (reported ?? agent.resourceVersion);
}

/**
 * Records the resource version from an agent message that is not a state report. The agent always sends the report for a version
 * before other messages with that version. If that report arrives later, it is therefore recognized as stale.
 */
export function noteVersion(turn: Turn, agentId: string, reported: UUID | undefined): void {
  const known = turn.state.agents.get(agentId)?.resourceVersion;
  if (reported && known && isOfSameRun(reported.value, known) && isEarlierVersion(known, reported.value))
    patchAgent(turn, agentId, { resourceVersion: reported.value });
}

/**
 * Whether a message is stale because the agent has reregistered since sending it. Such a message can be ignored: its content was
 * either included in the reregistration or is obsolete.
 */
export function isStaleMessage({ agents }: MasterState, agentId: string, version: UUID | undefined): boolean {
  const known = agents.get(agentId)?.resourceVersion;
  return version !== undefined && known !== undefined && isEarlierVersion(version.value, known);
}
