import type { ProjectSources, Release } from "@mesolite/api";
import type { App } from "../runspec/app/app.ts";
import type { GroupNode } from "../runspec/root.ts";
import { storeKeys } from "../store-keys.ts";

export interface ReleaseRecord extends Release {
  readonly groupId: string;
  /** A rollback returns the project to them. */
  readonly sources?: ProjectSources | undefined;
  /** The release that this one replaced. A rollback takes the value of its target, so that the next rollback goes further back. */
  readonly previous?: number | undefined;
  /** The unfinished deployments of its apps. They may include that of an earlier release. */
  readonly awaits: readonly string[];
  /** When its last deployment ended. Absent if it had none, or if the time is unknown. */
  readonly endedAtMs?: number | undefined;
}

/** Stored apart from the record, because it is large and rarely changes. */
export interface ReleaseContent {
  readonly apps: readonly App[];
  readonly groups: readonly GroupNode[];
}

export interface KeptRelease extends ReleaseRecord {
  readonly content: ReleaseContent;
}

interface Store {
  persist(key: string, record: unknown): void;
}

/** The releases of all groups. They have their own copies of the definitions, which other changes cannot evict. */
export class Releases {
  readonly #byGroup = new Map<string, Map<number, KeptRelease>>();
  readonly #deploying = new Map<string, KeptRelease>();

  constructor(releases: readonly KeptRelease[]) {
    for (const release of releases.toSorted((a, b) => a.number - b.number)) this.#index(release);
  }

  /** Returns the releases of a group, oldest first. */
  of(groupId: string): readonly KeptRelease[] {
    return [...(this.#byGroup.get(groupId)?.values() ?? [])];
  }

  *all(): Generator<KeptRelease> {
    for (const releases of this.#byGroup.values()) yield* releases.values();
  }

  /** @param encodedContent required for a new release */
  put(store: Store, release: KeptRelease, encodedContent?: Uint8Array): void {
    this.#index(release);
    store.persist(storeKeys.release(release), { ...release, content: undefined });
    if (encodedContent) store.persist(storeKeys.releaseContent(release), encodedContent);
  }

  delete(store: Store, release: KeptRelease): void {
    this.#byGroup.get(release.groupId)?.delete(release.number);
    this.#deploying.delete(storeKeys.release(release));
    store.persist(storeKeys.release(release), undefined);
    store.persist(storeKeys.releaseContent(release), undefined);
  }

  deleteGroup(store: Store, groupId: string): void {
    for (const release of this.of(groupId)) this.delete(store, release);
    this.#byGroup.delete(groupId);
  }

  /** Records that a deployment has finished or, with a reason, that it stopped before completion. */
  endDeployment(
    store: Store & { readonly nowMs: number },
    deploymentId: string,
    reason?: { readonly code: string; readonly message: string },
  ): void {
    for (const release of [...this.#deploying.values()]) {
      if (!release.awaits.includes(deploymentId)) continue;
      const awaits = reason ? [] : release.awaits.filter((id) => id !== deploymentId);
      const stopped = reason && (["cancelled", "superseded", "rolledBack"].includes(reason.code) ? "cancelled" : "failed");
      const outcome = stopped ?? (awaits.length > 0 ? "deploying" : "succeeded");
      this.put(store, { ...release, awaits, outcome, endedAtMs: store.nowMs, reason: reason?.message });
    }
  }

  #index(release: KeptRelease): void {
    const releases = this.#byGroup.get(release.groupId) ?? new Map<number, KeptRelease>();
    this.#byGroup.set(release.groupId, releases.set(release.number, release));
    if (release.awaits.length > 0) this.#deploying.set(storeKeys.release(release), release);
    else this.#deploying.delete(storeKeys.release(release));
  }
}
