/**
 * Every store has one ordered list of migrations, which run when the store is read. Data without a number has format 1.
 *
 * A release that may still run, during an upgrade or after a rollback, writes its own forms and leaves the number alone. The stored
 * number therefore counts only the migrations that no such release can undo, and the later ones run at every read. So a migration
 * must leave migrated data unchanged, and `oldestVersion` must be able to read its result.
 */
import { assert } from "./assert.ts";
import type { Put } from "./turn.ts";
import { isTooOld } from "./versions.ts";

export interface Migration<Apply> {
  /** The format of the result: 2 for the first migration of a store, and then one more for each. */
  readonly format: number;
  /** The last release that wrote the previous form. */
  readonly after: string;
  readonly apply: Apply;
}

export class Migrations<Apply> {
  /** The number to store together with migrated data. */
  readonly format: number;
  readonly #subject: string;
  readonly #list: readonly Migration<Apply>[];

  /** @param subject names the store at the start of a sentence */
  constructor(subject: string, list: readonly Migration<Apply>[]) {
    assert(
      list.every(({ format }, i) => format === i + 2),
      "migrations are numbered from 2",
    );
    const repeated = list.findIndex(({ after }) => !isTooOld(after));
    this.format = (repeated < 0 ? list.length : repeated) + 1;
    this.#subject = subject;
    this.#list = list;
  }

  /** Returns an error message if only a later release can read the format. */
  problemWith(format: number): string | undefined {
    const newest = this.#list.length + 1;
    if (format <= newest) return undefined;
    return `${this.#subject} has format ${format}, but this version of Mesolite reads formats up to ${newest}. Use the version that wrote it`;
  }

  /** Returns the migrations that data of a format needs, in order. @throws Error if only a later release can read the format */
  dueAt(format: number): readonly Apply[] {
    const problem = this.problemWith(format);
    if (problem !== undefined) throw new Error(problem);
    return this.#list.slice(format - 1).map(({ apply }) => apply);
  }
}

type Contents = ReadonlyMap<string, Uint8Array>;

/** A migration of a key-value store returns its writes. It sees those of the migrations before it. */
export type StoreMigration = (store: Contents) => readonly Put[];

/** The key of a key-value store's format, which is a decimal number. */
export const formatKey = "format";

export function formatOf(store: Contents): number {
  const text = String.fromCharCode(...(store.get(formatKey)?.subarray(0, 10) ?? []));
  return /^[1-9]\d*$/.test(text) ? Number(text) : 1;
}

export interface MigratedStore {
  readonly contents: Contents;
  /** To be committed together. */
  readonly puts: readonly Put[];
}

export function migrateStore(migrations: Migrations<StoreMigration>, store: Contents): MigratedStore {
  const format = formatOf(store);
  const written = new Map<string, Put>();
  // A store can have millions of keys, so it is copied only if it changes.
  let copy: Map<string, Uint8Array> | undefined;
  for (const apply of migrations.dueAt(format))
    for (const put of apply(copy ?? store)) {
      copy ??= new Map(store);
      if (put.value) copy.set(put.key, put.value);
      else copy.delete(put.key);
      written.set(put.key, put);
    }
  const value = Uint8Array.from(String(migrations.format), (digit) => digit.charCodeAt(0));
  return {
    contents: copy ?? store,
    puts: [...written.values(), ...(format < migrations.format ? [{ key: formatKey, value }] : [])],
  };
}
