import type { StoredEarlierValue } from "../model/earlier-value.ts";
import { storeKeys } from "../store-keys.ts";

interface Store {
  persist(key: string, record: unknown): void;
}

/** Returns the top-level group of a secret or variable. Each has its own limits, so that no team displaces the values of another. */
export function topGroupOf(name: string): string {
  return `/${name.slice(0, Math.max(0, name.indexOf("/")))}`;
}

export class EarlierValues {
  /** By top-level group, and then by name. */
  readonly #groups = new Map<string, Map<string, readonly StoredEarlierValue[]>>();

  constructor(records: readonly StoredEarlierValue[]) {
    for (const record of records) this.#index(record.name, [...this.of(record.name), record]);
  }

  /** Returns the values of a name, starting with the one that ended last. */
  of(name: string): readonly StoredEarlierValue[] {
    return this.#groups.get(topGroupOf(name))?.get(name) ?? [];
  }

  find(name: string, version: string): StoredEarlierValue | undefined {
    return this.of(name).find((one) => one.version === version);
  }

  groups(): readonly string[] {
    return [...this.#groups.keys()];
  }

  /** Returns one list for each name. */
  ofGroup(group: string): readonly (readonly StoredEarlierValue[])[] {
    return [...(this.#groups.get(group)?.values() ?? [])];
  }

  all(): readonly StoredEarlierValue[] {
    return this.groups().flatMap((group) => this.ofGroup(group).flat());
  }

  put(store: Store, record: StoredEarlierValue): void {
    this.#index(record.name, [...this.#without(record), record]);
    store.persist(storeKeys.earlierValue(record), record);
  }

  delete(store: Store, record: StoredEarlierValue): void {
    this.#index(record.name, this.#without(record));
    store.persist(storeKeys.earlierValue(record), undefined);
  }

  #without({ name, version }: StoredEarlierValue): StoredEarlierValue[] {
    return this.of(name).filter((one) => one.version !== version);
  }

  #index(name: string, values: StoredEarlierValue[]): void {
    const group = topGroupOf(name);
    const names = this.#groups.get(group) ?? new Map<string, readonly StoredEarlierValue[]>();
    values.sort((a, b) => b.endedAtMs - a.endedAtMs || (a.version < b.version ? 1 : -1));
    if (values.length > 0) names.set(name, values);
    else names.delete(name);
    if (names.size > 0) this.#groups.set(group, names);
    else this.#groups.delete(group);
  }
}
