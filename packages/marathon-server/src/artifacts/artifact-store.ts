/**
 * The artifact store, as the leader runs it. Content becomes durable on a majority of the replicas before its name is committed, and
 * it is deleted only after a release is committed.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { parseBlobPath } from "@mesolite/base";
import type { Log } from "@mesolite/runtime";
import { ArtifactProblem } from "./artifact-problem.ts";
import { type ArtifactRecord, type Catalog, type CatalogChange, removalOf } from "./catalog.ts";
import { expiredReleases } from "./expired-releases.ts";
import { Leases } from "./leases.ts";
import type { Replicas } from "./open-replicas.ts";
import { repeat } from "./repeat.ts";
import type { Content, PlainFile } from "./replica.ts";
import { type ReplicaState, Replication } from "./replication.ts";
import { maxFiles, requireCapacity, type SizeLimits, StoreFull } from "./size-limits.ts";
import { verifiedLayer } from "./verified-layer.ts";

/** Content that has neither a name nor a release gets a name here. No team can have this group. */
export const lostAndFound = "/lost+found";

/** An inventory grows with the number of files, so the interval does too, by 1 ms for each. */
const minSurveyIntervalMs = 3_000;
const repairIntervalMs = 1_000;
const repairBackoffMs = 15_000;

export interface ArtifactStoreParts {
  readonly catalog: Catalog;
  readonly replicas: Replicas;
  readonly limits: SizeLimits;
  readonly mayAct: () => boolean;
  readonly log: Log;
}

export interface Upload {
  readonly path: string;
  readonly data: AsyncIterable<Uint8Array>;
  /** The size and the hash, as far as the client has declared them. */
  readonly expected?: Partial<Content>;
  readonly principal?: string | undefined;
  /** Only returns lost content to its path. */
  readonly isRestore?: true;
}

interface Saved {
  readonly sha256: string;
  readonly isNew: boolean;
}

export class ArtifactStore {
  readonly catalog: Catalog;
  readonly limits: SizeLimits;
  readonly replication: Replication;
  readonly leases = new Leases();
  /** The paths of the files that the current definitions need, as of the last collection. */
  currentPaths: ReadonlySet<string> = new Set();
  /** Removes something dispensable from the group of a `StoreFull`. Returns false if there is nothing. */
  makeSpace: ((group: string) => Promise<boolean>) | undefined;
  readonly #parts: ArtifactStoreParts;
  readonly #stop = new AbortController();
  /** The content of the uploads that are being replicated or committed. */
  readonly #pins = new Set<{ readonly sha256: string }>();

  constructor(parts: ArtifactStoreParts) {
    this.#parts = parts;
    this.catalog = parts.catalog;
    this.limits = parts.limits;
    this.replication = new Replication(parts.replicas);
  }

  start(): void {
    const [{ signal }, { log }] = [this.#stop, this.#parts];
    let hasFailed = false;
    void repeat(
      () => this.reconcile(),
      () => minSurveyIntervalMs + this.catalog.total.files,
      signal,
      log,
    );
    void repeat(
      async () => void (hasFailed = !(await this.repair())),
      () => (hasFailed ? repairBackoffMs : repairIntervalMs),
      signal,
      log,
    );
  }

  /** Repeats maintenance work until the store stops. */
  repeat(work: () => Promise<void>, pauseMs: number): void {
    void repeat(work, () => pauseMs, this.#stop.signal, this.#parts.log);
  }

  get isStopped(): boolean {
    return this.#stop.signal.aborted;
  }

  stop(): void {
    this.#stop.abort();
  }

  /** Also finds a plain file that no scan has seen yet, or for which the catalog has no space. */
  async find(path: string): Promise<ArtifactRecord | undefined> {
    const plain = await this.#parts.replicas.local.plainFile(path);
    const isCurrent = plain && (await this.#adopt(plain)) !== "outdated";
    return this.catalog.get(path) ?? (isCurrent ? { ...plain, uploadedAtMs: plain.modifiedAtMs } : undefined);
  }

  /** Returns a blob unless its content was not verified, because an earlier release stored it. */
  blob(path: string): ArtifactRecord | undefined {
    const [record, name] = [this.catalog.get(path), parseBlobPath(path)];
    return name && (name.isLayer ? record?.diffId : record?.sha256) === name.sha256 ? record : undefined;
  }

  /** Returns the number of responding replicas that have a blob. */
  copiesOf(path: string, states = this.replication.states()): number {
    const sha256 = this.blob(path)?.sha256 ?? "";
    return states.filter(({ held }) => held.has(sha256)).length;
  }

  /** Returns the blobs that no majority of the replicas has, and renews the leases of the others. */
  async missingBlobs(paths: readonly string[]): Promise<readonly string[]> {
    this.leases.renew(paths.filter((path) => this.catalog.get(path)));
    // The empty change waits for a removal that is being committed.
    await Promise.all([this.catalog.change(() => ({})), this.replication.surveyed()]);
    const states = this.replication.states();
    return paths.filter((path) => this.copiesOf(path, states) <= states.length / 2);
  }

  /** @throws ArtifactProblem */
  save(upload: Upload): Promise<Saved> {
    const { path, data, expected } = upload;
    const blob = parseBlobPath(path);
    if (!blob) return this.#save(upload);
    return this.leases.during(path, () =>
      blob.isLayer
        ? this.#save({ ...upload, data: verifiedLayer(data, blob.sha256) }, blob.sha256)
        : this.#save({ ...upload, expected: { ...expected, sha256: blob.sha256 } }),
    );
  }

  /** Repeats work that exceeds a limit, for as long as space can be made. */
  async withSpace<T>(work: () => T | Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof StoreFull && (await this.makeSpace?.(error.group)))) throw error;
      }
    }
  }

  async #save({ path, data, expected = {}, principal, isRestore }: Upload, diffId?: string): Promise<Saved> {
    const { catalog, limits } = this;
    const check = ({ sizeBytes = 0, sha256 = "" }: Partial<Content>): void => {
      const isReplaced = isRestore && catalog.get(path)?.sha256 !== expected.sha256;
      const conflict = isReplaced ? `${path} has been replaced or deleted` : catalog.conflictOf(path);
      if (conflict !== undefined) throw new ArtifactProblem(409, conflict);
      requireCapacity(catalog, limits, path, sizeBytes, sha256);
    };
    const fit = (content: Partial<Content>): Promise<void> => this.withSpace(() => check(content));
    async function* limited(): AsyncGenerator<Uint8Array> {
      const [known] = catalog.total.names.get(expected.sha256 ?? "") ?? [];
      let [bytes, checkedBytes] = [0, 0];
      for await (const chunk of data) {
        bytes += chunk.length;
        if (bytes - checkedBytes > 2 ** 20) {
          checkedBytes = bytes;
          await fit(known && bytes <= known.sizeBytes ? known : { sizeBytes: bytes });
        }
        yield chunk;
      }
    }
    await this.#parts.replicas.local.rejectLinks(path);
    await this.find(path);
    await fit(expected);
    const draft = await this.#parts.replicas.local.receive(limited(), expected.sizeBytes ?? 0);
    const { sha256, sizeBytes } = draft;
    const unpin = this.#pin(sha256);
    try {
      if ((expected.sha256 ?? sha256) !== sha256)
        throw new ArtifactProblem(400, `The uploaded content has the SHA-256 hash ${sha256}, not ${expected.sha256}`);
      await fit(draft);
      // If the upload fails from here on, this release lets any leader delete its copies.
      const unfinished = { sha256, atMs: Date.now() };
      await catalog.change(() => ({ release: [unfinished] }));
      await draft.keep();
      await this.replication.spread(draft, this.#pin(sha256));
      const addition = (): CatalogChange => {
        check(draft);
        const add = { path, sha256, sizeBytes, uploadedAtMs: Date.now(), uploadedBy: principal, diffId };
        if (parseBlobPath(path)) this.leases.renew([path]);
        const replaced = [...new Set([path, `${lostAndFound}/${sha256}`])].flatMap((each) => catalog.get(each) ?? []);
        return { ...removalOf(replaced.filter((old) => old.sha256 !== sha256)), remove: replaced, add, forget: [unfinished] };
      };
      const { remove = [] } = await this.withSpace(() => catalog.change(addition));
      return { sha256, isNew: !remove.some((old) => old.path === path) };
    } finally {
      unpin();
      await draft.discard();
    }
  }

  /** @returns whether the artifact existed */
  async remove(path: string): Promise<boolean> {
    await this.find(path);
    const { remove: [record] = [] } = await this.catalog.change(() => removalOf([this.catalog.get(path) ?? []].flat()));
    if (!record) return false;
    // Frees the local space immediately. If that fails, `reconcile` retries it and logs the reason.
    const { local } = this.#parts.replicas;
    await local.absorb(path, record.sha256).catch(() => undefined);
    if (this.#isUnused(record.sha256)) await local.drop(record.sha256, Date.now()).catch(() => undefined);
    return true;
  }

  /** Surveys the replicas, names what they have that the catalog does not know, and deletes what is released. */
  async reconcile(): Promise<void> {
    await this.replication.survey();
    const states = this.replication.states();
    const outcomes = await Promise.allSettled(states.map((state) => this.#tidy(state)));
    await this.catalog.change(() => ({ forget: expiredReleases(this.catalog.releases, states, Date.now()) }));
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  }

  /** Copies content to the replicas that lack it. @returns false if a copy failed; the replica's state then has the reason */
  async repair(): Promise<boolean> {
    const states = this.replication.states();
    let isComplete = true;
    const fill = async (state: ReplicaState): Promise<void> => {
      for (const [sha256, names] of this.catalog.total.names) {
        if (state.held.has(sha256) || !states.some(({ held }) => held.has(sha256))) continue;
        if (!state.inventory || this.isStopped || !this.replication.states().includes(state)) return;
        const [record] = names;
        if (record && !this.#isPinned(sha256)) await this.replication.copy(record, state).catch(() => (isComplete = false));
      }
    };
    await Promise.all(states.map(fill));
    return isComplete;
  }

  async #tidy({ replica, inventory }: ReplicaState): Promise<void> {
    if (!inventory) return;
    const { catalog } = this;
    const released = new Set(catalog.releases.map(({ sha256 }) => sha256));
    for (const sha256 of [...inventory.intact.map((content) => content.sha256), ...inventory.damaged])
      if (released.has(sha256) && this.#isUnused(sha256)) await replica.drop(sha256, inventory.takenAtMs);
    for (const file of inventory.plainFiles) {
      if (catalog.get(file.path)?.sha256 === file.sha256) continue;
      await nextTurn();
      if ((await this.#adopt(file)) === "outdated" && this.#parts.mayAct()) await replica.absorb(file.path, file.sha256);
    }
    for (const { sha256, sizeBytes } of inventory.intact) {
      if (released.has(sha256) || !this.#isUnused(sha256)) continue;
      await nextTurn();
      const add = { path: `${lostAndFound}/${sha256}`, sha256, sizeBytes, uploadedAtMs: Date.now() };
      await catalog.change(() => {
        const isOrphan = this.#isUnused(sha256) && !catalog.releases.some((release) => release.sha256 === sha256);
        return isOrphan && !catalog.get(add.path) && catalog.total.files < maxFiles ? { add } : {};
      });
    }
  }

  /** Gives a plain file its name, unless that name has been replaced or removed since the file was written. */
  async #adopt({ path, sha256, sizeBytes, modifiedAtMs }: PlainFile): Promise<"outdated" | undefined> {
    const { catalog } = this;
    let isOutdated = false;
    await catalog.change(() => {
      const current = catalog.get(path);
      if (current?.sha256 === sha256) return {};
      const wasRemoved = catalog.releases.some(
        (one) => one.path === path && one.atMs >= modifiedAtMs && (!current || one.sha256 === sha256),
      );
      isOutdated = wasRemoved || (current?.uploadedAtMs ?? -Infinity) >= modifiedAtMs || catalog.conflictOf(path) !== undefined;
      if (isOutdated || (!current && catalog.total.files >= maxFiles)) return {};
      return { ...removalOf(current ? [current] : []), add: { path, sha256, sizeBytes, uploadedAtMs: modifiedAtMs } };
    });
    return isOutdated ? "outdated" : undefined;
  }

  #pin(sha256: string): () => void {
    const pin = { sha256 };
    this.#pins.add(pin);
    return () => void this.#pins.delete(pin);
  }

  #isPinned(sha256: string): boolean {
    return [...this.#pins].some((pin) => pin.sha256 === sha256);
  }

  /** Only a leader knows this. */
  #isUnused(sha256: string): boolean {
    return !this.catalog.total.names.has(sha256) && !this.#isPinned(sha256) && !this.isStopped && this.#parts.mayAct();
  }
}
