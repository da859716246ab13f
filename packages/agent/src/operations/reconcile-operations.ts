import { hexText } from "@mesolite/base";
import type { internal } from "@mesolite/wire";
import { registerAnew } from "../registration/registration.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { log, type Turn } from "../state/turn.ts";
import { sendOnce } from "../updates/operation-updates.ts";

/**
 * The master misses operations in this agent's list. Those that are here were under way; of the others it hears that they were dropped, and
 * then what this agent has without them.
 */
export function onReconcileOperations(turn: Turn, { operations = [], framework_id }: internal.ReconcileOperationsMessage): void {
  const { state } = turn;
  const agent_id = { value: agentIdOf(state) ?? "" };
  let isMissing = false;
  for (const { operation_uuid, operation_id, resource_provider_id } of operations) {
    if (operation_uuid && !resource_provider_id) {
      const key = hexText(operation_uuid.value);
      if (state.operations.has(key) || state.acknowledgedOperations.has(key)) continue;
      isMissing = true;
      const status = { state: "OPERATION_DROPPED", message: "The operation did not reach the agent", agent_id } as const;
      sendOnce(turn, { agent_id, status, operation_uuid });
    } else {
      // A framework asks about an operation of a resource provider, of which there are none here.
      const status = { operation_id, state: "OPERATION_UNKNOWN", agent_id, resource_provider_id } as const;
      sendOnce(turn, { framework_id, agent_id, status, operation_uuid });
    }
  }
  if (!isMissing) return;
  log(turn, "warn", "The master expects operations that this agent has not received: registering again");
  registerAnew(turn);
}
