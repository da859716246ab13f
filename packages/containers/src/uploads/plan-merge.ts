/** Decides for each file how a volume gets from the placed upload to another. Only paths at which the uploads differ are touched. */
import type { Stats } from "node:fs";
import { posix } from "node:path";
import { isSameUploadEntry, isUploadContent, type UploadEntry, uploadParents } from "@mesolite/base";
import { findEntry, hasEntry, statOf } from "./file-tree.ts";
import { type Entries, paced, type PlacedFiles } from "./placed-files.ts";

export interface Merge {
  /** The entries to write and to remove, with their `stampOf` before the comparison. A directory precedes its content. */
  readonly writes: Map<string, string>;
  readonly removals: Map<string, string>;
  /** The files and links among the removals. */
  readonly removedFiles: string[];
  /** Entries that both the upload and a task have changed. They, and everything below them, are not among the writes. */
  readonly conflicts: Set<string>;
  /** Files of a task that the upload has with the same content. */
  readonly adopted: string[];
}

export interface MergeOptions {
  /** Files that were adopted earlier. They remain a task's, so that a rollback or another checkout cannot discard them. */
  readonly adopted: ReadonlySet<string>;
  /** Conflicts that the upload wins. */
  readonly overwritten: ReadonlySet<string>;
  readonly mayRemove: boolean;
  readonly signal: AbortSignal;
}

/** Changes when a task writes to the entry or replaces it. */
export function stampOf(stats: Stats | undefined): string {
  return !stats ? "" : stats.isDirectory() ? "directory" : `${stats.ino} ${stats.size} ${stats.mtimeMs}`;
}

export async function planMerge(placed: PlacedFiles, wanted: Entries, options: MergeOptions): Promise<Merge> {
  const { root, uploads } = placed;
  const { adopted, overwritten, mayRemove, signal } = options;
  const merge: Merge = { writes: new Map(), removals: new Map(), removedFiles: [], conflicts: new Set(), adopted: [] };
  const { writes, removals, conflicts } = merge;
  const isLive = await placed.liveState(wanted);
  const isIntact = async (path: string): Promise<boolean> =>
    !adopted.has(path) && (await placed.isIntact(path)) && !(await placed.exists(`${path}-wal`));
  for (const entries of mayRemove ? uploads : [])
    for await (const { path } of paced(entries.values())) {
      signal.throwIfAborted();
      if (wanted.has(path) || removals.has(path) || (await isLive(path))) continue;
      const stats = await statOf(root, path);
      if (!stats || !(await isIntact(path))) continue;
      removals.set(path, stampOf(stats));
      if (!stats.isDirectory() && isUploadContent({ path, type: "file" })) merge.removedFiles.push(path);
    }
  // The files that tasks have put in a volume without an upload may be a database of any kind.
  const isData = !(await placed.hasContent()) && (await findEntry(root, "", isUploadContent)) !== undefined;
  const isAccepted = (path: string): boolean =>
    overwritten.size > 0 && [...uploadParents(path).slice(1), path].some((one) => overwritten.has(one));
  const directories = new Set([""]);
  const decide = async (entry: UploadEntry): Promise<void> => {
    const { path, type } = entry;
    const stats = await statOf(root, path);
    const isBlocked =
      stats?.isDirectory() &&
      type !== "directory" &&
      (await findEntry(root, path, (one) => !removals.has(one.path))) !== undefined;
    if (isAccepted(path) || (!isData && !isBlocked && (await isIntact(path)))) writes.set(path, stampOf(stats));
    else if (await hasEntry(root, entry)) merge.adopted.push(...(type === "directory" ? [] : [path]));
    else if (type === "directory" || !uploads.every((entries) => hasSameContent(entry, entries.get(path)))) conflicts.add(path);
    if (type === "directory" && !conflicts.has(path)) directories.add(path);
  };
  /** A task may have removed a directory that the upload has not changed, or have replaced it with a link. */
  const hasParents = async (path: string): Promise<boolean> => {
    for (const parent of uploadParents(path)) {
      if (directories.has(parent)) continue;
      if (conflicts.has(parent)) return false;
      if ((await statOf(root, parent))?.isDirectory()) directories.add(parent);
      else await decide({ path: parent, type: "directory", mode: 0 });
      if (conflicts.has(parent)) return false;
    }
    return true;
  };
  for await (const entry of paced(wanted.values())) {
    signal.throwIfAborted();
    const isUnchanged = uploads.every((entries) => isSameUploadEntry(entry, entries.get(entry.path))) && !isAccepted(entry.path);
    if (
      isUnchanged ||
      (entry.path !== "" && !overwritten.has(entry.path) && (await isLive(entry.path))) ||
      (isData && !isUploadContent(entry))
    )
      continue;
    if (entry.path === "") {
      if (uploads[0].size === 0 || !(await isLive(""))) writes.set("", "directory");
    } else if (await hasParents(entry.path)) await decide(entry);
  }
  return merge;
}

function hasSameContent(a: UploadEntry, b: UploadEntry | undefined): boolean {
  return a.type === b?.type && a.sha256 === b.sha256 && a.target === b.target;
}

const mediaOrDocument = /\.(jpe?g|png|gif|webp|avif|heic|tiff?|mp[34]|mov|webm|wav|pdf|docx?|xlsx?|pptx?|od[tsp]|csv|zip|gz)$/i;

/**
 * Whether a directory loses a photo, a document or most of its files, and not by a rename. That is typical of a checkout which lacks
 * the data that the first upload has brought. Hidden files do not count, because they keep such a directory in Git.
 */
export async function lacksData(current: Entries, wanted: Entries, removedFiles: readonly string[]): Promise<boolean> {
  const isCounted = (path: string): boolean => !posix.basename(path).startsWith(".");
  const balances = new Map<string, number>();
  const count = (path: string, change: number): void => {
    if (isCounted(path)) balances.set(posix.dirname(path), (balances.get(posix.dirname(path)) ?? 0) + change);
  };
  const added = new Set<string | undefined>();
  for await (const { path, type, sha256 } of paced(wanted.values())) {
    if (type !== "directory") count(path, 1);
    if (type === "file" && !current.has(path)) added.add(sha256);
  }
  for await (const path of paced(removedFiles)) {
    if (added.has(current.get(path)?.sha256)) continue;
    if (mediaOrDocument.test(path)) return true;
    count(path, -1);
  }
  return [...balances.values()].some((balance) => balance < 0);
}
