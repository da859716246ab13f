import { isEarlierVersion, isOfSameRun } from "@mesolite/resources";
import type { UUID } from "@mesolite/wire";
import type { AgentRecord } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import type { Turn } from "../turn.ts";
import { patchAgent } from "./accounting.ts";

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
