import { containsResources, isShared, resourcesEqual, subtractResources, unallocate } from "@mesolite/resources";
import type { AgentID, master, Offer_Operation, Resource } from "@mesolite/wire";
import { completeOperation, type Convert } from "../accept/operations/conversions.ts";
import { reserve, unreserve } from "../accept/operations/reservations.ts";
import { create, destroy, resizeVolume } from "../accept/operations/volumes.ts";
import { offersOnAgent } from "../accounting/offers.ts";
import { rescindOffer } from "../offers/recover-offers.ts";
import { convertAgent, conversionProblem } from "../operations/convert.ts";
import { operationPermissions } from "../permissions/operations.ts";
import type { Permission } from "../permissions/permission.ts";
import type { AgentRecord } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import type { Turn } from "../turn.ts";
import type { OperatorResponse } from "./call.ts";

// Operators can apply the same operations as frameworks to any resources that no task holds. Conflicting offers are rescinded.

export const reserveResources = converting(
  ({ source, resources }: master.Call_ReserveResources) => ({ type: "RESERVE", reserve: { resources, source } }),
  reserve,
);

export const unreserveResources = converting(
  ({ resources }: master.Call_UnreserveResources) => ({ type: "UNRESERVE", unreserve: { resources } }),
  unreserve,
);

export const createVolumes = converting(
  ({ volumes }: master.Call_CreateVolumes) => ({ type: "CREATE", create: { volumes } }),
  create,
);

export const destroyVolumes = converting(
  ({ volumes }: master.Call_DestroyVolumes) => ({ type: "DESTROY", destroy: { volumes } }),
  destroy,
);

export const growVolume = converting(
  ({ volume, addition }: master.Call_GrowVolume) => ({ type: "GROW_VOLUME", grow_volume: { volume, addition } }),
  resizeVolume,
);

export const shrinkVolume = converting(
  ({ volume, subtract }: master.Call_ShrinkVolume) => ({ type: "SHRINK_VOLUME", shrink_volume: { volume, subtract } }),
  resizeVolume,
);

/** The fields of an operator call table entry that `converting` builds for a call that changes reservations or volumes. */
interface Converting<Call> {
  readonly needs: (call: Call, state: MasterState) => readonly Permission[];
  readonly perform: (turn: Turn, call: Call, principal: string | undefined) => OperatorResponse;
}

function converting<Call extends { readonly agent_id?: AgentID | undefined }>(
  operationOf: (call: Call) => Offer_Operation,
  convert: Convert,
): Converting<Call> {
  return {
    needs: (call, { agents }) =>
      operationPermissions(completeOperation(operationOf(call)), agents.get(call.agent_id?.value ?? "")),
    perform: (turn, call, principal) => {
      const convertAs: ConvertAs = (agent, operation) => convert(agent, operation, { principal, mayShare: true });
      return convertFree(turn, call.agent_id?.value ?? "", completeOperation(operationOf(call)), convertAs);
    },
  };
}

/** {@link Convert} bound to the requesting operator. */
type ConvertAs = (agent: AgentRecord, operation: Offer_Operation) => ReturnType<Convert>;

function convertFree(turn: Turn, agentId: string, operation: Offer_Operation, convert: ConvertAs): OperatorResponse {
  const { type } = operation;
  const agent = turn.state.agents.get(agentId);
  if (!agent) return { status: 400, message: "No agent found with specified ID" };
  if (!agent.connected) return { status: 409, message: `Agent ${agentId} is disconnected: retry after it reconnects` };
  const conversion = convert(agent, operation);
  if (!conversion.ok) return { status: 400, message: `Invalid ${type} operation: ${conversion.error}` };
  const problem = conversionProblem(turn.state, agent, conversion.value);
  if (problem !== undefined) return { status: 409, message: `Cannot apply ${type} on agent ${agentId}: ${problem}` };
  if (!makeFree(turn, agent, conversion.value.consumed))
    return { status: 409, message: `Cannot apply ${type} on agent ${agentId}: some of these resources are in use by tasks` };
  convertAgent(turn, turn.state.agents.get(agentId) ?? agent, conversion.value, { operation });
  return { status: 202 };
}

/**
 * Rescinds as many offers as needed to free the resources.
 * @returns false if tasks hold them, in which case no offer is rescinded
 */
function makeFree(turn: Turn, { id, total, used }: AgentRecord, needed: readonly Resource[]): boolean {
  const notUsed = subtractResources(total, exclusive(used));
  const offers = offersOnAgent(turn, id);
  // The unused resources of an ACCEPT in progress are not available, because its remaining tasks may use them.
  const busy = offers.filter(({ accepted }) => accepted).flatMap(({ resources }) => resources);
  if (!containsResources(subtractResources(notUsed, exclusive(busy)), needed)) return false;
  for (const offer of offers) {
    const offered = turn.state.agents.get(id)?.offered ?? [];
    const free = subtractResources(notUsed, exclusive(offered));
    if (containsResources(free, needed)) return true;
    const missing = subtractResources(needed, free);
    if (!offer.accepted && !resourcesEqual(subtractResources(missing, unallocate(offer.resources)), missing))
      rescindOffer(turn, offer, {});
  }
  return true;
}

function exclusive(resources: readonly Resource[]): readonly Resource[] {
  return unallocate(resources.filter((resource) => !isShared(resource)));
}
