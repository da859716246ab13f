import type { Random } from "@mesolite/base";
import type { ShareTable } from "./share-table.ts";

/**
 * Rows of a {@link ShareTable}, ordered by share and sorted lazily. During a round only `moveRight` changes the order, because an
 * allocation never lowers a share.
 *  The rows occupy a window within a larger buffer. The most common move takes a row from near the front to near the back, and
 * would normally shift the thousands of rows in between. Instead, the window slides by one position, so that only the few rows
 * before the old position and after the new position are shifted.
 */
export class ShareOrder {
  private readonly table: ShareTable;
  private buffer = new Int32Array(8);
  private head = 0;
  private count = 0;
  private sortedAt = -1;

  constructor(table: ShareTable) {
    this.table = table;
  }

  get length(): number {
    return this.count;
  }

  at(index: number): number {
    return this.buffer[this.head + index]!;
  }

  insert(row: number): void {
    if (this.head + this.count === this.buffer.length) this.makeRoom();
    this.buffer[this.head + this.count++] = row;
    this.markStale();
  }

  remove(row: number): void {
    const end = this.head + this.count;
    const at = this.buffer.indexOf(row, this.head);
    if (at < 0 || at >= end) return;
    this.buffer.copyWithin(at, at + 1, end);
    this.count--;
  }

  /**
   * Marks the order for sorting. Call this when rows are added or removed, or when a share changes without a call to `moveRight`.
   */
  markStale(): void {
    this.sortedAt = -1;
  }

  /** Sorts the rows if anything changed since the last sort. With a random sorter, draws a new order on every call. */
  settle(): void {
    const table = this.table;
    if (table.random !== undefined) return this.draw(table.random);
    if (this.sortedAt === table.totals.version) return;
    this.sortedAt = table.totals.version;
    const window = this.buffer.subarray(this.head, this.head + this.count);
    for (const row of window) table.refresh(row);
    if (this.count > 1) window.sort((a, b) => table.compare(a, b));
  }

  /** Weighted shuffle: each remaining row comes next with a probability proportional to its weight. */
  private draw(random: Random): void {
    this.markStale();
    const rows = Array.from(this.buffer.subarray(this.head, this.head + this.count));
    const drawn = rows.map((row) => ({ row, at: -Math.log(1 - random.unit()) / this.table.weight[row]! }));
    drawn.sort((a, b) => a.at - b.at || a.row - b.row);
    for (const [i, { row }] of drawn.entries()) this.buffer[this.head + i] = row;
  }

  /**
   * Recomputes the share of the row at `index` after an allocation, and moves the row to its new position. The rows it passes move
   * forward by one. Does nothing with a random sorter or a single row.
   */
  moveRight(index: number): void {
    if (this.table.random !== undefined || this.count === 1) return;
    const row = this.at(index);
    this.table.refresh(row);
    const target = this.targetOf(index);
    if (target === index) return;
    if (target - index <= index + (this.count - 1 - target)) {
      const from = this.head + index;
      this.buffer.copyWithin(from, from + 1, this.head + target + 1);
    } else this.moveAround(index, target);
    this.buffer[this.head + target] = row;
  }

  /**
   * Returns the new position of the row at `index`: the index of the last row that now sorts before it, or `index` if it does not
   * need to move.
   */
  private targetOf(index: number): number {
    const row = this.at(index);
    let low = index;
    let high = this.count - 1;
    // Try the last position first. When shares are about equal, an allocation usually gives the row the highest share.
    if (low === high || this.table.compare(this.at(high), row) < 0) return high;
    high--;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.table.compare(this.at(middle), row) < 0) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Opens a gap at `target` by sliding the window. Only the rows before `index` and the rows after `target` are shifted. */
  private moveAround(index: number, target: number): void {
    if (this.head + this.count === this.buffer.length) this.makeRoom();
    const head = this.head;
    if (index > 0) this.buffer.copyWithin(head + 1, head, head + index);
    if (target < this.count - 1) this.buffer.copyWithin(head + target + 2, head + target + 1, head + this.count);
    this.head = head + 1;
  }

  private makeRoom(): void {
    const window = this.buffer.subarray(this.head, this.head + this.count);
    const buffer = new Int32Array(Math.max(8, this.count * 2));
    buffer.set(window);
    this.buffer = buffer;
    this.head = 0;
  }
}
