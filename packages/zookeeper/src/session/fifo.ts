/** A queue with O(1) push and shift. */
export class Fifo<T> {
  /** Removed slots are set to `undefined`, so that their items can be garbage collected immediately. */
  #items: (T | undefined)[] = [];
  #head = 0;

  get size(): number {
    return this.#items.length - this.#head;
  }

  push(item: T): void {
    this.#items.push(item);
  }

  first(): T | undefined {
    return this.#items[this.#head];
  }

  shift(): T | undefined {
    const item = this.#items[this.#head];
    if (this.#head >= this.#items.length) return undefined;
    this.#items[this.#head] = undefined;
    this.#head += 1;
    // Compact only occasionally, so that the amortized cost per item stays constant.
    if (this.#head === this.#items.length || (this.#head >= 1024 && this.#head * 2 >= this.#items.length)) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return item;
  }

  /** Removes and returns all items in order. */
  takeAll(): T[] {
    const all = this.toArray();
    this.#items = [];
    this.#head = 0;
    return all;
  }

  /** Removes and returns the items that `pick` selects, in order. */
  takeWhere(pick: (item: T) => boolean): T[] {
    const taken: T[] = [];
    const rest: T[] = [];
    for (const item of this.toArray()) (pick(item) ? taken : rest).push(item);
    this.#items = rest;
    this.#head = 0;
    return taken;
  }

  toArray(): T[] {
    return this.#items.slice(this.#head) as T[];
  }
}
