import { err, ok, type Result } from "@mesolite/base";
import { marathonStorage } from "@mesolite/wire";

/** One entity in Apache Marathon's store, such as an app, an instance or the root group. */
export interface OldNode {
  /** The kind of entity, such as "apps", "instance" or "group". */
  readonly category: string;
  readonly id: string;
  /** Empty if only earlier versions remain. */
  readonly data: Uint8Array;
  /** The stored versions, keyed by the timestamp in the name of their node. */
  readonly versions: ReadonlyMap<string, Uint8Array>;
}

/** The data of each ZooKeeper node below Apache Marathon's `state` node, by relative path. */
export type OldNodes = ReadonlyMap<string, Uint8Array>;

/**
 * Groups nodes by entity. For example, `apps/f/shop_web` is an app, and `apps/f/shop_web/2020-01-31T08:05:09.25Z` is one of its
 * versions. The second segment is a hash bucket.
 */
export function groupNodes(nodes: OldNodes): readonly OldNode[] {
  const found = new Map<string, { category: string; id: string; data: Uint8Array; versions: Map<string, Uint8Array> }>();
  for (const [path, data] of nodes) {
    const [category, bucket, id, version] = path.split("/");
    if (category === undefined || bucket === undefined || id === undefined) continue;
    const key = `${category}/${id}`;
    const node = found.get(key) ?? { category, id, data: new Uint8Array(0), versions: new Map<string, Uint8Array>() };
    if (version === undefined) node.data = data;
    else node.versions.set(version, data);
    found.set(key, node);
  }
  return [...found.values()];
}

/**
 * Maps the major storage version to the Marathon release. Since Marathon 1.7, the storage version differs from the release
 * number. Marathon 1.11 did not change the format.
 */
const releases: ReadonlyMap<number, string> = new Map([
  [17, "1.7"],
  [18, "1.8"],
  [19, "1.9"],
  [110, "1.10 or 1.11"],
]);
const oldest = [1, 4, 0] as const;
const newest = [110, 100, 0] as const;

export interface OldVersion {
  /** The storage version as Apache Marathon logs it, such as "19.300.0". */
  readonly text: string;
  /** The Marathon release that writes this format, such as "1.9". */
  readonly release: string;
  /** Whether apps and instances store their role, which they do since Marathon 1.9. */
  readonly hasRoles: boolean;
}

/** Returns the storage version, or the reason why the state cannot be imported. */
export function readOldVersion(nodes: OldNodes): Result<OldVersion> {
  if (nodes.has("migration-in-progress"))
    return err("the old Marathon has an unfinished storage migration: start that Marathon again and let it finish");
  const bytes = nodes.get("internal:storage:version");
  if (bytes === undefined)
    return err("no Marathon state was found at this path (the node internal:storage:version does not exist)");
  const read = decodeVersion(bytes);
  if (!read) return err("cannot read the node internal:storage:version; check whether another program wrote to it");
  const numbers = [read.major, read.minor, read.patch];
  const text = numbers.join(".");
  if (read.format !== "PERSISTENCE_STORE" || isBefore(numbers, oldest))
    return err(
      `the state was written by a Marathon older than 1.4 (storage version ${text}): run Marathon 1.4 once to upgrade it`,
    );
  if (isBefore(newest, numbers))
    return err(`the state was written by a Marathon newer than 1.11 (storage version ${text}), whose format is not supported`);
  const release = read.major === 1 ? `1.${read.minor}` : releases.get(read.major);
  return release === undefined
    ? err(`unknown storage format (storage version ${text})`)
    : ok({ text, release, hasRoles: read.major >= 19 });
}

function decodeVersion(bytes: Uint8Array): marathonStorage.StorageVersion | undefined {
  try {
    return marathonStorage.StorageVersion.decode(marathonStorage.StateEntry.decode(bytes).value);
  } catch {
    return undefined;
  }
}

function isBefore(a: readonly number[], b: readonly number[]): boolean {
  const differing = a.findIndex((part, i) => part !== b[i]);
  return differing >= 0 && (a[differing] ?? 0) < (b[differing] ?? 0);
}
