/** The names of the artifacts. They are records in Marathon's store, which only the leader can write. */
import { hash } from "node:crypto";
import type { Put } from "@mesolite/coordination";
import { storeKeys } from "@mesolite/marathon";
import type { Content } from "./replica.ts";

export interface ArtifactRecord extends Content {
  readonly path: string;
  readonly uploadedAtMs: number;
  readonly uploadedBy?: string | undefined;
  /** For a layer: the verified hash of its uncompressed content. */
  readonly diffId?: string | undefined;
}

/** Permits deleting content that has no name. Without this record, such content is kept, because the catalog may be out of date. */
export interface Release {
  readonly sha256: string;
  /** The name that was removed or replaced. Absent for an upload that has not been acknowledged. */
  readonly path?: string;
  readonly atMs: number;
}

export interface CatalogChange {
  readonly add?: ArtifactRecord;
  readonly remove?: readonly ArtifactRecord[];
  readonly release?: readonly Release[];
  readonly forget?: readonly Release[];
  /** Other records to write in the same commit. */
  readonly puts?: readonly Put[];
  readonly onCommitted?: () => void;
}

/** The content below a directory. Content with several names counts once. */
export class Usage {
  bytes = 0;
  files = 0;
  readonly names = new Map<string, Set<ArtifactRecord>>();

  count(record: ArtifactRecord, sign: 1 | -1): void {
    const names = this.names.get(record.sha256) ?? new Set();
    this.files += sign;
    if (sign < 0) names.delete(record);
    if (names.size === 0) this.bytes += sign * record.sizeBytes;
    if (sign > 0) this.names.set(record.sha256, names.add(record));
    else if (names.size === 0) this.names.delete(record.sha256);
  }
}

/** `/data` for `/data/spark/a.jar`. */
export function topGroupOf(path: string): string {
  return path.split("/", 2).join("/");
}

export class Catalog {
  readonly total = new Usage();
  readonly groups = new Map<string, Usage>();
  readonly #records = new Map<string, ArtifactRecord>();
  readonly #releases = new Map<string, Release>();
  readonly #commit: (puts: readonly Put[]) => Promise<void>;
  #sorted: ArtifactRecord[] = [];
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(commit: (puts: readonly Put[]) => Promise<void>) {
    this.#commit = commit;
  }

  /** Yields regularly, so that the caller can let other work run. */
  *load(store: ReadonlyMap<string, Uint8Array>): Generator<number, void> {
    const [recordPrefix, releasePrefix] = [storeKeys.artifact(""), storeKeys.artifactRelease("")];
    for (const [key, value] of store) {
      if (key.startsWith(recordPrefix)) this.#count(JSON.parse(Buffer.from(value).toString()) as ArtifactRecord, 1);
      else if (key.startsWith(releasePrefix)) this.#releases.set(key, JSON.parse(Buffer.from(value).toString()) as Release);
      yield 0.1;
    }
    this.#sorted = [...this.#records.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
  }

  get(path: string): ArtifactRecord | undefined {
    return this.#records.get(path);
  }

  get releases(): readonly Release[] {
    return [...this.#releases.values()];
  }

  /** Returns the files below a directory, sorted by path. The root is "". */
  below(directory: string): readonly ArtifactRecord[] {
    return this.#sorted.slice(this.#indexOf(`${directory}/`), this.#indexOf(`${directory}0`)); // "0" follows "/".
  }

  /** Returns why a file cannot have this path. */
  conflictOf(path: string): string | undefined {
    if (this.below(path).length > 0) return `${path.slice(1)} is a directory that contains other artifacts`;
    for (let end = path.indexOf("/", 1); end > 0; end = path.indexOf("/", end + 1))
      if (this.#records.has(path.slice(0, end)))
        return "Cannot store the artifact: a parent of its path is an artifact, not a directory";
    return undefined;
  }

  /** Plans and commits one change at a time. A change is visible only when it is durable. */
  change(plan: () => CatalogChange): Promise<CatalogChange> {
    const done = this.#lastChange.then(async () => {
      const change = plan();
      const { add, remove = [], release = [], forget = [] } = change;
      const values = new Map<string, object | undefined>([
        ...remove.map((record) => [recordKey(record), undefined] as const),
        ...forget.map((one) => [releaseKey(one), undefined] as const),
        ...release.map((one) => [releaseKey(one), one] as const),
        ...(add ? [[recordKey(add), add] as const] : []),
      ]);
      const puts: Put[] = [...values].map(([key, value]) => ({ key, value: value && Buffer.from(JSON.stringify(value)) }));
      puts.push(...(change.puts ?? []));
      if (puts.length > 0) await this.#commit(puts);
      for (const record of remove) {
        this.#count(record, -1);
        this.#sorted.splice(this.#indexOf(record.path), 1);
      }
      for (const one of forget) this.#releases.delete(releaseKey(one));
      for (const one of release) this.#releases.set(releaseKey(one), one);
      if (add) {
        this.#count(add, 1);
        this.#sorted.splice(this.#indexOf(add.path), 0, add);
      }
      change.onCommitted?.();
      return change;
    });
    this.#lastChange = done.catch(() => undefined);
    return done;
  }

  #count(record: ArtifactRecord, sign: 1 | -1): void {
    const group = topGroupOf(record.path);
    const usage = this.groups.get(group) ?? new Usage();
    for (const each of [usage, this.total]) each.count(record, sign);
    if (usage.files > 0) this.groups.set(group, usage);
    else this.groups.delete(group);
    if (sign > 0) this.#records.set(record.path, record);
    else this.#records.delete(record.path);
  }

  /** The position of the first path that is not less than `path`. */
  #indexOf(path: string): number {
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#sorted[middle]!.path < path) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The change that removes names and releases their content. */
export function removalOf(records: readonly ArtifactRecord[]): CatalogChange {
  const release = records.map(({ path, sha256, uploadedAtMs }) => ({ path, sha256, atMs: Math.max(Date.now(), uploadedAtMs) }));
  return { remove: records, release };
}

/** Keys are hashed, because a path may be long and may contain any character. */
function recordKey({ path }: ArtifactRecord): string {
  return storeKeys.artifact(hash("sha256", path).slice(0, 32));
}

function releaseKey({ sha256, path = "" }: Release): string {
  return storeKeys.artifactRelease(hash("sha256", sha256 + path).slice(0, 32));
}
