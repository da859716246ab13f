/** Finds data in a container's writable layer, which no backup covers. */
import { constants } from "node:fs";
import { lstat, open, opendir } from "node:fs/promises";

/** The limits of one search. It misses what lies beyond them. */
const maxEntries = 5_000;
const maxEntriesPerDirectory = 500;
const maxDepth = 12;
const maxPathLength = 200;

/** A directory counts if it has this many bytes, this many files, or a database. */
const minBytes = 2 ** 20;
const minFiles = 20;
const database = /\.(db|sqlite3?|rdb|aof)$/i;
/** A subdirectory with this share of the data is named instead of its parent. */
const mainShare = 0.8;
/** Dates and hashes divide a directory, and are not where a volume belongs. */
const generatedName = /^([\d_-]+|(?!db$)[\da-f]{1,2}|[\da-f-]{8,})$/;

const systemPath =
  /^\/(dev|etc|run|var\/(run|lock)|(usr\/(local\/)?)?(s?bin|lib\w*|include)|usr\/share\/(doc|man|locale)|var\/lib\/(apt|dpkg|rpm|nginx)|go\/pkg)$/;
const disposableDirectory =
  /caches?(?![a-z])|(^|[._-])(te?mp|logs?|sessions?)($|[._-])|^(node_modules|vendor|site-packages|\.?venv|\.(npm|m2|gradle|cargo|next|nuxt))$/i;
const disposablePath = /\/(storage\/framework|work\/Catalina)$/;
const disposableFile = /\.(log([.-].*)?|out|te?mp|cache|pid|lock|swp|pyc|class)$|^cache\.|^core(\.\d+)?$/i;

interface Found {
  /** 1 is enough to be reported. */
  readonly weight: number;
  readonly directory: string;
}

/** Returns the container's directory with the most data that was written after `sinceMs`, if there is enough. Never rejects. */
export async function findLayerData(layerDir: string, sinceMs: number): Promise<string | undefined> {
  let entriesLeft = maxEntries;

  async function search(hostPath: string, path: string, depth: number): Promise<Found> {
    // The container can replace a directory with a link at any time, so each name is opened relative to its open parent.
    const handle = await open(hostPath, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
    try {
      const base = `/proc/self/fd/${handle.fd}`;
      let [weight, count] = [0, 0];
      let largest: Found = { weight: 0, directory: path };
      for await (const entry of await opendir(base)) {
        if (--entriesLeft < 0 || ++count > maxEntriesPerDirectory) break;
        const { name } = entry;
        const child = `${path}/${name}`;
        if (entry.isFile() && !disposableFile.test(name)) weight += await weightOf(`${base}/${name}`, sinceMs);
        if (!entry.isDirectory() || depth >= maxDepth) continue;
        if (systemPath.test(child) || disposablePath.test(child) || disposableDirectory.test(name)) continue;
        const found = await search(`${base}/${name}`, child, depth + 1).catch(() => undefined);
        weight += found?.weight ?? 0;
        const isNameable = child.length <= maxPathLength && !generatedName.test(name);
        if (found && isNameable && found.weight > largest.weight) largest = found;
      }
      // Unrelated directories below a system directory do not add up.
      const isShared = /^(|\/(var|var\/lib|usr|opt|home))$/.test(path);
      if (isShared) return largest;
      return { weight, directory: largest.weight >= weight * mainShare ? largest.directory : path };
    } finally {
      await handle.close();
    }
  }

  const found = await search(layerDir, "", 0).catch(() => undefined);
  return found && found.weight >= 1 ? found.directory : undefined;
}

async function weightOf(file: string, sinceMs: number): Promise<number> {
  const stats = await lstat(file).catch(() => undefined);
  if (!stats?.size || stats.ctimeMs < sinceMs) return 0;
  return Math.max(stats.size / minBytes, database.test(file) ? 1 : 1 / minFiles);
}
