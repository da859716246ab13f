import type { OperationState, OperationStatus, scheduler } from "@mesolite/wire";
import { operationsOf } from "../accounting/operations.ts";
import { enqueueJob } from "../outbox/job-queue.ts";
import { sendEvent } from "../outbox/scheduler-events.ts";
import { mayBeMigrating } from "../registry/migration-window.ts";
import { sliceOf } from "../state/flags.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import { jobKey, type JobOf } from "../state/job.ts";
import { count, log, type Turn } from "../turn.ts";

type OperationQuery = scheduler.Call_ReconcileOperations_Operation;

/** The number of operations that are reconciled in one slice. Each slice has to index all of the framework's operations. */
const sliceSize = 1_000;

/**
 * The maximum number of operations queued for reconciliation. As with task reconciliation, a call beyond this limit is ignored,
 * and the framework has to retry.
 */
const maxQueued = 1_000_000;

/** Handles RECONCILE_OPERATIONS for the listed operations, or for all of the framework's operations if none are listed. */
export function reconcileOperations(turn: Turn, framework: FrameworkRecord, call: scheduler.Call_ReconcileOperations): void {
  count(turn, "messages_reconcile_operations");
  const asked = call.operations ?? [];
  const frameworkId = framework.id;
  const inProgress = turn.state.jobs.get(jobKey({ kind: "reconcileOperations", frameworkId }));
  const waiting = inProgress?.kind === "reconcileOperations" ? inProgress.asked : [];
  if (waiting.length + asked.length > maxQueued) {
    const line = `Ignoring RECONCILE_OPERATIONS from framework ${frameworkId}: ${waiting.length} reconciliation responses are already queued`;
    return log(turn, "warn", line);
  }
  const all = asked.length > 0 ? asked : [...statusesOf(turn, frameworkId).values()].map(queryOf);
  const job = { kind: "reconcileOperations", frameworkId, asked: [...waiting, ...all] } as const;
  if (inProgress) enqueueJob(turn, job);
  else continueOperationReconciliation(turn, job);
}

function queryOf({ operation_id, agent_id }: OperationStatus): OperationQuery {
  return { operation_id: operation_id ?? { value: "" }, agent_id };
}

/** Responds to the next slice of a framework's reconciliation requests. */
export function continueOperationReconciliation(turn: Turn, { frameworkId, asked, kind }: JobOf<"reconcileOperations">): void {
  const framework = turn.state.frameworks.get(frameworkId);
  if (!framework) return;
  const statuses = statusesOf(turn, frameworkId);
  const maxItems = sliceOf(turn.state.flags, sliceSize);
  for (const query of asked.slice(0, maxItems)) {
    const status = statuses.get(query.operation_id.value) ?? unknownOperationStatus(turn, frameworkId, query);
    sendEvent(turn, framework, { type: "UPDATE_OPERATION_STATUS", update_operation_status: { status } });
  }
  if (asked.length > maxItems) enqueueJob(turn, { kind, frameworkId, asked: asked.slice(maxItems) });
}

/**
 * Returns the last status sent for each of the framework's operations, by ID. The UUID is removed because a reconciliation
 * response must not be acknowledged.
 */
function statusesOf({ state }: Turn, frameworkId: string): ReadonlyMap<string, OperationStatus> {
  const found = new Map<string, OperationStatus>();
  for (const { info, latest_status, statuses } of operationsOf(state, frameworkId).values()) {
    const { uuid: _, ...status } = statuses?.at(-1) ?? latest_status;
    if (info.id) found.set(info.id.value, status);
  }
  return found;
}

/** Returns the status for an unknown operation. The wording matches Mesos. */
function unknownOperationStatus(
  { state }: Turn,
  frameworkId: string,
  { operation_id, agent_id, resource_provider_id }: OperationQuery,
): OperationStatus {
  const id = agent_id?.value;
  const statusWith = (operationState: OperationState, what: string): OperationStatus => ({
    operation_id,
    state: operationState,
    message: `Reconciliation: ${what}`,
    agent_id,
    resource_provider_id,
  });
  if (mayBeMigrating(state, frameworkId, id))
    return statusWith("OPERATION_RECOVERING", "Agents may still re-register with the new master");
  if (id === undefined) return statusWith("OPERATION_UNKNOWN", "Operation is unknown and no 'agent_id' was provided");
  if (state.recoveredAgents.has(id)) return statusWith("OPERATION_RECOVERING", "Agent is recovered but has not re-registered");
  if (state.agents.has(id)) return statusWith("OPERATION_UNKNOWN", "Operation is unknown");
  if (state.unreachableAgents.has(id)) return statusWith("OPERATION_UNREACHABLE", "Agent is unreachable");
  if (state.goneAgents.has(id)) return statusWith("OPERATION_GONE_BY_OPERATOR", "Agent marked gone by operator");
  return statusWith("OPERATION_UNKNOWN", "Both operation and agent are unknown");
}
