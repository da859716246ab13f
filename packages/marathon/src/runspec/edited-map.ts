import { LayeredMap } from "./layered-map.ts";

interface Sides<V> {
  readonly before: V | null;
  readonly after: V | null;
}

/**
 * An editable copy of a map. It tracks which keys were modified, so that only those entries need to be compared with the
 * original, even in a map of ten thousand apps. Read its contents through `whole`.
 */
export class EditedMap<V extends object | number> {
  readonly #before: ReadonlyMap<string, V>;
  readonly #whole: LayeredMap<string, V>;
  readonly #touched = new Set<string>();
  /** The cached result of `changes`, which the next edit invalidates. */
  #changes: Readonly<Record<string, Sides<V>>> | undefined;

  constructor(before: ReadonlyMap<string, V>) {
    this.#before = before;
    this.#whole = new LayeredMap(before);
  }

  /** The current contents, including all edits. */
  get whole(): ReadonlyMap<string, V> {
    return this.#whole;
  }

  /** Returns the IDs that start with `prefix`, in iteration order. */
  idsWithPrefix(prefix: string): string[] {
    return this.#whole.keysWhere((id) => id.startsWith(prefix));
  }

  set(id: string, value: V): void {
    this.#changes = undefined;
    this.#touched.add(id);
    this.#whole.set(id, value);
  }

  delete(id: string): void {
    this.#changes = undefined;
    this.#touched.add(id);
    this.#whole.delete(id);
  }

  /**
   * Returns the changed entries, with deletions last. Values are compared by reference. `before` is null for a key that was
   * added, and `after` is null for a key that was deleted.
   */
  changes(): Readonly<Record<string, Sides<V>>> {
    return (this.#changes ??= this.#compare());
  }

  #compare(): Record<string, Sides<V>> {
    const all = [...this.#touched].map(
      (id) => [id, { before: this.#before.get(id) ?? null, after: this.#whole.get(id) ?? null }] as const,
    );
    const changed = all.filter(([, { before, after }]) => before !== after);
    return Object.fromEntries([
      ...changed.filter(([, { after }]) => after !== null),
      ...changed.filter(([, { after }]) => after === null),
    ]);
  }
}
