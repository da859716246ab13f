import {
  checkpointedOf,
  type Conversion,
  convertResources,
  isSameVolume,
  isShared,
  toPreRefinement,
  unallocate,
} from "@mesolite/resources";
import type { Offer_Operation, Resource } from "@mesolite/wire";
import { patchAgent } from "../accounting/agents.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { excessProblem } from "../agents/describe.ts";
import { rescindOffer } from "../offers/give-back.ts";
import type { AgentRecord } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import { log, send, type Turn } from "../turn.ts";
import { backlogProblem, beginOperation } from "./begin.ts";

/** Whose operation it is. A framework holds what it converts, marked with its role; of an operator's nobody holds anything. */
interface Asked {
  readonly operation: Offer_Operation;
  readonly frameworkId?: string;
}

/** Why the agent as a whole cannot have it; undefined when it can. */
export function conversionProblem(
  state: MasterState,
  agent: AgentRecord,
  conversion: Conversion,
  frameworkId?: string,
): string | undefined {
  const total = convertResources(agent.total, unmarked(conversion));
  if (!total.ok) return total.error;
  // With more it would be refused when it registers again.
  const excess = excessProblem([...(agent.info.resources ?? []), ...checkpointedOf(total.value)]);
  return excess === undefined
    ? backlogProblem(state, agent, frameworkId)
    : `the operation would exceed a limit on agent ${agent.id}: ${excess}`;
}

/** Puts a conversion that `conversionProblem` has seen into the books, and tells the agent. */
export function convertAgent(turn: Turn, agent: AgentRecord, conversion: Conversion, { operation, frameworkId }: Asked): void {
  takeBackDestroyed(turn, agent.id, conversion);
  const converted = convertResources(agent.total, unmarked(conversion));
  const total = converted.ok ? converted.value : agent.total;
  const checkpointed = checkpointedOf(total);
  patchAgent(turn, agent.id, { total, checkpointed, possible: [...possibleOf(agent), checkpointed].slice(-mostPossible) });
  if (frameworkId === undefined) turn.allocator.updateAgent(agent.id, { total });
  else turn.allocator.convert(agent.id, { total, frameworkId, ...conversion }, turn.nowMs);
  const who = frameworkId === undefined ? "an operator" : `framework ${frameworkId}`;
  log(turn, "info", `Applied ${operation.type} from ${who} on agent ${agent.id}`);
  if (hearsOperations(agent)) beginOperation(turn, agent, operation, frameworkId);
  else tellCheckpointed(turn, agent, agent.checkpointed, checkpointed);
}

/** Agents of the original from 1.5 on, and those of today, are told each operation, and answer how it ended. Others are told the result. */
export function hearsOperations({ capabilities }: Pick<AgentRecord, "capabilities">): boolean {
  return capabilities.has("RESOURCE_PROVIDER");
}

/** What the agent may have: see its record. */
export function possibleOf({ possible, checkpointed }: AgentRecord): readonly (readonly Resource[])[] {
  return possible ?? [checkpointed];
}

/** An agent that has missed more than that has the last word itself. */
const mostPossible = 20;

/** Others may have been offered a shared volume that is gone now. */
function takeBackDestroyed(turn: Turn, agentId: string, { consumed, converted }: Conversion): void {
  const gone = consumed.filter((one) => isShared(one) && !converted.some((other) => isSameVolume(one, other)));
  if (gone.length === 0) return;
  for (const offer of offersOnAgent(turn, agentId))
    if (offer.resources.some((held) => gone.some((volume) => isSameVolume(volume, held)))) rescindOffer(turn, offer);
}

function unmarked({ consumed, converted }: Conversion): Conversion {
  return { consumed: unallocate(consumed), converted: unallocate(converted) };
}

/** All reservations and volumes that the agent is to have. */
export function tellCheckpointed(
  turn: Turn,
  agent: AgentRecord,
  before: readonly Resource[],
  resources: readonly Resource[],
): void {
  send(turn, agent.pid, {
    name: "mesos.internal.CheckpointResourcesMessage",
    body: { resources: formFor(agent, resources), before: { resources: formFor(agent, before) } },
  });
}

function formFor({ capabilities }: AgentRecord, resources: readonly Resource[]): readonly Resource[] {
  return capabilities.has("RESERVATION_REFINEMENT") ? resources : (toPreRefinement(resources) ?? resources);
}
