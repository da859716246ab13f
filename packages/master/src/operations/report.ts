import { hexText } from "@mesolite/base";
import { checkpointedOf, convertResources, operationConversion, type Resources, unallocate } from "@mesolite/resources";
import { type internal, isOperationOver, type Operation } from "@mesolite/wire";
import { countTerminalOperation, operationsOn, putOperation, removeOperation } from "../accounting/operations.ts";
import type { AgentDescription } from "../agents/describe.ts";
import { sendEvent } from "../outbox/scheduler-events.ts";
import type { AgentRecord } from "../state/agent.ts";
import { log, send, type Turn } from "../turn.ts";
import { sendOperation } from "./begin.ts";

// Handles the operations that an agent reports when it registers, and those that are missing from its report.

/**
 * The maximum number of operations accepted from one agent's report. The limit protects the master's memory. A genuine report
 * stays below it, because a master never allows this many unacknowledged operations on one agent.
 */
const maxListed = 2_000;

/**
 * Records the operations that an agent reports and that this master does not know. A previous master requested these operations. An
 * operation that was already acknowledged is skipped, because nothing would ever remove its record. If the agent resends the status
 * of such an operation, the master acknowledges it again.
 */
export function recordListedOperations(turn: Turn, agentId: string, listed: readonly Operation[] = []): void {
  const known = operationsOn(turn.state, agentId);
  if (listed.length > maxListed)
    log(turn, "warn", `Agent ${agentId} reported ${listed.length} operations; ignoring all but the first ${maxListed}`);
  const { acknowledgedOperations } = turn.state;
  for (const operation of listed.slice(0, maxListed)) {
    const key = hexText(operation.uuid.value);
    if (known.has(key) || acknowledgedOperations.has(key)) continue;
    putOperation(turn.state, { ...operation, agent_id: { value: agentId } });
  }
}

/** Operations that an agent never received because its connection broke. */
export interface MissedOperations {
  /** Operations that still fit the agent's resources and are sent again. */
  readonly again: readonly Operation[];
  readonly lost: readonly Operation[];
}

/**
 * Compares an agent's operations with the master's. If the agent no longer lists a terminal operation, that operation has been
 * acknowledged and is removed. If the agent does not list a pending operation, the agent has missed it.
 * @param listed the operations in the agent's registration. Undefined for a Mesos agent, which reports its operations later. The
 *   master always accepts the resources that a Mesos agent reports.
 * @returns the missed operations, and the agent's description after applying those that still fit its resources
 */
export function withMissedOperations(
  turn: Turn,
  { id }: AgentRecord,
  description: AgentDescription,
  listed: readonly Operation[] | undefined,
): MissedOperations & { readonly description: AgentDescription } {
  if (!listed) return { description, again: [], lost: [] };
  const listedKeys = new Set(listed.map(({ uuid }) => hexText(uuid.value)));
  const [again, lost]: [Operation[], Operation[]] = [[], []];
  let { total } = description;
  for (const [key, operation] of [...operationsOn(turn.state, id)]) {
    if (listedKeys.has(key)) continue;
    if (isOperationOver(operation.latest_status.state)) removeOperation(turn.state, operation);
    else {
      const after = convert(total, operation);
      (after ? again : lost).push(operation);
      total = after ?? total;
    }
  }
  if (again.length === 0) return { description, again, lost };
  return { description: { ...description, total, checkpointed: checkpointedOf(total) }, again, lost };
}

function convert(total: Resources, { info }: Operation): Resources | undefined {
  const conversion = operationConversion(info);
  if (!conversion.ok) return undefined;
  const { consumed, converted } = conversion.value;
  const after = convertResources(total, { consumed: unallocate(consumed), converted: unallocate(converted) });
  return after.ok ? after.value : undefined;
}

/** Resends or drops the missed operations. Call after the agent is registered. */
export function settleMissed(turn: Turn, agent: AgentRecord, { again, lost }: MissedOperations): void {
  for (const operation of again) {
    log(turn, "info", `${operation.info.type} did not reach agent ${agent.id}; sending it again`);
    sendOperation(turn, agent, operation);
  }
  for (const operation of lost) dropOperation(turn, operation);
}

function dropOperation(turn: Turn, operation: Operation): void {
  const { info, agent_id, framework_id } = operation;
  removeOperation(turn.state, operation);
  countTerminalOperation(turn, operation, "OPERATION_DROPPED");
  const message = `${info.type} did not reach agent ${agent_id?.value}, which no longer has the required resources`;
  log(turn, "warn", message);
  const framework = turn.state.frameworks.get(framework_id?.value ?? "");
  if (!framework || !info.id) return;
  const status = { operation_id: info.id, state: "OPERATION_DROPPED", message, agent_id } as const;
  sendEvent(turn, framework, { type: "UPDATE_OPERATION_STATUS", update_operation_status: { status } });
}

/**
 * Handles the operations in an UpdateSlaveMessage. If the agent does not list an operation, either the operation never reached
 * the agent or it was still in transit. The master therefore asks the agent to reconcile it. The agent reports the operation as
 * dropped only if it never arrived.
 */
export function reconcileMissingOperations(turn: Turn, agent: AgentRecord, { operations }: internal.UpdateSlaveMessage): void {
  const listed = operations?.operations ?? [];
  if (!agent.listsOperations) recordListedOperations(turn, agent.id, listed);
  const listedKeys = new Set(listed.map(({ uuid }) => hexText(uuid.value)));
  const unlisted = [...operationsOn(turn.state, agent.id)].filter(([key]) => !listedKeys.has(key));
  const missing = unlisted.filter(([, { latest_status }]) => !isOperationOver(latest_status.state));
  // Remove the terminal operations that the agent no longer lists. They were acknowledged while the agent was registering, so its
  // registration message still included them. If they were kept, they would block a drain forever.
  if (operations) {
    const forgotten = unlisted.filter(([, { latest_status }]) => isOperationOver(latest_status.state));
    for (const [, operation] of forgotten) removeOperation(turn.state, operation);
  }
  if (missing.length === 0) return;
  const queries = missing.map(([, { uuid }]) => ({ operation_uuid: uuid }));
  send(turn, agent.pid, { name: "mesos.internal.ReconcileOperationsMessage", body: { operations: queries } });
}
