import { hexText } from "@mesolite/base";
import { checkpointedOf, convertResources, operationConversion, type Resources, unallocate } from "@mesolite/resources";
import { type internal, isOperationOver, type Operation } from "@mesolite/wire";
import { countTerminalOperation, operationsOn, putOperation, removeOperation } from "../accounting/operations.ts";
import type { AgentDescription } from "../agents/describe.ts";
import { tell } from "../outbox/scheduler-events.ts";
import type { AgentRecord } from "../state/agent.ts";
import { log, send, type Turn } from "../turn.ts";
import { sendOperation } from "./begin.ts";

// What an agent says of its operations when it registers, and what is done about those that it does not mention.

/** An agent that lists more than masters leave open is not to fill this one's memory. */
const mostListed = 2_000;

/**
 * Enters what an agent lists and this master has not heard of: a former one asked for it. Whose end was acknowledged the agent repeats, and
 * is answered again: in the books it would stay for ever.
 */
export function takeInOperations(turn: Turn, agentId: string, listed: readonly Operation[] = []): void {
  const known = operationsOn(turn.state, agentId);
  if (listed.length > mostListed)
    log(turn, "warn", `Agent ${agentId} reported ${listed.length} operations; ignoring all but the first ${mostListed}`);
  const { acknowledgedOperations } = turn.state;
  for (const operation of listed.slice(0, mostListed)) {
    const key = hexText(operation.uuid.value);
    if (known.has(key) || acknowledgedOperations.has(key)) continue;
    putOperation(turn.state, { ...operation, agent_id: { value: agentId } });
  }
}

/** What an agent was asked for and has never done, for its connection broke. */
export interface MissedOperations {
  /** These still fit its resources, and are asked for again. */
  readonly again: readonly Operation[];
  readonly lost: readonly Operation[];
}

/**
 * Compares an agent's list with the books. What it had done and does not list any more was acknowledged.
 * @param listed undefined: agents of the original tell their operations later, and have the last word on their resources
 * @returns the agent as it will be when it has done what it missed
 */
export function withMissedOperations(
  turn: Turn,
  { id }: AgentRecord,
  description: AgentDescription,
  listed: readonly Operation[] | undefined,
): MissedOperations & { readonly description: AgentDescription } {
  if (!listed) return { description, again: [], lost: [] };
  const there = new Set(listed.map(({ uuid }) => hexText(uuid.value)));
  const [again, lost]: [Operation[], Operation[]] = [[], []];
  let { total } = description;
  for (const [key, operation] of [...operationsOn(turn.state, id)]) {
    if (there.has(key)) continue;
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

/** Once the agent is registered. */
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
  tell(turn, framework, { type: "UPDATE_OPERATION_STATUS", update_operation_status: { status } });
}

/**
 * UpdateSlaveMessage: what the agent does not list it has not heard of, or it crossed this list. The agent is asked: only of the former it
 * says that they were dropped.
 */
export function askForMissing(turn: Turn, agent: AgentRecord, { operations }: internal.UpdateSlaveMessage): void {
  const listed = operations?.operations ?? [];
  if (!agent.listsOperations) takeInOperations(turn, agent.id, listed);
  const there = new Set(listed.map(({ uuid }) => hexText(uuid.value)));
  const unlisted = [...operationsOn(turn.state, agent.id)].filter(([key]) => !there.has(key));
  const missing = unlisted.filter(([, { latest_status }]) => !isOperationOver(latest_status.state));
  // Acknowledged while the agent's registration was under way, whose list still had them. A drain would wait for them for ever.
  if (operations) {
    const forgotten = unlisted.filter(([, { latest_status }]) => isOperationOver(latest_status.state));
    for (const [, operation] of forgotten) removeOperation(turn.state, operation);
  }
  if (missing.length === 0) return;
  const asked = missing.map(([, { uuid }]) => ({ operation_uuid: uuid }));
  send(turn, agent.pid, { name: "mesos.internal.ReconcileOperationsMessage", body: { operations: asked } });
}
