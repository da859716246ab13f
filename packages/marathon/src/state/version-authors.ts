import { storeKeys } from "../store-keys.ts";

/** The principal that made a change. It is stored apart from the definitions, so that comparing two of them ignores it. */
export interface AuthorRecord {
  readonly version: string;
  readonly principal: string;
}

interface Store {
  persist(key: string, record: unknown): void;
}

/**
 * The principals that created the stored versions. A change gives the same version to the root group and to every app that it
 * changes, so they share one record. The record is deleted with the last of these versions.
 */
export class VersionAuthors {
  readonly #byVersion: Map<string, { readonly principal: string; uses: number }>;

  /** @param stored the version of each stored app version and root version */
  constructor(records: readonly AuthorRecord[], stored: Iterable<string>) {
    this.#byVersion = new Map(records.map(({ version, principal }) => [version, { principal, uses: 0 }]));
    for (const version of stored) this.retain(version);
  }

  /** Returns undefined for a change by Marathon itself or by an unauthenticated client, and if no author was recorded. */
  of(version: string): string | undefined {
    return this.#byVersion.get(version)?.principal;
  }

  add(store: Store, record: AuthorRecord): void {
    this.#byVersion.set(record.version, { principal: record.principal, uses: 0 });
    store.persist(storeKeys.author(record.version), record);
  }

  retain(version: string): void {
    const author = this.#byVersion.get(version);
    if (author) author.uses++;
  }

  release(store: Store, version: string): void {
    const author = this.#byVersion.get(version);
    if (!author || --author.uses > 0) return;
    this.#byVersion.delete(version);
    store.persist(storeKeys.author(version), undefined);
  }
}
