/** Reads local files into archives whose hash is the same in every checkout. */
import { createHash } from "node:crypto";
import {
  accessSync,
  closeSync,
  constants,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  type Stats,
  statSync,
} from "node:fs";
import { join, posix, sep } from "node:path";
import { errorMessage, maxUploadEntries, uploadIndexLines } from "@mesolite/base";
import { linuxMode, linuxPath } from "@mesolite/net/archive";
import type { Listing, LocalEntry, LocalFiles, Upload } from "@mesolite/compose";
import { CommandError } from "../report.ts";

/** Every change uploads the whole archive, and every launch may copy it. */
const maxUploadBytes = 2 * 2 ** 30;
/** Tools create these on each computer. Python would also rewrite its cache, which would then conflict with every upload. */
const generatedNames: ReadonlySet<string> = new Set([".DS_Store", "__pycache__"]);

export const diskFiles: LocalFiles = {
  typeOf(path) {
    const stats = statOf(path);
    return stats && (stats.isFile() ? "file" : "directory");
  },
  // On other systems, the engine runs in a virtual machine, which hides the owners.
  ownerOf: (path) => (process.platform === "linux" && statOf(path)?.uid) || undefined,
  list,
  pack(listed): Upload {
    const entries = listed.map((entry) =>
      entry.type === "file" ? { ...entry, sha256: digestOf(contentOf(entry)).sha256 } : entry,
    );
    return { entries, ...digestOf(archiveOf(entries)) };
  },
  textsOf: ({ entries }) =>
    entries
      .filter(({ size = Infinity }) => size <= 64 * 1024)
      .slice(0, 100)
      .map((entry) => Buffer.concat([...contentOf(entry)]).toString()),
};

function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

function list(root: string, projectDirectory: string, excluded: readonly string[]): Listing {
  const ownUids = [0, process.getuid?.(), statOf(projectDirectory)?.uid];
  const entries: LocalEntry[] = [];
  let unreadable: string | undefined;
  let excess: string | undefined;
  let bytes = 0;
  const visit = (file: string, path: string): void => {
    if (excess !== undefined || excluded.includes(path)) return;
    try {
      const stats = path === "" ? statSync(file) : lstatSync(file);
      // Whether the group may write depends on the user's umask.
      const isOwn = ownUids.includes(stats.uid);
      const bits = linuxMode(file, stats);
      const mode = bits & (isOwn && (bits & 0o002) === 0 ? 0o1757 : 0o1777);
      const common = { path, mode, ...(!isOwn && { uid: stats.uid, gid: stats.gid }) };
      if (stats.isSymbolicLink()) entries.push({ ...common, type: "link", mode: 0o755, target: linuxPath(readlinkSync(file)) });
      else if (stats.isFile()) {
        accessSync(file, constants.R_OK);
        entries.push({ ...common, type: "file", size: stats.size, content: file });
        bytes += stats.size;
      } else if (stats.isDirectory()) {
        const hasProject = (projectDirectory + sep).startsWith(file + sep);
        const names = readdirSync(file).filter((name) => !generatedNames.has(name) && !(hasProject && name === ".git"));
        entries.push({ ...common, type: "directory" });
        for (const name of names.sort()) visit(join(file, name), posix.join(path, name));
      } else if (path === "") unreadable = path;
    } catch (error) {
      if (path !== "" || (error as NodeJS.ErrnoException).code !== "ENOENT") unreadable ??= path;
    }
    if (entries.length > maxUploadEntries) excess = `more than ${maxUploadEntries} files`;
    if (bytes > maxUploadBytes) excess = `more than ${maxUploadBytes / 2 ** 30} GiB`;
  };
  visit(root, "");
  return { entries, unreadable, excess };
}

/** @throws CommandError if a file no longer has the content that its entry describes */
export function* archiveOf(entries: readonly LocalEntry[]): Generator<Uint8Array> {
  yield Buffer.from([...uploadIndexLines(entries)].join(""));
  for (const entry of entries) yield* contentOf(entry);
}

function* contentOf({ content, size = 0, sha256 }: LocalEntry): Generator<Uint8Array> {
  if (typeof content !== "string") return yield* content ? [content] : [];
  const hash = createHash("sha256");
  let fd: number | undefined;
  try {
    fd = openSync(content, "r");
    for (let rest = size; rest > 0;) {
      const buffer = Buffer.allocUnsafe(Math.min(2 ** 18, rest));
      const chunk = buffer.subarray(0, readSync(fd, buffer));
      if (chunk.length === 0) throw new Error("another program is changing it");
      if (sha256 !== undefined) hash.update(chunk);
      rest -= chunk.length;
      yield chunk;
    }
    if (sha256 !== undefined && hash.digest("hex") !== sha256) throw new Error("another program is changing it");
  } catch (error) {
    throw new CommandError(`Cannot read ${content}: ${errorMessage(error)}`);
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

function digestOf(chunks: Iterable<Uint8Array>): Omit<Upload, "entries"> {
  const hash = createHash("sha256");
  let sizeBytes = 0;
  for (const chunk of chunks) {
    hash.update(chunk);
    sizeBytes += chunk.length;
  }
  return { sha256: hash.digest("hex"), sizeBytes };
}
