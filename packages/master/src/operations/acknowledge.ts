import { hexText, sameBytes } from "@mesolite/base";
import { isOperationOver, type Operation, type scheduler } from "@mesolite/wire";
import { operationsOn, removeOperation } from "../accounting/operations.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";
import { count, log, type Turn } from "../turn.ts";
import { acknowledge } from "./update.ts";

/** Handles ACKNOWLEDGE_OPERATION_STATUS by forwarding it to the agent, which then drops the operation. */
export function acknowledgeOperation(
  turn: Turn,
  framework: FrameworkRecord,
  { agent_id, uuid, operation_id }: scheduler.Call_AcknowledgeOperationStatus,
): void {
  count(turn, "messages_operation_status_update_acknowledgement");
  const agent = turn.state.agents.get(agent_id?.value ?? "");
  const found = agent?.connected ? find(operationsOn(turn.state, agent.id), framework.id, uuid) : undefined;
  if (!agent || !found) {
    count(turn, "invalid_operation_status_update_acknowledgements");
    const because = !agent
      ? "is not registered"
      : agent.connected
        ? "has not sent a status update with that UUID"
        : "is disconnected";
    const what = `operation '${operation_id.value}' by framework ${framework.id}`;
    return log(turn, "warn", `Ignoring the acknowledgement of ${what}: agent ${agent_id?.value} ${because}`);
  }
  const { operation, status } = found;
  if (isOperationOver(status.state)) {
    removeOperation(turn.state, operation);
    remember(turn.state, operation);
  }
  acknowledge(turn, agent.pid, operation, { value: uuid });
  count(turn, "valid_operation_status_update_acknowledgements");
}

/**
 * The number of acknowledged operations to remember, so that the master recognizes a status update that an agent resends late. An
 * agent sends its first retry after a few seconds. The limit is higher than the number of operations that are acknowledged in
 * that time.
 */
const maxRemembered = 10_000;

function remember({ acknowledgedOperations }: MasterState, { uuid }: Operation): void {
  acknowledgedOperations.add(hexText(uuid.value));
  const [oldest] = acknowledgedOperations;
  if (acknowledgedOperations.size > maxRemembered && oldest !== undefined) acknowledgedOperations.delete(oldest);
}

/** Finds an operation by the UUID of its status. The operation ID is not enough, because a framework may reuse it. */
function find(operations: ReadonlyMap<string, Operation>, frameworkId: string, uuid: Uint8Array) {
  for (const operation of operations.values()) {
    if (operation.framework_id?.value !== frameworkId) continue;
    const status = operation.statuses?.find((one) => sameBytes(one.uuid?.value, uuid));
    if (status) return { operation, status };
  }
  return undefined;
}
