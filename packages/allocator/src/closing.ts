import type { Pool } from "./pool.ts";
import type { RoleNode } from "./role-tree.ts";
import type { QuotaState } from "./consider.ts";
import { surplus } from "./consider.ts";

/**
 * Tracks closed clients. A client (a framework in one role) is closed when quota rules out any further offer to it in this round,
 * on any agent. That happens when the role's remaining limit or the remaining headroom falls below the minimum allocatable
 * resources; neither can grow during a round. Closed clients are removed from the sort orders until the round finishes, so
 * thousands of roles at their limit add no cost per agent.
 */
export class Closing {
  readonly #pool: Pool;
  readonly #closed: number[] = [];
  /**
   * The resource names in the closed clients' minimum allocatable resources. An agent that has reserved or revocable resources
   * with these names may still satisfy a closed client.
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
   * Call before visiting an agent. Reopens the closed clients if the agent may have reserved or revocable resources for them,
   * because quota does not limit such resources.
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
  const consumed = (node.reserved[r] ?? 0) + (node.spent[r] ?? 0);
  return Math.min((node.limit[r] ?? Number.POSITIVE_INFINITY) - consumed, surplus(pool, quota, r));
}
