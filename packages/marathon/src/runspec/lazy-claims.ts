import type { Sliced } from "../slices.ts";
import type { App } from "./app/app.ts";
import { claimsOf } from "./service/claims.ts";

type Claimants = readonly string[];

/**
 * The IDs of the apps that make each claim, in sorted order. Deriving the claims of ten thousand apps takes a third of a second,
 * so the map is filled only by `index`, in slices, or else by the first read. Its contents are the same in both cases.
 */
export class LazyClaims implements ReadonlyMap<string, Claimants> {
  readonly #claimants = new Map<string, Claimants>();
  /** Emptied when all apps have been indexed, so that replaced definitions can be freed. */
  #apps: readonly App[];
  #indexed = 0;

  constructor(apps: readonly App[]) {
    this.#apps = apps;
  }

  /** Fills the map. Once this method has returned, reads and other callers do not change how the work is sliced. */
  index(): Sliced<void> {
    return this.#indexAll(this.#apps);
  }

  *#indexAll(apps: readonly App[]): Sliced<void> {
    for (const [i, app] of apps.entries()) {
      this.#indexUpTo(i + 1);
      yield 0.02 + claimsOf(app).size / 5;
    }
  }

  #indexUpTo(count: number): void {
    for (const app of this.#apps.slice(this.#indexed, count)) {
      for (const key of claimsOf(app).keys()) this.#claimants.set(key, withClaimant(this.#claimants.get(key), app.id));
      if (++this.#indexed === this.#apps.length) this.#apps = [];
    }
  }

  get #whole(): ReadonlyMap<string, Claimants> {
    if (this.#apps.length > 0) this.#indexUpTo(this.#apps.length);
    return this.#claimants;
  }

  get size(): number {
    return this.#whole.size;
  }

  has(key: string): boolean {
    return this.#whole.has(key);
  }

  get(key: string): Claimants | undefined {
    return this.#whole.get(key);
  }

  entries(): MapIterator<[string, Claimants]> {
    return this.#whole.entries();
  }

  keys(): MapIterator<string> {
    return this.#whole.keys();
  }

  values(): MapIterator<Claimants> {
    return this.#whole.values();
  }

  [Symbol.iterator](): MapIterator<[string, Claimants]> {
    return this.entries();
  }

  forEach(callback: (value: Claimants, key: string, map: ReadonlyMap<string, Claimants>) => void): void {
    this.#whole.forEach(callback);
  }
}

export function withClaimant(claimants: Claimants | undefined, appId: string): Claimants {
  return claimants ? [...claimants, appId].sort() : [appId];
}
