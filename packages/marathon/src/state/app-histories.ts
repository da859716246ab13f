import { type HistoryEntry, historyKindOf } from "@mesolite/api";
import { fairSurplus } from "@mesolite/base";
import type { DeploymentPlan } from "../model/deployment.ts";
import { topGroupOf } from "../runspec/app/named-mounts.ts";
import { storeKeys } from "../store-keys.ts";

/** The fields of an entry that its source provides. */
export type HistoryFacts = Omit<HistoryEntry, "id" | "timestamp" | "appId" | "kind" | "message">;

export interface StoredEntry extends HistoryFacts {
  readonly id: number;
  readonly appId: string;
  readonly atMs: number;
}

export interface RestartRecord {
  readonly appId: string;
  readonly count: number;
  readonly lastAtMs: number;
  readonly crashes?: Crashes | undefined;
}

/** Consecutive crashes of one configuration. Tasks that were launched together count as one crash. */
export interface Crashes {
  readonly configVersion: string;
  readonly count: number;
  readonly lastAtMs: number;
  /** The crash loop is over if no task has crashed by this time. */
  readonly untilMs: number;
}

/** The start of a deployment, or its cancellation if `reason` is set. */
export interface DeploymentNote {
  readonly plan: DeploymentPlan;
  readonly atMs: number;
  readonly reason?: string | undefined;
  readonly principal?: string | undefined;
}

/**
 * The number of entries of each kind that an app keeps. Each kind has its own limit, so that a crash loop or a busy autoscaler
 * does not evict the change that caused it.
 */
export const maxEntriesPerKind = 20;
/** The number of deleted apps that keep their history. Without a limit, apps with generated IDs would fill the store. */
export const maxDeletedApps = 100;

interface Store {
  persist(key: string, record: unknown): void;
}

/**
 * The histories of all apps and pods. Each entry is a separate record, so adding one costs a small write and at most one deletion,
 * however long the history is.
 */
export class AppHistories {
  readonly restarts: Map<string, RestartRecord>;
  /** The notes that become entries when their app is next settled. One deployment can affect too many apps for one step. */
  readonly notes = new Map<string, readonly DeploymentNote[]>();
  readonly #byApp = new Map<string, StoredEntry[]>();
  /** The deleted apps, in the order of their deletion. */
  readonly #deleted: Set<string>;
  #log: (StoredEntry | number)[];
  #evicted = 0;
  #lastId: number;

  constructor(entries: StoredEntry[], restarts: readonly RestartRecord[], exists: (appId: string) => boolean) {
    this.restarts = new Map(restarts.map((record) => [record.appId, record]));
    this.#log = entries.sort((a, b) => a.id - b.id);
    this.#lastId = entries.at(-1)?.id ?? 0;
    for (const entry of entries) this.#listOf(entry.appId).push(entry);
    const lastIdOf = (appId: string): number => this.of(appId).at(-1)?.id ?? 0;
    this.#deleted = new Set([...this.appIds()].filter((id) => !exists(id)).sort((a, b) => lastIdOf(a) - lastIdOf(b)));
  }

  /**
   * The entries of all apps in the order of their IDs. An evicted entry is replaced by its ID. Entries never move within one array,
   * so a reader can keep its position between steps.
   */
  get log(): readonly (StoredEntry | number)[] {
    return this.#log;
  }

  appIds(): Iterable<string> {
    return this.#byApp.keys();
  }

  /** Returns the entries of an app, oldest first. */
  of(appId: string): readonly StoredEntry[] {
    return this.#byApp.get(appId) ?? [];
  }

  add(store: Store, appId: string, facts: HistoryFacts, atMs: number): void {
    // IDs follow the clock, so that they keep increasing after the restore of an older backup.
    this.#lastId = Math.max(this.#lastId + 1, Math.floor(atMs) * 1000);
    const entry: StoredEntry = { id: this.#lastId, appId, atMs, ...facts };
    const entries = this.#listOf(appId);
    const sameKind = entries.filter(({ code }) => historyKindOf[code] === historyKindOf[facts.code]);
    for (const oldest of sameKind.slice(0, 1 - maxEntriesPerKind)) {
      entries.splice(entries.indexOf(oldest), 1);
      this.#evict(store, oldest);
    }
    entries.push(entry);
    this.#log.push(entry);
    store.persist(storeKeys.historyEntry(entry.id), entry);
  }

  /** An app that is created again continues its history, with a restart count of zero. */
  markCreated(store: Store, appId: string): void {
    this.#deleted.delete(appId);
    this.#resetRestarts(store, appId);
  }

  markDeleted(store: Store, appId: string): void {
    this.#resetRestarts(store, appId);
    this.#deleted.add(appId);
    for (const oldest of fairSurplus(this.#deleted, maxDeletedApps, topGroupOf)) {
      for (const entry of this.of(oldest)) this.#evict(store, entry);
      this.#resetRestarts(store, oldest);
      this.#byApp.delete(oldest);
      this.#deleted.delete(oldest);
    }
  }

  #resetRestarts(store: Store, appId: string): void {
    if (this.restarts.delete(appId)) store.persist(storeKeys.restarts(appId), undefined);
  }

  #listOf(appId: string): StoredEntry[] {
    const entries = this.#byApp.get(appId) ?? [];
    this.#byApp.set(appId, entries);
    return entries;
  }

  #evict(store: Store, { id }: StoredEntry): void {
    store.persist(storeKeys.historyEntry(id), undefined);
    this.#log[indexAfter(this.#log, id) - 1] = id;
    if (++this.#evicted * 2 <= this.#log.length) return;
    this.#log = this.#log.filter((entry) => typeof entry !== "number");
    this.#evicted = 0;
  }
}

/** Returns the index of the first element with an ID above `id`. */
export function indexAfter(log: readonly (StoredEntry | number)[], id: number): number {
  let [low, high] = [0, log.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const entry = log[middle] ?? 0;
    if ((typeof entry === "number" ? entry : entry.id) <= id) low = middle + 1;
    else high = middle;
  }
  return low;
}
