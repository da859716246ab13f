/**
 * Recognizes the logs and databases among uploaded files. Each computer that runs a service has its own, so a local copy is never a
 * newer version of the one in the cluster. The files of one database are valid only together.
 */

/** A file that marks the data directory of PostgreSQL, MySQL, MariaDB, MongoDB, LevelDB, RocksDB, Redis, Kafka, Elasticsearch or Mnesia. */
const marker =
  /^(PG_VERSION|ibdata1|aria_log_control|WiredTiger|MANIFEST-\d+|.*\.aof\.manifest|recovery-point-offset-checkpoint|node\.lock|schema\.DAT)$/;
/** A numbered log is a segment of some database. */
const singleFile = /(\D\.log(\.\d+)?|\d-\d\d\.log|\.(pid|db|sqlite3?|rdb|aof))$/;

/** SQLite keeps committed changes beside a database file that is still unchanged. */
export const journalSuffixes: readonly string[] = ["-wal", "-shm", "-journal"];

/** Returns the directories that contain an entry, from the root "" downwards. */
export function uploadParents(path: string): readonly string[] {
  const parents = path === "" ? [] : [""];
  for (let end = path.indexOf("/"); end >= 0; end = path.indexOf("/", end + 1)) parents.push(path.slice(0, end));
  return parents;
}

export class LiveState {
  readonly #directories = new Set<string>();

  /** Call this for all paths before `unitOf`. */
  add(path: string): void {
    if (marker.test(path.slice(path.lastIndexOf("/") + 1))) this.#directories.add(uploadParents(path).at(-1) ?? "");
  }

  /** Returns the path of the log or database to which an entry belongs. */
  unitOf(path: string): string | undefined {
    const directory = [...uploadParents(path), path].find((one) => this.#directories.has(one));
    const file = journalSuffixes.some((suffix) => path.endsWith(suffix)) ? path.slice(0, path.lastIndexOf("-")) : path;
    return directory ?? (singleFile.test(file) ? file : undefined);
  }
}
