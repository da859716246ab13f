import { hexText } from "@mesolite/base";
import type { Operation, OperationState } from "@mesolite/wire";
import type { MasterState } from "../state/master-state.ts";
import type { Turn } from "../turn.ts";
import { noteEmptied } from "./agents.ts";

// Tracks operations sent to agents until their terminal status is acknowledged. All changes to these indexes go through this
// module.

/** Operations by hex-encoded UUID, oldest first. */
export type Operations = ReadonlyMap<string, Operation>;

const none: Operations = new Map();

export function operationsOn({ operations }: MasterState, agentId: string): Operations {
  return operations.get(agentId) ?? none;
}

export function operationsOf({ operationsByFramework }: MasterState, frameworkId: string): Operations {
  return operationsByFramework.get(frameworkId) ?? none;
}

/** Inserts or replaces an operation. */
export function putOperation(state: MasterState, operation: Operation): void {
  const { agent_id, framework_id, uuid } = operation;
  const key = hexText(uuid.value);
  put(state.operations, agent_id?.value ?? "", key, operation);
  if (framework_id) put(state.operationsByFramework, framework_id.value, key, operation);
}

export function removeOperation(state: MasterState, { agent_id, framework_id, uuid }: Operation): void {
  const key = hexText(uuid.value);
  remove(state.operations, agent_id?.value ?? "", key);
  noteEmptied(state, agent_id?.value ?? "");
  if (framework_id) remove(state.operationsByFramework, framework_id.value, key);
}

type Index = Map<string, Map<string, Operation>>;

function put(index: Index, owner: string, key: string, operation: Operation): void {
  const found = index.get(owner);
  if (found) found.set(key, operation);
  else index.set(owner, new Map([[key, operation]]));
}

function remove(index: Index, owner: string, key: string): void {
  const found = index.get(owner);
  found?.delete(key);
  if (found?.size === 0) index.delete(owner);
}

/** Increments `master/operations/TYPE/STATE`. */
export function countTerminalOperation(
  turn: Turn,
  { info, latest_status }: Operation,
  state: OperationState = latest_status.state,
): void {
  const { operationEnds } = turn.state;
  const name = `${(info.type ?? "UNKNOWN").toLowerCase()}/${state.replace("OPERATION_", "").toLowerCase()}`;
  operationEnds.set(name, (operationEnds.get(name) ?? 0) + 1);
}
