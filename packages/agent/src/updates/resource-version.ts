import { nextResourceVersion } from "@mesolite/resources";
import type { internal } from "@mesolite/wire";
import { agentIdOf, type AgentState } from "../state/agent-state.ts";
import { send, type Turn } from "../state/turn.ts";
import { uuidBytes } from "./task-status.ts";

/**
 * Advances the resource version, so that in-flight launches based on an earlier version are rejected on arrival. The caller must
 * send the new version to the master.
 */
export function renewResourceVersion(turn: Turn): void {
  turn.state.resourceVersion = nextResourceVersion(turn.state.resourceVersion, turn.nowMs);
}

/**
 * Sends the current resource version. The agent does this after every registration response, because registration attempts can
 * reach the master out of order after a reconnect. The master could then be left with the version from an older attempt, and the
 * agent would reject every launch from that master.
 */
export function sendResourceVersion(turn: Turn): void {
  const { state } = turn;
  if (state.phase === "running" && state.masterPid !== undefined) send(turn, state.masterPid, updateMessage(state));
}

/** Sends the estimate of revocable resources. The message for the resource version, which follows a registration, also has it. */
export function sendEstimate(turn: Turn): void {
  const { state } = turn;
  if (state.phase === "running" && state.masterPid !== undefined)
    send(turn, state.masterPid, { name: "mesos.internal.UpdateSlaveMessage", body: estimateFields(state) });
}

function estimateFields(state: AgentState): internal.UpdateSlaveMessage {
  const agent_id = { value: agentIdOf(state) ?? "" };
  if (!state.config.oversubscription?.estimator) return { agent_id, update_oversubscribed_resources: false };
  return { agent_id, update_oversubscribed_resources: true, oversubscribed_resources: state.oversubscription.estimate };
}

function updateMessage(state: AgentState) {
  const body = {
    ...estimateFields(state),
    operations: listOperations(state),
    resource_version_uuid: versionMessage(state),
    resource_providers: {},
  };
  return { name: "mesos.internal.UpdateSlaveMessage", body } as const;
}

/** Lists the operations that have been applied but not acknowledged. */
export function listOperations({ operations }: AgentState) {
  return { operations: [...operations.values()].map(({ operation }) => operation) };
}

export function versionMessage({ resourceVersion }: AgentState) {
  return { value: uuidBytes(resourceVersion) };
}
