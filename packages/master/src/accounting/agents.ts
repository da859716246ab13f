import { addResources, isEarlierVersion, isOfSameRun, subtractResources } from "@mesolite/resources";
import type { Resource, UUID } from "@mesolite/wire";
import type { AgentRecord } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import type { Turn } from "../turn.ts";

// Every change of what is used or offered on an agent goes through here, so that the agent's record and the allocator agree.

export function patchAgent(turn: Turn, agentId: string, change: Partial<AgentRecord>): void {
  const agent = turn.state.agents.get(agentId);
  if (agent) turn.state.agents.set(agentId, { ...agent, ...change });
}

/** No task, or an operation less, is left on an agent: when it is being drained, that may be over. */
export function noteEmptied(state: MasterState, agentId: string): void {
  if (state.agents.get(agentId)?.drain?.state === "DRAINING") state.perhapsDrained.add(agentId);
}

/** A task or executor starts to hold resources that the allocator already counts as the framework's. */
export function use(turn: Turn, agentId: string, resources: readonly Resource[]): void {
  const agent = turn.state.agents.get(agentId);
  if (agent) patchAgent(turn, agentId, { used: addResources(agent.used, resources) });
}

/** A task or executor ended: its resources are free, and offered again soon. */
export function release(turn: Turn, frameworkId: string, agentId: string, resources: readonly Resource[]): void {
  const agent = turn.state.agents.get(agentId);
  if (!agent) return; // The agent has been removed, and all its resources with it.
  patchAgent(turn, agentId, { used: subtractResources(agent.used, resources) });
  turn.allocator.recover({ frameworkId, agentId, resources }, turn.nowMs);
}

/**
 * Whether an agent has been heard with this version or a later one. Each report is the first message with its version: then it comes late, on
 * a connection of before, and the agent registers anew because that one has broken.
 */
export function isLate({ resourceVersion }: AgentRecord, told: Uint8Array | undefined): boolean {
  if (told === undefined || resourceVersion === undefined) return false;
  return isOfSameRun(told, resourceVersion) && !isEarlierVersion(resourceVersion, told);
}

/** The version that an agent has, when it says `told`. */
export function latestVersion(agent: AgentRecord, told: Uint8Array | undefined): Uint8Array | undefined {
  return isLate(agent, told) ? agent.resourceVersion : (told ?? agent.resourceVersion);
}

/** A message that only happens to carry a version shows that the report with that version was sent before it. */
export function noteVersion(turn: Turn, agentId: string, told: UUID | undefined): void {
  const known = turn.state.agents.get(agentId)?.resourceVersion;
  if (told && known && isOfSameRun(told.value, known) && isEarlierVersion(known, told.value))
    patchAgent(turn, agentId, { resourceVersion: told.value });
}

/** Whether an agent has registered again since it sent a message with this version: what it says has been reported since, or is over. */
export function isOvertaken({ agents }: MasterState, agentId: string, version: UUID | undefined): boolean {
  const known = agents.get(agentId)?.resourceVersion;
  return version !== undefined && known !== undefined && isEarlierVersion(version.value, known);
}
