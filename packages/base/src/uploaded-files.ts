/**
 * Uploaded files are one blob: a header line, one line of JSON for each entry, an empty line, and the contents of the files in the
 * same order. It has no times and no compression, so the same files give the same hash on every computer, and a reader can list
 * them from its beginning.
 */

export interface UploadEntry {
  /** The first entry is the file or directory itself, with the path "". A directory precedes its content. */
  readonly path: string;
  readonly type: "file" | "directory" | "link";
  readonly mode: number;
  /** Absent if the entry belongs to the container's user. */
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  readonly size?: number | undefined;
  readonly sha256?: string | undefined;
  readonly target?: string | undefined;
}

/** An agent's report on a volume. `path` is a file that a task has changed, removed or added. */
export interface UploadStatus {
  /** `written`: uploads are not placed, because the volume has only data or `isBehind`. */
  readonly state: "empty" | "uploaded" | "written";
  readonly path?: string | undefined;
  /** A conflict at `path` has left a running task with an earlier upload than its own. */
  readonly isBehind?: boolean | undefined;
}

/** What an upload would destroy in a volume: the response to an agent's `POST /volumes/files`. */
export interface UploadLosses {
  /** Files that both the upload and a task have changed. */
  readonly conflicts?: FileList | undefined;
  /** Files that the upload lacks, and that may be data. */
  readonly removals?: FileList | undefined;
}

export interface FileList {
  readonly count: number;
  /** The first few. */
  readonly paths: readonly string[];
  /** A hash of all paths. */
  readonly digest: string;
}

export function fileListText({ count, paths }: FileList): string {
  return paths.join(", ") + (count > paths.length ? ` and ${count - paths.length} more` : "");
}

/** Marathon's instructions for placing an upload in a volume. Without any, the task starts and nothing is lost. */
export interface UploadTerms {
  /** A deployment waits for the result, so the launch fails if the upload cannot be placed in full. */
  readonly isRequired?: boolean | undefined;
  /** The digest of the conflicts that a user has given up. */
  readonly overwrites?: string | undefined;
  /** A user has given up the files that the upload lacks. */
  readonly mayRemove?: boolean | undefined;
  /** The upload of a failed deployment. The files that it has added are removed. */
  readonly undoes?: string | undefined;
}

/** The sandbox path of a mount from `uploadsLabel` in the task's volumes. An agent that ignores the label rejects the task, and quotes this path. */
export const uploadPlaceholder = "(uploaded files, which need a newer Mesolite agent)";

/** An agent holds the index in memory, and creates every entry before a container starts. */
export const maxUploadEntries = 100_000;
const maxIndexBytes = 32 * 2 ** 20;
const maxLineLength = 32_768;
const maxDepth = 100;
const header = "mesolite-files 1";

/** The lines are ASCII, so their length is also their size. */
export function* uploadIndexLines(entries: readonly UploadEntry[]): Generator<string> {
  yield `${header}\n`;
  for (const { path, type, mode, uid, gid, size, sha256, target } of entries) {
    const line = JSON.stringify({ path, type, mode, uid, gid, size, sha256, target });
    yield `${line.replace(/[^ -~]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`)}\n`;
  }
  yield "\n";
}

export interface UploadIndex {
  /** By path. */
  readonly entries: ReadonlyMap<string, UploadEntry>;
  /** The position of the first file's content. */
  readonly offset: number;
}

/**
 * Reads and validates an index. No entry of the result lies outside the root or below a link, or has a set-ID bit.
 * @param chunks the blob, decoded as Latin-1
 * @throws an error with a user-facing message
 */
export async function readUploadIndex(chunks: AsyncIterable<string> | Iterable<string>): Promise<UploadIndex> {
  const entries = new Map<string, UploadEntry>();
  let [rest, offset] = ["", 0];
  for await (const chunk of chunks) {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      const isFirst = offset === 0;
      offset += line.length + 1;
      if (isFirst && line !== header) throw new Error("the blob is not an archive of uploaded files");
      if (isFirst) continue;
      if (line === "" && entries.size > 0) return { entries, offset };
      const entry = entryOf(line, entries);
      if (!entry) throw new Error(`entry ${entries.size + 1} of the archive is invalid`);
      if (entries.size === maxUploadEntries || offset > maxIndexBytes) throw new Error("the archive has too many files");
      entries.set(entry.path, entry);
    }
    if (rest.length > maxLineLength) break;
  }
  throw new Error("the archive has no complete index");
}

function entryOf(line: string, earlier: ReadonlyMap<string, UploadEntry>): UploadEntry | undefined {
  try {
    const { path, type, mode, uid, gid, size, sha256, target } = JSON.parse(line) as UploadEntry;
    const names = path.split("/");
    // All unpaired surrogates become the same character in a file name.
    const isPlain = names.length <= maxDepth && names.every((name) => !/^\.{0,2}$|\p{Cs}/u.test(name) && !name.includes("\0"));
    const isPlaced =
      earlier.size === 0
        ? path === "" && type !== "link"
        : isPlain && !earlier.has(path) && earlier.get(names.slice(0, -1).join("/"))?.type === "directory";
    if (!isPlaced || !isUpTo(mode, 0o1777) || ![uid, gid].every((id) => id === undefined || isUpTo(id, 2 ** 32 - 2)))
      return undefined;
    const common = { path, type, mode, uid, gid };
    if (type === "directory") return common;
    if (type === "link") return typeof target === "string" ? { ...common, target } : undefined;
    return type === "file" && isUpTo(size, 2 ** 50) && typeof sha256 === "string" ? { ...common, size, sha256 } : undefined;
  } catch {
    return undefined;
  }
}

function isUpTo(value: unknown, max: number): boolean {
  return typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= max;
}

/** Returns false for directories, and for the files that only keep an empty directory in Git. */
export function isUploadContent({ path, type }: Pick<UploadEntry, "path" | "type">): boolean {
  return type !== "directory" && !/(^|\/)\.(gitkeep|keep|gitignore|placeholder|empty)$/.test(path);
}

export function isSameUploadEntry(a: UploadEntry | undefined, b: UploadEntry | undefined): boolean {
  return (["type", "mode", "uid", "gid", "sha256", "target"] as const).every((key) => a?.[key] === b?.[key]);
}
