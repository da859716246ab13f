import { closeSync, opendirSync, openSync, readlinkSync, readSync } from "node:fs";
import { existingChild, fileErrorText, type FileNode, maxDepth } from "./file-node.ts";
import { bytesOf, type TarEntry } from "./tar.ts";
import { linuxMode, linuxPath } from "./linux-metadata.ts";

/** @param isError false for a socket, a device or the like, which has no content to copy */
export type OnSkip = (message: string, isError: boolean) => void;

/**
 * Lists a file or directory as the entries of an archive. Links in a directory are not followed.
 * @param name the name of `top` in the archive
 * @throws if `top` cannot be read. Other entries that cannot be read are skipped.
 */
export function packTree(
  top: FileNode,
  name: string,
  onSkip: OnSkip,
  isExcluded?: (path: string, isDirectory: boolean) => boolean,
): Generator<TarEntry> {
  const buffer = Buffer.alloc(256 * 1024);
  const skip = (path: string, why: string, isError = true): void => onSkip(`${bytesOf(path).toString()}: ${why}`, isError);

  function* content(fd: number, size: number, path: string): Generator<Uint8Array> {
    let hasShrunk = false;
    for (let left = size; left > 0;) {
      const piece = buffer.subarray(0, left);
      const length: number = hasShrunk ? 0 : readSync(fd, piece);
      hasShrunk = length === 0;
      yield hasShrunk ? piece.fill(0) : piece.subarray(0, length);
      left -= length || piece.length;
    }
    if (hasShrunk) skip(path, "the file shrank while it was read, so its copy ends with zeros");
  }

  function* file(node: FileNode, path: string): Generator<TarEntry> {
    const fd = openSync(bytesOf(node.path), "r");
    try {
      yield { ...entryOf(node, "file", path), size: node.stats.size, content: content(fd, node.stats.size, path) };
    } finally {
      closeSync(fd);
    }
  }

  function* directory(node: FileNode, path: string): Generator<TarEntry> {
    if (path.split("/").length >= maxDepth) throw new Error(`more than ${maxDepth} levels of directories`);
    const listing = opendirSync(bytesOf(node.path), { encoding: "latin1" });
    try {
      yield entryOf(node, "directory", path);
      for (let one = listing.readSync(); one; one = listing.readSync()) yield* child(node, one.name, `${path}/${one.name}`);
    } finally {
      listing.closeSync();
    }
  }

  function* child(parent: FileNode, own: string, path: string): Generator<TarEntry> {
    let node: FileNode | undefined;
    try {
      node = existingChild(parent, own);
      if (!node || isExcluded?.(path, node.stats.isDirectory())) return;
      if (node.stats.isSymbolicLink())
        yield { ...entryOf(node, "symlink", path), target: linuxPath(readlinkSync(bytesOf(`${parent.path}/${own}`), "latin1")) };
      else if (isSpecial(node)) skip(path, specialText, false);
      else yield* (node.stats.isFile() ? file : directory)(node, path);
    } catch (error) {
      skip(path, fileErrorText(error));
    } finally {
      node?.close();
    }
  }

  if (isSpecial(top)) throw new Error(specialText);
  return (top.stats.isFile() ? file : directory)(top, name);
}

const specialText = "not a regular file or directory";

function isSpecial({ stats, isVirtual }: FileNode): boolean {
  return isVirtual === true || !(stats.isFile() || stats.isDirectory());
}

function entryOf(node: FileNode, type: TarEntry["type"], path: string): TarEntry {
  const { uid, gid, mtimeMs } = node.stats;
  const mode = linuxMode(bytesOf(node.path), node.stats);
  const mtimeSec = Math.min(Math.max(0, Math.floor(mtimeMs / 1000)), Number.MAX_SAFE_INTEGER);
  return { type, path, target: "", mode: mode & 0o1777, uid, gid, mtimeSec, size: 0, content: [] };
}

/** Returns the name under which a source is copied into a directory. As with `cp`, `dir/.` stands for the contents of `dir`. */
export function copiedName(source: string): string {
  const name = source.split("/").findLast((part) => part !== "") ?? ".";
  return name === ".." ? "." : name;
}
