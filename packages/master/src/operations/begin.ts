import { toVersion4Uuid } from "@mesolite/base";
import type { Offer_Operation, Operation } from "@mesolite/wire";
import { operationsOf, operationsOn, putOperation } from "../accounting/operations.ts";
import type { AgentRecord } from "../state/agent.ts";
import type { MasterState } from "../state/master-state.ts";
import { send, type Turn } from "../turn.ts";

/** Limits on unacknowledged operations per agent and per framework. A framework that reaches them is not reading its updates. */
const maxPerAgent = 1_000;
const maxPerFramework = 100_000;

/** Returns an error if the agent or the framework has too many unacknowledged operations. */
export function backlogProblem(state: MasterState, { id }: AgentRecord, frameworkId: string | undefined): string | undefined {
  const onAgent = operationsOn(state, id).size;
  const own = operationsOf(state, frameworkId ?? "").size;
  if (onAgent < maxPerAgent && own < maxPerFramework) return undefined;
  const which = onAgent < maxPerAgent ? `${own} operations of framework ${frameworkId}` : `${onAgent} operations on agent ${id}`;
  return `${which} are pending or have an unacknowledged terminal status. Acknowledge their status updates first`;
}

/** Sends an operation to an agent and tracks the operation as pending. The master has already applied it speculatively. */
export function beginOperation(turn: Turn, agent: AgentRecord, info: Offer_Operation, frameworkId: string | undefined): void {
  const agent_id = { value: agent.id };
  const operation: Operation = {
    framework_id: frameworkId === undefined ? undefined : { value: frameworkId },
    agent_id,
    info,
    latest_status: { operation_id: info.id, state: "OPERATION_PENDING", agent_id },
    uuid: { value: newUuid(turn) },
  };
  putOperation(turn.state, operation);
  sendOperation(turn, agent, operation);
}

export function sendOperation(turn: Turn, agent: AgentRecord, { framework_id, info, uuid }: Operation): void {
  send(turn, agent.pid, {
    name: "mesos.internal.ApplyOperationMessage",
    body: {
      ...(framework_id && { framework_id }),
      operation_info: info,
      operation_uuid: uuid,
      resource_version_uuid: { uuid: { value: agent.resourceVersion ?? toVersion4Uuid(new Uint8Array(16)) } },
    },
  });
}

function newUuid({ random }: Turn): Uint8Array {
  return toVersion4Uuid(Uint8Array.from({ length: 16 }, () => random.int(256)));
}
