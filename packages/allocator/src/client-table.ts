import type { Framework } from "./framework.ts";
import type { RoleNode } from "./role-tree.ts";
import { ShareTable } from "./share-table.ts";

/**
 * Alternative sets of minimum amounts. An offer must satisfy at least one set. In each entry, `resource` is the resource's column
 * number, or `unknownResource` if no agent has a resource of that name yet.
 */
export type MinAllocatable = readonly (readonly (readonly [resource: number, millis: number, name: string])[])[];

/** The clients that the framework sorter orders. Each row is a framework in one of its roles. */
export class ClientTable extends ShareTable {
  readonly framework: Framework[] = [];
  readonly node: RoleNode[] = [];
  /** Whether the client takes part in rounds: the framework is active, and the role is subscribed and not suppressed. */
  readonly enlisted: boolean[] = [];
  /** The value of `Pool.version` when the client last became eligible for more resources. */
  readonly widenedAt: number[] = [];
  readonly minAllocatable: MinAllocatable[] = [];
  /** The number of agents on which the client holds resources. */
  readonly agents: number[] = [];

  addClient(framework: Framework, node: RoleNode): number {
    const row = this.add(framework.id, 1);
    this.framework[row] = framework;
    this.node[row] = node;
    this.enlisted[row] = false;
    this.widenedAt[row] = 0;
    this.minAllocatable[row] = [];
    this.agents[row] = 0;
    return row;
  }
}
