/** Collects which endpoints of each VIP have changed. Undefined in place of the IDs means that anything may have changed. */
export class PendingChanges<Key> {
  readonly #changes = new Map<Key, Set<string> | undefined>();

  get size(): number {
    return this.#changes.size;
  }

  /** Returns a copy, so that a key that keeps changing cannot delay the end of a loop. */
  keys(): Key[] {
    return [...this.#changes.keys()];
  }

  has(key: Key): boolean {
    return this.#changes.has(key);
  }

  add(key: Key, endpointIds?: readonly string[]): void {
    if (!endpointIds || !this.#changes.has(key)) this.#changes.set(key, endpointIds && new Set(endpointIds));
    else for (const id of endpointIds) this.#changes.get(key)?.add(id);
  }

  take(key: Key): readonly string[] | undefined {
    const ids = this.#changes.get(key);
    this.#changes.delete(key);
    return ids && [...ids];
  }
}
