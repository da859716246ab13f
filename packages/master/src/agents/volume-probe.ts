/**
 * A probe that distinguishes a Mesos 1.12.0 agent from an agent of the first Mesolite release. The master asks the agent to
 * reconcile an operation that does not exist. A Mesos agent responds with OPERATION_DROPPED and stores nothing. An agent of the
 * first Mesolite release does not respond.
 */
import { sameBytes, toVersion4Uuid } from "@mesolite/base";
import type { UUID } from "@mesolite/wire";
import { patchAgent } from "../accounting/agents.ts";
import type { AgentRecord } from "../state/agent.ts";
import { log, send, type Turn } from "../turn.ts";
import { syncAgent } from "./sync.ts";

/**
 * The UUID of the probe's nonexistent operation. Real operations have random UUIDs, so this constant identifies the response to
 * the probe.
 */
const probeUuid: UUID = { value: toVersion4Uuid(new Uint8Array(16)) };

/**
 * Sends the probe if the agent may lack volume support. This function is called for each UpdateSlaveMessage, which is the point
 * at which a Mesos master also reconciles operations. An agent sends that message after every registration. A probe that is lost
 * with a broken connection is therefore sent again.
 */
export function probeVolumeSupport(turn: Turn, { pid, mayIgnoreVolumes }: AgentRecord): void {
  if (!mayIgnoreVolumes) return;
  send(turn, pid, { name: "mesos.internal.ReconcileOperationsMessage", body: { operations: [{ operation_uuid: probeUuid }] } });
}

export function isProbeResponse(operationUuid: UUID | undefined): boolean {
  return sameBytes(operationUuid?.value, probeUuid.value);
}

/**
 * Records that the agent supports volumes. Outstanding offers stay valid. Decline filters are cleared, because frameworks may
 * have declined the agent due to its no-volumes attribute.
 */
export function confirmVolumeSupport(turn: Turn, agentId: string): void {
  if (!turn.state.agents.get(agentId)?.mayIgnoreVolumes) return;
  patchAgent(turn, agentId, { mayIgnoreVolumes: undefined });
  syncAgent(turn, agentId, true);
  log(turn, "info", `Agent ${agentId} supports reservations and persistent volumes`);
}
