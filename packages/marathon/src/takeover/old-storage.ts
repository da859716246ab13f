import { err, ok, type Result } from "@mesolite/base";
import { marathonStorage } from "@mesolite/wire";

/** One thing that the original stores: an app, an instance, the root group … */
export interface OldNode {
  /** "apps", "instance", "group" … */
  readonly category: string;
  readonly id: string;
  /** Empty when only its versions are left. */
  readonly data: Uint8Array;
  /** By the time that names each, as its node has it. */
  readonly versions: ReadonlyMap<string, Uint8Array>;
}

/** What ZooKeeper holds below the original's `state`: the data of each node by its path there. */
export type OldNodes = ReadonlyMap<string, Uint8Array>;

/**
 * `apps/f/shop_web` is an app, `apps/f/shop_web/2020-01-31T08:05:09.25Z` one of its versions; the
 * digit in between is a hash.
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
 * The forms that Marathon 1.4 to 1.11 writes, by the first number of each: since 1.7 that is no
 * release's. 1.11 has changed nothing.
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
  /** As the original's log has it: 19.300.0 */
  readonly text: string;
  /** The Marathon that writes this form: "1.9" */
  readonly release: string;
  /** Whether apps and instances say which role they have: since 1.9. */
  readonly hasRoles: boolean;
}

/** Whose form it is, or why it can't be read. */
export function readOldVersion(nodes: OldNodes): Result<OldVersion> {
  if (nodes.has("migration-in-progress"))
    return err("the original Marathon has an unfinished storage migration: start that Marathon again and let it finish");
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
