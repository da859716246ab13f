import { historyKindOf } from "@mesolite/api";
import { type MarathonState, maxEntriesPerKind } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

type Entry = Pick<ReturnType<MarathonState["history"]["of"]>[number], "id" | "code" | "taskId">;

/** The part of Marathon's state that the check reads. */
export interface HistoryView {
  readonly root: { readonly apps: ReadonlyMap<string, { readonly version: string }> };
  readonly failures: ReadonlyMap<string, { readonly taskId: string; readonly timestamp: string }>;
  readonly history: {
    readonly restarts: ReadonlyMap<string, { readonly count: number }>;
    appIds(): Iterable<string>;
    of(appId: string): readonly Entry[];
  };
}

interface Snapshot {
  readonly entries: readonly Entry[];
  readonly restarts: number;
}

/**
 * Checks that the history of each app is bounded, contains each acknowledged task failure, and survives any crash. A seed deletes
 * too few apps for their histories to be evicted.
 */
export class RecordedHistory {
  readonly #durable = new Map<string, Snapshot>();
  /** The state of the Marathon that started last. A deposed leader may still have entries that a restore has removed. */
  #leader: HistoryView | undefined;

  /** Called when Marathon acknowledges a status update, which it does only after it has stored its state. */
  acknowledged(state: HistoryView, taskId: string): void {
    if (state !== this.#leader) return;
    for (const appId of state.history.appIds()) {
      const entries = state.history.of(appId);
      if (this.#durable.get(appId)?.entries.at(-1) === entries.at(-1)) continue;
      const overfull = entries.find((entry) => ofSameKind(entries, entry).length > maxEntriesPerKind);
      if (overfull) throw new Violation("history", `${appId} has too many entries of the kind ${historyKindOf[overfull.code]}`);
      this.#durable.set(appId, { entries: [...entries], restarts: state.history.restarts.get(appId)?.count ?? 0 });
    }
    for (const [appId, failure] of state.failures) {
      const version = state.root.apps.get(appId)?.version;
      if (failure.taskId !== taskId || version === undefined || failure.timestamp <= version) continue;
      // The failure may be from a time when the app was deleted. A rollback of the deletion restores the older version.
      if (state.history.of(appId).some(({ code }) => code === "deleted")) continue;
      const failures = ofSameKind(state.history.of(appId), { code: "taskFailed" });
      if (failures.length < maxEntriesPerKind && !failures.some((entry) => entry.taskId === taskId))
        throw new Violation("history", `the failure of task ${taskId} is missing from the history of ${appId}`);
    }
  }

  checkRecovered(state: HistoryView): void {
    this.#leader = state;
    for (const [appId, before] of this.#durable) {
      const entries = state.history.of(appId);
      const isKept = (old: Entry): boolean =>
        entries.some(({ id }) => id === old.id) ||
        ofSameKind(entries, old).filter(({ id }) => id > old.id).length >= maxEntriesPerKind;
      const lost = before.entries.find((old) => !isKept(old));
      if (lost) throw new Violation("durability", `the history of ${appId} lost the entry ${lost.id} (${lost.code}) in a crash`);
      // Deleting or creating the app resets the count. Both add an entry of the kind `change`.
      const isChanged = ofSameKind(entries, { code: "created" }).some(({ id }) => id > (before.entries.at(-1)?.id ?? 0));
      const count = state.history.restarts.get(appId)?.count ?? 0;
      if (count < before.restarts && !isChanged)
        throw new Violation("durability", `the restart count of ${appId} fell from ${before.restarts} to ${count} in a crash`);
    }
  }
}

function ofSameKind(entries: readonly Entry[], { code }: Pick<Entry, "code">): readonly Entry[] {
  return entries.filter((entry) => historyKindOf[entry.code] === historyKindOf[code]);
}
