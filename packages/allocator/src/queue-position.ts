import { consider, makeEvaluation, type QuotaState, type PoolView } from "./consider.ts";
import { isUnsatisfied } from "./guarantees.ts";
import type { Pool } from "./pool.ts";
import type { RoleNode } from "./role-tree.ts";
import type { ShareOrder } from "./share-order.ts";

/** A framework, in one of its roles, that an allocation round reaches before the client that is being explained. */
export interface ClientAhead {
  readonly frameworkId: string;
  readonly role: string;
}

export interface QueuePosition {
  /** The number of clients ahead of this one. */
  readonly ahead: number;
  readonly first?: ClientAhead;
  /** Set when a random sorter decides the order, which is then unpredictable. */
  readonly isDrawn?: true;
}

/**
 * Finds the clients, across all roles, that are ahead of the given client for this agent in the next round. Each of those clients
 * costs one evaluation, so call this function only for the agents that an explanation lists individually.
 */
export function queuePositionOf(
  pool: Pool,
  world: PoolView,
  { required }: QuotaState,
  agent: number,
  client: number,
): QueuePosition {
  if (pool.options.drawn) return { ahead: 0, isDrawn: true };
  const clientsAhead = new Set<number>();
  const evaluation = makeEvaluation(world);
  // Same order as in a round: roles with unsatisfied guarantees first, then all roles.
  for (const stage of pool.roles.withGuarantee.size > 0 ? (["guarantees", "everything"] as const) : (["everything"] as const)) {
    const quota = { stage, required };
    const isOver = walk(pool, pool.roles.root, (other, node) => {
      if (stage === "guarantees" && !isUnsatisfied(node)) return false;
      if (consider(world, quota, agent, other, evaluation) !== "offer") return false;
      if (other !== client) clientsAhead.add(other);
      return other === client;
    });
    if (isOver) break;
  }
  const [first] = clientsAhead;
  if (first === undefined) return { ahead: 0 };
  const firstClient = { frameworkId: pool.clients.path[first] as string, role: pool.clients.node[first]!.path };
  return { ahead: clientsAhead.size, first: firstClient };
}

/** Visits the clients that want offers in a role and its sub-roles, in allocation order, until `visit` returns true. */
function walk(pool: Pool, node: RoleNode, visit: (client: number, node: RoleNode) => boolean): boolean {
  return inOrder(node.order, (row) => {
    const child = pool.roles.nodeOfRow[row] as RoleNode;
    if (child.ownRow !== row) return walk(pool, child, visit);
    return inOrder(child.clients, (client) => visit(client, child));
  });
}

function inOrder(order: ShareOrder, visit: (row: number) => boolean): boolean {
  order.settle();
  for (let i = 0; i < order.length; i++) if (visit(order.at(i))) return true;
  return false;
}
