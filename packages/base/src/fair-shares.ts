/** Divides something finite, so that one user or team cannot take all of it. */

/** One holder can have `limit`. Each further one still gets half of what remains of twice that, so the total is bounded. */
export function isWithinShare(own: number, total: number, limit: number): boolean {
  return own < 2 * limit - total;
}

/** Counts the open requests, streams or sessions of each holder. */
export class FairShares {
  readonly #limit: number;
  readonly #counts = new Map<string | undefined, number>();
  #total = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** @returns the function that releases the share, which must be called once, or undefined if the holder has no share left */
  take(holder: string | undefined): (() => void) | undefined {
    if (!isWithinShare(this.#counts.get(holder) ?? 0, this.#total, this.#limit)) return undefined;
    this.#add(holder, 1);
    return () => this.#add(holder, -1);
  }

  #add(holder: string | undefined, amount: number): void {
    const count = (this.#counts.get(holder) ?? 0) + amount;
    if (count === 0) this.#counts.delete(holder);
    else this.#counts.set(holder, count);
    this.#total += amount;
  }
}

/** Orders items so that the holders take turns, each in its own order. The start of the result is a fair selection. */
export function inTurns<T>(items: Iterable<T>, holderOf: (item: T) => string | undefined): T[] {
  const counts = new Map<string | undefined, number>();
  const rounds: T[][] = [];
  for (const item of items) {
    const holder = holderOf(item);
    const round = counts.get(holder) ?? 0;
    counts.set(holder, round + 1);
    (rounds[round] ??= []).push(item);
  }
  return rounds.flat();
}

/** Returns the items to drop so that `limit` remain. They are the oldest of the holders that have the most. */
export function fairSurplus<T>(oldestFirst: Iterable<T>, limit: number, holderOf: (item: T) => string | undefined): T[] {
  return inTurns([...oldestFirst].reverse(), holderOf).slice(limit);
}
