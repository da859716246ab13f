import type { Random } from "@mesolite/base";
import { Columns } from "./columns.ts";
import type { Amounts } from "./resource-index.ts";

/** The denominators of shares: cluster totals by resource, and the resources that are excluded from fair sharing. */
export interface Totals {
  readonly millis: number[];
  readonly excluded: boolean[];
  /** Incremented whenever a total changes. Shares computed under another version are stale. */
  version: number;
}

/**
 * Stores the allocations and dominant shares that determine the sort orders. There are two such tables: one for roles, and one
 * for the frameworks within roles. To compute a row's share, take the ratio of allocated to total for each resource, and divide
 * the highest ratio by the row's weight.
 */
export class ShareTable {
  readonly allocated = new Columns();
  share = new Float64Array(64);
  /** The number of allocations made to the row, used to break ties between equal shares. */
  count = new Float64Array(64);
  /** The value of `Pool.pass` when the row was last visited. See {@link ShareOrder}. */
  visited = new Float64Array(64);
  readonly path: string[] = [];
  readonly weight: number[] = [];
  readonly totals: Totals;
  /** The random source for the order, set only during a round that uses a random sorter. */
  random: Random | undefined;
  private readonly vacant: number[] = [];

  constructor(totals: Totals) {
    this.totals = totals;
  }

  add(path: string, weight: number): number {
    const row = this.vacant.pop() ?? this.path.length;
    if (row >= this.share.length) this.grow(row + 1);
    this.path[row] = path;
    this.weight[row] = weight;
    this.allocated.set(row, []);
    this.share[row] = 0;
    this.count[row] = 0;
    this.visited[row] = 0;
    return row;
  }

  remove(row: number): void {
    this.path[row] = "";
    this.vacant.push(row);
  }

  private grow(rows: number): void {
    const size = Math.max(rows, this.share.length * 2);
    const wider = (old: Float64Array<ArrayBuffer>): Float64Array<ArrayBuffer> => {
      const array = new Float64Array(size);
      array.set(old);
      return array;
    };
    this.share = wider(this.share);
    this.count = wider(this.count);
    this.visited = wider(this.visited);
  }

  /** Adds an allocation and counts it. The caller must update the order that contains the row, which recomputes the share. */
  charge(row: number, amounts: Amounts): void {
    this.allocated.add(row, amounts);
    this.count[row]! += 1;
  }

  /** Removes an allocation. The count is not decremented, as in Mesos. */
  discharge(row: number, amounts: Amounts): void {
    this.allocated.add(row, amounts, -1);
  }

  /** Recomputes the row's share. */
  refresh(row: number): void {
    const { millis, excluded } = this.totals;
    const columns = this.allocated.columns;
    let share = 0;
    for (let r = 0; r < columns.length; r++) {
      const total = millis[r] ?? 0;
      if (total <= 0 || excluded[r] === true) continue;
      const part = (columns[r] as Float64Array)[row]! / total;
      if (part > share) share = part;
    }
    this.share[row] = share / (this.weight[row] as number);
  }

  /** Negative when `a` comes before `b`: lower share, then fewer allocations, then path. */
  compare(a: number, b: number): number {
    const byShare = this.share[a]! - this.share[b]!;
    if (byShare !== 0) return byShare;
    const byCount = this.count[a]! - this.count[b]!;
    if (byCount !== 0) return byCount;
    const x = this.path[a] as string;
    const y = this.path[b] as string;
    return x < y ? -1 : x > y ? 1 : 0;
  }
}
