import { hexText } from "@mesolite/base";
import type { internal } from "@mesolite/wire";
import { reregister } from "../registration/registration.ts";
import { agentIdOf } from "../state/agent-state.ts";
import { log, type Turn } from "../state/turn.ts";
import { sendOnce } from "../updates/operation-updates.ts";

/**
 * Handles operations that the master expected in this agent's last report but did not find there. If the agent knows an operation,
 * no action is needed: the operation arrived after the report was sent. If the agent does not know an operation, it reports the
 * operation as dropped and then reregisters with its actual resources.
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
      // A framework is reconciling an operation of a resource provider, but this agent has no resource providers.
      const status = { operation_id, state: "OPERATION_UNKNOWN", agent_id, resource_provider_id } as const;
      sendOnce(turn, { framework_id, agent_id, status, operation_uuid });
    }
  }
  if (!isMissing) return;
  log(turn, "warn", "The master expects operations that this agent has not received: registering again");
  reregister(turn);
}
