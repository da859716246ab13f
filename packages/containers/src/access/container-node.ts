/**
 * A container's files, seen from outside. The kernel would resolve an absolute link against the host's root, so every path is resolved
 * here, one name at a time. Each step holds a descriptor, so the container cannot redirect it by replacing a directory with a link.
 */
import { closeSync, constants, fstatSync, openSync, readFileSync, readlinkSync, statfsSync } from "node:fs";
import { bytesOf, existingChild, type FileNode } from "@mesolite/net/archive";

/** O_PATH refers to a file without opening it, which for a device could have effects. */
const pathOnly = 0o10_000_000;
/** The limit of Linux. */
const maxLinks = 40;
/** proc, sysfs, cgroup, cgroup2, debugfs and tracefs. Their files depend on the namespaces and the security profile of the reader. */
const virtualTypes = new Set([0x9fa0, 0x6265_6572, 0x27_e0eb, 0x6367_7270, 0x6462_6720, 0x7472_6163]);
const tmpfsType = 0x102_1994;

/** @param onMemoryWrite called before a write to a file system that is kept in memory */
export function containerNode(fd: number, onMemoryWrite: (bytes: number) => void, parentFd = fd): FileNode {
  const path = `/proc/self/fd/${fd}`;
  const stats = fstatSync(fd);
  const type = stats.isFile() || stats.isDirectory() ? statfsSync(path).type : 0;
  return {
    path,
    stats,
    isVirtual: virtualTypes.has(type),
    child: (name) => containerNode(openSync(bytesOf(`${path}/${name}`), pathOnly | constants.O_NOFOLLOW), onMemoryWrite, fd),
    isMountPoint: () => mountOf(fd) !== mountOf(parentFd),
    beforeWrite: (bytes) => (type === tmpfsType ? onMemoryWrite(bytes) : undefined),
    close: () => closeSync(fd),
  };
}

function mountOf(fd: number): string | undefined {
  return /^mnt_id:.*/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, "latin1"))?.[0];
}

interface Resolved {
  readonly directory: FileNode;
  /** The entry in `directory`, which may not exist. Undefined if the path names the directory itself. */
  readonly name?: string;
}

/** Resolves a path as a process with this root directory would. The nodes stay open until the process exits. */
export function resolveIn(root: FileNode, path: string): Resolved {
  const directories: FileNode[] = [];
  const pending = partsOf(path);
  let links = 0;
  for (let name = pending.shift(); name !== undefined; name = pending.shift()) {
    if (name === "..") {
      directories.pop()?.close();
      continue;
    }
    const directory = directories.at(-1) ?? root;
    const node = existingChild(directory, name);
    if (node?.isVirtual) throw new Error("the files of the kernel, as in /proc and /sys, cannot be copied");
    if (node?.stats.isDirectory()) directories.push(node);
    else if (node?.stats.isSymbolicLink()) {
      if (++links > maxLinks) throw new Error("too many levels of symbolic links");
      const target = readlinkSync(bytesOf(`${directory.path}/${name}`), "latin1");
      if (target.startsWith("/")) for (const left of directories.splice(0)) left.close();
      pending.unshift(...partsOf(target));
    } else if (pending.length === 0) return { directory, name };
    else throw new Error(node ? "not a directory" : "no such file or directory");
  }
  return { directory: directories.at(-1) ?? root };
}

function partsOf(path: string): string[] {
  return path.split("/").filter((part) => part !== "" && part !== ".");
}
