import { isShared, subtractResources } from "@mesolite/resources";
import type { Offer_Operation, Resource } from "@mesolite/wire";
import { type DeclineFilter, declineFilterOf, discardOffer, enterOffer, takeOffer } from "../accounting/offers.ts";
import type { AcceptedOffers, Accept } from "../state/accept.ts";
import { sliceOf } from "../state/flags.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { Turn } from "../turn.ts";
import { dropOperation, isLaunch, tasksOf } from "./operations/reject.ts";
import { applyOperation } from "./operations/table.ts";

/** How many tasks one step launches or rejects: 2 ms, ten times that in a process that does it for the first time. */
const sliceSize = 200;

/**
 * The next slice of an ACCEPT. Each task sees what the ones before it have left; what is left in the end goes back.
 * @param remaining what of its offers is not used yet
 * @returns the rest, of which what `remaining` is by then stands in the books as an offer that nobody can use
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
    enterOffer(turn, { ...first, resources: accepted.remaining, accepted: true });
    return { ...rest, isHeld: true };
  }
  recoverRemaining(turn, accept, accepted, accepted.remaining !== remaining);
  return undefined;
}

/**
 * Returns the remaining resources to the allocator. The filter applies only to the unused part of the offers: the framework has not declined
 * the reservations and volumes that its operations made. Those are offered with the next batch.
 */
function recoverRemaining(turn: Turn, accept: Accept, { framework, agentId, remaining }: AcceptedOffers, hasUsed: boolean): void {
  const recover = (resources: readonly Resource[], filters: DeclineFilter | undefined): void =>
    turn.allocator.recover({ frameworkId: framework.id, agentId, resources, filters }, turn.nowMs);
  if (isWantedBack(accept, hasUsed)) return recover(remaining, undefined);
  const { offered, operations } = accept;
  const converted = offered && !operations.every(isLaunch) ? subtractResources(remaining, offered) : [];
  recover(converted, { refuseSeconds: 0 });
  recover(converted.length === 0 ? remaining : subtractResources(remaining, converted), declineFilterOf(accept.filters));
}

/**
 * A framework that launches and declines nothing has more to launch: the rest is offered at once, not with the next batch. One that has
 * used nothing could keep the allocator busy that way.
 */
function isWantedBack({ filters }: Accept, hasUsed: boolean): boolean {
  return hasUsed && filters?.refuse_seconds === 0;
}

/** Goes on with an ACCEPT in a later step. When its framework is gone by then, so is all that it wanted. */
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
      // A group is launched whole, or not at all.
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

/** With ports in very many pieces each task costs more: its own are cut out of them. */
function weightOf(remaining: readonly Resource[]): number {
  const pieces = remaining.reduce((sum, { ranges, set }) => sum + (ranges?.range?.length ?? 0) + (set?.item?.length ?? 0), 0);
  return 1 + Math.floor(pieces / piecesPerWeight);
}

/** As many pieces double what a task costs. */
const piecesPerWeight = 1_000;

function countOperation({ metrics }: FrameworkRecord, operation: Offer_Operation): void {
  const type = (operation.type ?? "UNKNOWN").toLowerCase();
  metrics.operationsByType.set(type, (metrics.operationsByType.get(type) ?? 0) + 1);
}
