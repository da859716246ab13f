import type { OperationState, OperationStatus, scheduler } from "@mesolite/wire";
import { operationsOf } from "../accounting/operations.ts";
import { goOnLater } from "../outbox/job-queue.ts";
import { tell } from "../outbox/scheduler-events.ts";
import { mayBeMigrating } from "../registry/migration-window.ts";
import { sliceOf } from "../state/flags.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import { jobKey, type JobOf } from "../state/job.ts";
import { count, log, type Turn } from "../turn.ts";

type Question = scheduler.Call_ReconcileOperations_Operation;

/** How many operations one step tells of: each is looked for among all of its framework's. */
const sliceSize = 1_000;

/** As for tasks: beyond it a call goes unanswered, and is repeated. */
const maxAsked = 1_000_000;

/** RECONCILE_OPERATIONS: of the operations asked for, or of all that the framework waits for when none is named. */
export function reconcileOperations(turn: Turn, framework: FrameworkRecord, call: scheduler.Call_ReconcileOperations): void {
  count(turn, "messages_reconcile_operations");
  const asked = call.operations ?? [];
  const frameworkId = framework.id;
  const underWay = turn.state.jobs.get(jobKey({ kind: "reconcileOperations", frameworkId }));
  const waiting = underWay?.kind === "reconcileOperations" ? underWay.asked : [];
  if (waiting.length + asked.length > maxAsked) {
    const line = `Ignoring RECONCILE_OPERATIONS from framework ${frameworkId}: ${waiting.length} reconciliation responses are already queued`;
    return log(turn, "warn", line);
  }
  const all = asked.length > 0 ? asked : [...statusesOf(turn, frameworkId).values()].map(questionOf);
  const job = { kind: "reconcileOperations", frameworkId, asked: [...waiting, ...all] } as const;
  if (underWay) goOnLater(turn, job);
  else tellOperations(turn, job);
}

function questionOf({ operation_id, agent_id }: OperationStatus): Question {
  return { operation_id: operation_id ?? { value: "" }, agent_id };
}

/** The next slice of a framework's questions. */
export function tellOperations(turn: Turn, { frameworkId, asked, kind }: JobOf<"reconcileOperations">): void {
  const framework = turn.state.frameworks.get(frameworkId);
  if (!framework) return;
  const statuses = statusesOf(turn, frameworkId);
  const most = sliceOf(turn.state.flags, sliceSize);
  for (const question of asked.slice(0, most)) {
    const status = statuses.get(question.operation_id.value) ?? ofUnknown(turn, frameworkId, question);
    tell(turn, framework, { type: "UPDATE_OPERATION_STATUS", update_operation_status: { status } });
  }
  if (asked.length > most) goOnLater(turn, { kind, frameworkId, asked: asked.slice(most) });
}

/** What a framework was told last of each of its operations, by id. Without a uuid: this answer is not to be acknowledged. */
function statusesOf({ state }: Turn, frameworkId: string): ReadonlyMap<string, OperationStatus> {
  const found = new Map<string, OperationStatus>();
  for (const { info, latest_status, statuses } of operationsOf(state, frameworkId).values()) {
    const { uuid: _, ...status } = statuses?.at(-1) ?? latest_status;
    if (info.id) found.set(info.id.value, status);
  }
  return found;
}

/** Mesos's words for what it does not know. */
function ofUnknown(
  { state }: Turn,
  frameworkId: string,
  { operation_id, agent_id, resource_provider_id }: Question,
): OperationStatus {
  const id = agent_id?.value;
  const say = (operationState: OperationState, what: string): OperationStatus => ({
    operation_id,
    state: operationState,
    message: `Reconciliation: ${what}`,
    agent_id,
    resource_provider_id,
  });
  if (mayBeMigrating(state, frameworkId, id))
    return say("OPERATION_RECOVERING", "Agents may still re-register with the new master");
  if (id === undefined) return say("OPERATION_UNKNOWN", "Operation is unknown and no 'agent_id' was provided");
  if (state.recoveredAgents.has(id)) return say("OPERATION_RECOVERING", "Agent is recovered but has not re-registered");
  if (state.agents.has(id)) return say("OPERATION_UNKNOWN", "Operation is unknown");
  if (state.unreachableAgents.has(id)) return say("OPERATION_UNREACHABLE", "Agent is unreachable");
  if (state.goneAgents.has(id)) return say("OPERATION_GONE_BY_OPERATOR", "Agent marked gone by operator");
  return say("OPERATION_UNKNOWN", "Both operation and agent are unknown");
}
