import { limitLeftOf } from "./guarantees.ts";
import type { Pool } from "./pool.ts";
import type { RoleNode } from "./role-tree.ts";
import type { QuotaState } from "./consider.ts";
import { surplus } from "./consider.ts";

/**
 * Tracks the clients (frameworks in one role) that cannot get any further offer in the current round because of quota. Such a
 * client is called "closed". A client is closed when its role's remaining limit, or the cluster's remaining headroom, is too
 * small for the client's minimum allocatable resources. Neither amount can grow during a round. Closed clients are removed from
 * the sort orders until the round finishes, so that the round does not check thousands of them for every agent.
 */
export class Closing {
  readonly #pool: Pool;
  readonly #closed: number[] = [];
  /**
   * The names of the resources in the minimum allocatable resources of the closed clients. If an agent has reserved or revocable
   * resources with one of these names, it may still be offered to a closed client, because quota does not limit such resources.
   */
  readonly #names = new Set<string>();

  constructor(pool: Pool) {
    this.#pool = pool;
  }

  get any(): boolean {
    return this.#closed.length > 0;
  }

  /**
   * Called after quota has reduced a client's offer. If the remaining quota is below the client's minimum allocatable resources,
   * excludes (closes) the client for the rest of the round. Returns whether the client was closed.
   */
  tryClose(quota: QuotaState, client: number): boolean {
    const node = this.#pool.clients.node[client] as RoleNode;
    const alternatives = this.#pool.clients.minAllocatable[client]!;
    if (alternatives.length === 0) return false;
    const out = alternatives.every((minimum) =>
      minimum.some(([r, millis]) => remainingQuota(this.#pool, quota, node, r) < millis),
    );
    if (!out) return false;
    for (const minimum of alternatives) for (const [, , name] of minimum) this.#names.add(name);
    this.#closed.push(client);
    this.#pool.roles.delist(node, client);
    return true;
  }

  /**
   * Call this before visiting an agent. If the agent may have reserved or revocable resources that a closed client could use, all
   * closed clients rejoin the round. Quota does not limit such resources.
   */
  reopenFor(agent: number): void {
    if (this.any && this.#pool.agents.extras[agent]!.some((extra) => this.#names.has(extra.name))) this.reopenAll();
  }

  reopenAll(): void {
    for (const client of this.#closed) this.#pool.roles.enlist(this.#pool.clients.node[client] as RoleNode, client);
    this.#closed.length = 0;
  }
}

function remainingQuota(pool: Pool, quota: QuotaState, node: RoleNode, r: number): number {
  return Math.min(limitLeftOf(node, r), surplus(pool, quota, node, r));
}
