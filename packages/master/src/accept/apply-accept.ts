import { isShared, subtractResources } from "@mesolite/resources";
import type { Offer_Operation, Resource } from "@mesolite/wire";
import { type DeclineFilter, declineFilterOf, discardOffer, addOffer, takeOffer } from "../accounting/offers.ts";
import { noteLeftover } from "../sharing/assumed-demand.ts";
import type { AcceptedOffers, Accept } from "../state/accept.ts";
import { sliceOf } from "../state/flags.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { Turn } from "../turn.ts";
import { dropOperation, isLaunch, tasksOf } from "./operations/reject.ts";
import { applyOperation } from "./operations/table.ts";

/**
 * The number of tasks that are launched or rejected in one slice of an ACCEPT. A slice takes about 2 ms, or ten times as long
 * before the JIT has warmed up.
 */
const sliceSize = 200;

/**
 * Applies the next slice of an ACCEPT. Each task takes its resources from what the earlier tasks have not used. After the last
 * slice, the unused resources are returned to the allocator.
 * @param remaining the offered resources that are still unused
 * @returns the remaining work, if any. Until the work resumes, the unused resources are tracked as an offer that cannot be
 * accepted.
 */
export function applyAccept(
  turn: Turn,
  framework: FrameworkRecord,
  accept: Accept,
  remaining: readonly Resource[],
): Accept | undefined {
  const { first, isHeld } = accept;
  const accepted: AcceptedOffers | undefined = first && {
    framework,
    agentId: first.agentId,
    role: first.role,
    remaining,
    shared: accept.shared ?? remaining.filter(isShared),
    isLost: isHeld && remaining.length === 0,
  };
  const rest = applySlice(turn, framework, accept, accepted);
  if (!first || !accepted || accepted.remaining.length === 0) return rest && { ...rest, isHeld: accepted?.isLost ?? false };
  if (rest) {
    addOffer(turn, { ...first, resources: accepted.remaining, accepted: true });
    return { ...rest, isHeld: true };
  }
  if (accept.operations.every(isLaunch)) noteLeftover(turn, accepted);
  recoverRemaining(turn, accept, accepted, accepted.remaining !== remaining);
  return undefined;
}

/**
 * Returns the remaining resources to the allocator. The framework's decline filter applies only to the unused part of the offers.
 * Reservations and volumes that this ACCEPT created are not filtered, because the framework has not declined them. They are
 * offered in the next periodic allocation round.
 */
function recoverRemaining(turn: Turn, accept: Accept, { framework, agentId, remaining }: AcceptedOffers, hasUsed: boolean): void {
  const recover = (resources: readonly Resource[], filters: DeclineFilter | undefined): void =>
    turn.allocator.recover({ frameworkId: framework.id, agentId, resources, filters }, turn.nowMs);
  if (shouldReofferImmediately(accept, hasUsed)) return recover(remaining, undefined);
  const { offered, operations } = accept;
  const converted = offered && !operations.every(isLaunch) ? subtractResources(remaining, offered) : [];
  recover(converted, { refuseSeconds: 0 });
  recover(converted.length === 0 ? remaining : subtractResources(remaining, converted), declineFilterOf(accept.filters));
}

/**
 * Whether to offer the unused resources again immediately instead of in the next periodic round. A framework that used some
 * resources and set `refuse_seconds` to 0 probably has more tasks to launch. A framework that used nothing must wait, or it could
 * keep the allocator permanently busy.
 */
function shouldReofferImmediately({ filters }: Accept, hasUsed: boolean): boolean {
  return hasUsed && filters?.refuse_seconds === 0;
}

/**
 * Applies the next slice of an ACCEPT in progress. If the framework has been removed in the meantime, the remaining operations
 * are discarded.
 */
export function continueAccept(turn: Turn, framework: FrameworkRecord | undefined, accept: Accept): Accept | undefined {
  const found = turn.state.offers.get(accept.first?.id ?? "");
  const held = found?.accepted ? found : undefined;
  if (framework) {
    if (held) takeOffer(turn, held);
    return applyAccept(turn, framework, accept, held?.resources ?? []);
  }
  if (held) discardOffer(turn, held);
  return undefined;
}

function applySlice(
  turn: Turn,
  framework: FrameworkRecord,
  accept: Accept,
  accepted: AcceptedOffers | undefined,
): Accept | undefined {
  let left = Math.ceil(sliceOf(turn.state.flags, sliceSize) / weightOf(accepted?.remaining ?? []));
  let { task } = accept;
  for (const [i, operation] of accept.operations.entries()) {
    if (i < accept.operation) continue;
    const tasks = tasksOf(operation);
    do {
      if (left <= 0) return { ...accept, operation: i, task, shared: accepted?.shared ?? [] };
      // A task group is launched atomically.
      const many = operation.type === "LAUNCH_GROUP" ? tasks.length : left;
      const portion = { operation, tasks: tasks.slice(task, task + many), isFirst: task === 0 };
      if (accepted) {
        if (portion.isFirst) countOperation(framework, operation);
        applyOperation(turn, accepted, portion);
      } else dropOperation(turn, framework, portion, accept.problem ?? "");
      left -= Math.max(1, portion.tasks.length);
      task += portion.tasks.length;
    } while (task < tasks.length);
    task = 0;
  }
  return undefined;
}

/** Returns the relative cost of one task. Fragmented port ranges make it more expensive to subtract the task's ports. */
function weightOf(remaining: readonly Resource[]): number {
  const pieces = remaining.reduce((sum, { ranges, set }) => sum + (ranges?.range?.length ?? 0) + (set?.item?.length ?? 0), 0);
  return 1 + Math.floor(pieces / piecesPerWeight);
}

/** Each time the remaining resources have this many more ranges or set items, the cost of launching a task increases by 1. */
const piecesPerWeight = 1_000;

function countOperation({ metrics }: FrameworkRecord, operation: Offer_Operation): void {
  const type = (operation.type ?? "UNKNOWN").toLowerCase();
  metrics.operationsByType.set(type, (metrics.operationsByType.get(type) ?? 0) + 1);
}
