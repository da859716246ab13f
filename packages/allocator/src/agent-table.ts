import { assert } from "@mesolite/base";
import { isShared, type Resources } from "@mesolite/resources";
import { Columns } from "./columns.ts";
import type { Split } from "./split.ts";

/** The resources that one framework holds on one agent in one role. */
export interface Holding {
  readonly client: number;
  /** The sum of offered and allocated resources, with the allocation role set. */
  readonly resources: Resources;
  readonly split: Split;
  /** The time since which the client has continuously held resources on this agent. */
  readonly sinceMs: number;
}

/** The resources last offered from an agent, cached so that an identical offer allocates no new objects. */
export interface OfferedPart {
  readonly role: object;
  readonly split: Split;
  readonly resources: Resources;
}

/** The agent properties, other than resources, that the allocator needs. */
export interface AgentTraits {
  readonly multiRole: boolean;
  readonly hierarchicalRole: boolean;
  /** The region of the agent's fault domain. */
  readonly region: string | undefined;
}

/**
 * The table of all agents, with one row per agent. Free plain scalars (see `Split`) are stored in columns, and everything else in
 * parallel arrays.
 */
export class AgentTable {
  readonly free = new Columns();
  readonly ids: (string | undefined)[] = [];
  readonly traits: AgentTraits[] = [];
  readonly totals: Resources[] = [];
  readonly totalSplits: Split[] = [];
  /** Free resources other than plain scalars. */
  readonly extras: Resources[] = [];
  /** The holdings on each agent. An agent usually has only a few, so scanning a list is faster than a map lookup. */
  readonly holdings: Holding[][] = [];
  readonly lastOffered: (OfferedPart | undefined)[] = [];
  readonly active: boolean[] = [];
  readonly hasGpus: boolean[] = [];
  readonly hasShared: boolean[] = [];
  /** Shared volumes offered in the current round; undefined between rounds. */
  readonly offeredShared: (Resources | undefined)[] = [];
  /** The value of `Pool.version` when the agent last gained resources that can be offered. */
  readonly grownAt: number[] = [];
  /** The value of `Pool.version` in the last round that evaluated the agent for all clients. */
  readonly lookedAt: number[] = [];
  /** Whether quota reduced the offer when the agent was last evaluated. */
  readonly heldBack: boolean[] = [];
  /**
   * Whether the agent has newly freed resources that should be offered immediately. Declined resources instead wait for the next
   * periodic (batch) round.
   */
  readonly urgent: boolean[] = [];
  private readonly rowsById = new Map<string, number>();
  private readonly vacant: number[] = [];

  get rows(): number {
    return this.ids.length;
  }

  rowOf(id: string): number | undefined {
    return this.rowsById.get(id);
  }

  add(id: string, traits: AgentTraits, active: boolean): number {
    assert(!this.rowsById.has(id), `agent ${id} was already added to the allocator`);
    const row = this.vacant.pop() ?? this.ids.length;
    this.rowsById.set(id, row);
    this.ids[row] = id;
    this.traits[row] = traits;
    this.holdings[row] = [];
    this.lastOffered[row] = undefined;
    this.active[row] = active;
    this.offeredShared[row] = undefined;
    this.grownAt[row] = 0;
    this.lookedAt[row] = 0;
    this.heldBack[row] = false;
    this.urgent[row] = false;
    return row;
  }

  remove(row: number): void {
    this.rowsById.delete(this.ids[row] as string);
    this.ids[row] = undefined;
    this.holdings[row] = [];
    this.extras[row] = [];
    this.free.set(row, []);
    this.vacant.push(row);
  }

  setTotal(row: number, total: Resources, split: Split): void {
    this.totals[row] = total;
    this.totalSplits[row] = split;
    this.hasGpus[row] = total.some((r) => r.name === "gpus" && (r.scalar?.value ?? 0) > 0);
    this.hasShared[row] = total.some(isShared);
  }
}
