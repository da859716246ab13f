/**
 * The probe that distinguishes a Mesos 1.12.0 agent from an agent of the first Mesolite release. The master reconciles an operation that
 * does not exist. Mesos responds with OPERATION_DROPPED and stores nothing; the first release does not respond.
 */
import { sameBytes, toVersion4Uuid } from "@mesolite/base";
import type { UUID } from "@mesolite/wire";
import { patchAgent } from "../accounting/agents.ts";
import type { AgentRecord } from "../state/agent.ts";
import { log, send, type Turn } from "../turn.ts";
import { syncAgent } from "./sync.ts";

/** Real operations have random UUIDs, so a constant identifies the response. */
const probeUuid: UUID = { value: toVersion4Uuid(new Uint8Array(16)) };

/**
 * Called for each UpdateSlaveMessage, which is also when a Mesos master reconciles operations. An agent sends one after every
 * registration, so a probe that is lost with its connection is repeated.
 */
export function probeVolumeSupport(turn: Turn, { pid, mayIgnoreVolumes }: AgentRecord): void {
  if (!mayIgnoreVolumes) return;
  send(turn, pid, { name: "mesos.internal.ReconcileOperationsMessage", body: { operations: [{ operation_uuid: probeUuid }] } });
}

export function isProbeResponse(operationUuid: UUID | undefined): boolean {
  return sameBytes(operationUuid?.value, probeUuid.value);
}

/** Outstanding offers stay valid. Decline filters are cleared, because frameworks may have declined the agent for its attribute. */
export function confirmVolumeSupport(turn: Turn, agentId: string): void {
  if (!turn.state.agents.get(agentId)?.mayIgnoreVolumes) return;
  patchAgent(turn, agentId, { mayIgnoreVolumes: undefined });
  syncAgent(turn, agentId, true);
  log(turn, "info", `Agent ${agentId} supports reservations and persistent volumes`);
}
