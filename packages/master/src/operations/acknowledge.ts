import { hexText, sameBytes } from "@mesolite/base";
import { isOperationOver, type Operation, type scheduler } from "@mesolite/wire";
import { operationsOn, removeOperation } from "../accounting/operations.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";
import { count, log, type Turn } from "../turn.ts";
import { acknowledge } from "./update.ts";

/** ACKNOWLEDGE_OPERATION_STATUS: passed on to the agent, which then forgets the operation. */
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
    const because = !agent ? "is not registered" : agent.connected ? "has sent no such status" : "is disconnected";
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

/** Agents repeat an end after some seconds at first: more than this are not acknowledged in that time. */
const mostRemembered = 10_000;

function remember({ acknowledgedOperations }: MasterState, { uuid }: Operation): void {
  acknowledgedOperations.add(hexText(uuid.value));
  const [oldest] = acknowledgedOperations;
  if (acknowledgedOperations.size > mostRemembered && oldest !== undefined) acknowledgedOperations.delete(oldest);
}

/** By the status's own uuid: a framework may use an id twice. */
function find(operations: ReadonlyMap<string, Operation>, frameworkId: string, uuid: Uint8Array) {
  for (const operation of operations.values()) {
    if (operation.framework_id?.value !== frameworkId) continue;
    const status = operation.statuses?.find((one) => sameBytes(one.uuid?.value, uuid));
    if (status) return { operation, status };
  }
  return undefined;
}
