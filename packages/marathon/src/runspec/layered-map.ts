/**
 * The changes that a `LayeredMap` has made to its base map. If a key is removed and then set again, it goes into `added` and not
 * `replaced`, because it moves to the end of the iteration order.
 */
interface Layer<K, V> {
  readonly replaced: Map<K, V>;
  readonly removed: Set<K>;
  readonly added: Map<K, V>;
}

/** A layer with up to this many entries is always cheap enough to copy. */
const smallLayer = 64;

/**
 * A map that is cheap to copy, for code that repeatedly copies a map and makes a small change. A copy shares its unchanged
 * entries with the source. A full copy, which takes a millisecond for ten thousand entries, is needed only about once per hundred
 * changes. A map must not be modified once it has been shared.
 */
export class LayeredMap<K, V extends object | number> implements ReadonlyMap<K, V> {
  readonly #base: ReadonlyMap<K, V>;
  readonly #layer: Layer<K, V>;

  /** @param before must not be modified afterwards */
  constructor(before: ReadonlyMap<K, V>) {
    const isLayered = before instanceof LayeredMap;
    if (isLayered && before.#isThin()) {
      const { replaced, removed, added } = before.#layer;
      this.#base = before.#base;
      this.#layer = { replaced: new Map(replaced), removed: new Set(removed), added: new Map(added) };
      return;
    }
    this.#base = isLayered ? new Map(before) : before;
    this.#layer = { replaced: new Map(), removed: new Set(), added: new Map() };
  }

  /**
   * Whether the layer of changes is small enough that copying it is cheaper than merging it into a new base map. The break-even
   * point is a layer size of about the square root of the total size.
   */
  #isThin(): boolean {
    const { replaced, removed, added } = this.#layer;
    const entries = replaced.size + removed.size + added.size;
    return entries <= smallLayer || entries ** 2 <= 2 * this.#base.size;
  }

  get size(): number {
    return this.#base.size - this.#layer.removed.size + this.#layer.added.size;
  }

  has(key: K): boolean {
    return this.get(key) !== undefined;
  }

  get(key: K): V | undefined {
    const { replaced, removed, added } = this.#layer;
    return added.get(key) ?? replaced.get(key) ?? (removed.has(key) ? undefined : this.#base.get(key));
  }

  set(key: K, value: V): void {
    const { replaced, removed, added } = this.#layer;
    if (this.#base.has(key) && !removed.has(key)) replaced.set(key, value);
    else added.set(key, value);
  }

  delete(key: K): void {
    const { replaced, removed, added } = this.#layer;
    if (added.delete(key) || !this.#base.has(key)) return;
    replaced.delete(key);
    removed.add(key);
  }

  *entries(): MapIterator<[K, V]> {
    const { replaced, removed, added } = this.#layer;
    for (const entry of this.#base) {
      if (removed.has(entry[0])) continue;
      const value = replaced.get(entry[0]);
      yield value === undefined ? entry : [entry[0], value];
    }
    yield* added;
  }

  *keys(): MapIterator<K> {
    for (const [key] of this) yield key;
  }

  /** Returns the matching keys in iteration order, many times faster than filtering `keys()`. */
  keysWhere(predicate: (key: K) => boolean): K[] {
    const { removed, added } = this.#layer;
    const found: K[] = [];
    for (const key of this.#base.keys()) if (predicate(key) && !removed.has(key)) found.push(key);
    for (const key of added.keys()) if (predicate(key)) found.push(key);
    return found;
  }

  *values(): MapIterator<V> {
    for (const [, value] of this) yield value;
  }

  [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries();
  }

  forEach(callback: (value: V, key: K, map: ReadonlyMap<K, V>) => void): void {
    for (const [key, value] of this) callback(value, key, this);
  }

  toJSON(): readonly (readonly [K, V])[] {
    return [...this];
  }
}
