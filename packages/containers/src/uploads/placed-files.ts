import { lstat, opendir } from "node:fs/promises";
import { posix } from "node:path";
import { setImmediate } from "node:timers/promises";
import { isSameUploadEntry, isUploadContent, journalSuffixes, LiveState, type UploadIndex } from "@mesolite/base";
import { withDirectory } from "../sandbox/directory-handle.ts";
import { atEntry, hasEntry, statOf, temporaryName } from "./file-tree.ts";

export type Entries = UploadIndex["entries"];

/** Iterates over a large index without blocking the event loop. */
export async function* paced<T>(items: Iterable<T>): AsyncGenerator<T> {
  let count = 0;
  for (const item of items) {
    if (++count % 500 === 0) await setImmediate();
    yield item;
  }
}

/** Compares a volume with what the agent has put there. Owners and modes are ignored. */
export class PlacedFiles {
  readonly root: string;
  /** The last complete upload, followed by those whose placement was interrupted. */
  readonly uploads: readonly [Entries, ...Entries[]];

  constructor(root: string, uploads: readonly [Entries, ...Entries[]]) {
    this.root = root;
    this.uploads = uploads;
  }

  async hasContent(): Promise<boolean> {
    for (const entries of this.uploads)
      for await (const entry of paced(entries.values())) if (isUploadContent(entry)) return true;
    return false;
  }

  /** Whether no task has changed, removed or added this entry. */
  async isIntact(path: string): Promise<boolean> {
    const versions = this.uploads.map((entries) => entries.get(path));
    const stats = await statOf(this.root, path);
    if (!stats) return versions.some((entry) => !entry || entry.type !== versions[0]?.type);
    // An empty file may be a mount point, or the result of a power cut.
    if (stats.isFile() && stats.size === 0 && versions.some((entry) => !entry || !isSameUploadEntry(entry, versions[0])))
      return true;
    for (const entry of versions) if (entry && (await hasEntry(this.root, entry))) return true;
    return false;
  }

  /**
   * Returns an entry at or below `path` that a task has changed, removed or added, or that cannot be read.
   * @param verifiedAtMs a file that has not been touched since then is not read
   */
  async firstWritten(path = "", verifiedAtMs = 0): Promise<string | undefined> {
    if (!(await this.isIntact(path))) return path;
    if (!(await statOf(this.root, path))?.isDirectory()) return undefined;
    const [current] = this.uploads;
    const seen = new Set<string>();
    let addedDirectories = 0;
    const search = (at: string, prefix: string): Promise<string | undefined> =>
      withDirectory(at, async (directory) => {
        for await (const { name } of await opendir(directory)) {
          const [inner, stats] = [posix.join(prefix, name), await lstat(`${directory}/${name}`)];
          const entry = current.get(inner);
          if (name === temporaryName || name === "__pycache__") continue;
          seen.add(inner);
          if (stats.isDirectory()) {
            const isKnown = this.uploads.some((entries) => entries.get(inner)?.type === "directory");
            if (!isKnown && (entry || ++addedDirectories > maxMountPoints)) return inner;
            const found = await search(`${directory}/${name}`, inner);
            if (found !== undefined) return found;
          } else if (!this.uploads.some((entries) => entries.has(inner))) return inner;
          else if (!(stats.size === entry?.size && stats.ctimeMs < verifiedAtMs) && !(await this.isIntact(inner))) return inner;
        }
        return undefined;
      }).catch(() => prefix || ".");
    const found = await atEntry(this.root, path, (at) => search(at, path));
    if (found !== undefined) return found;
    for await (const one of paced(current.keys()))
      if ((path === "" || one.startsWith(`${path}/`)) && !seen.has(one) && !(await this.isIntact(one))) return one;
    return undefined;
  }

  /** Returns a test for the entries of the logs and databases that a task has written to. */
  async liveState(wanted: Entries = new Map()): Promise<(path: string) => Promise<boolean>> {
    const state = new LiveState();
    for (const entries of [...this.uploads, wanted]) for await (const path of paced(entries.keys())) state.add(path);
    const known = new Map<string, boolean>();
    const isWritten = async (unit: string): Promise<boolean> => {
      // An empty journal means that the database is open.
      for (const journal of journalSuffixes.map((suffix) => unit + suffix))
        if (this.uploads[0].has(journal) ? !(await this.isIntact(journal)) : await this.exists(journal)) return true;
      return (await this.firstWritten(unit)) !== undefined;
    };
    return async (path) => {
      const unit = state.unitOf(path);
      if (unit === undefined) return false;
      if (!known.has(unit)) known.set(unit, await isWritten(unit));
      return known.get(unit) === true;
    };
  }

  /** Also accepts a name that is too long. */
  async exists(path: string): Promise<boolean> {
    return (await statOf(this.root, path).catch(() => undefined)) !== undefined;
  }
}

/** The engine creates empty directories as mount points. More than these are the work of a task. */
const maxMountPoints = 100;
