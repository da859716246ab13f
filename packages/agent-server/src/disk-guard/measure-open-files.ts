/** Finds what `du` of a container's directories cannot: its files in host directories, and deleted files that are still open. */
import { lstat, readdir, readFile, readlink, stat } from "node:fs/promises";
import type { MeasuredStore } from "./find-fillers.ts";
import type { GuardedContainer } from "../eviction/evictable-containers.ts";

/** Limits the cost of a server with many connections. Log files usually have low numbers. */
const maxDescriptor = 256;

/**
 * Measures the files on the file system of `workDir` that the containers' processes have open for writing.
 * @param sinceMs a file that was created after this time counts as new
 */
export async function measureOpenFiles(
  containers: readonly GuardedContainer[],
  workDir: string,
  sinceMs: number,
): Promise<ReadonlyMap<string, MeasuredStore>> {
  const stores = new Map<string, MeasuredStore>();
  if (!containers.some(({ pid }) => pid)) return stores;
  const [{ dev }, children] = await Promise.all([stat(workDir), childrenByPid()]);
  for (const { pid: first, rootId: containerId, sandboxDir, volumePaths } of containers) {
    const pids = new Set(first ? [String(first)] : []);
    let writtenBytes = 0;
    for (const pid of pids) {
      for (const child of children.get(pid) ?? []) pids.add(child);
      writtenBytes += Number(/^wchar: (\d+)/m.exec(await readOrEmpty(`/proc/${pid}/io`))?.[1] ?? Infinity);
    }
    const measure = async (link: string): Promise<void> => {
      const [openFile, { mode }] = await Promise.all([readlink(link), lstat(link)]);
      const isMeasured =
        !openFile.endsWith(" (deleted)") && [sandboxDir, ...volumePaths].some((dir) => openFile.startsWith(`${dir}/`));
      if (isMeasured || !openFile.startsWith("/") || (mode & 0o200) === 0) return;
      const file = await stat(link);
      // Another process may write to the same file, so a container is charged no more than it has written in total.
      const used = Math.min(file.blocks * 512, writtenBytes);
      if (file.isFile() && file.dev === dev)
        stores.set(`${containerId} ${file.ino}`, { containerId, used, mayBeOld: file.birthtimeMs <= sinceMs, openFile });
    };
    for (const pid of pids) {
      const descriptors = (await readdir(`/proc/${pid}/fd`).catch(() => [])).filter((fd) => Number(fd) <= maxDescriptor);
      await Promise.allSettled(descriptors.map((fd) => measure(`/proc/${pid}/fd/${fd}`)));
    }
  }
  return stores;
}

/** A process also counts as a child of its session leader, which covers those whose parent has exited. */
async function childrenByPid(): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const children = new Map<string, Set<string>>();
  const add = async (pid: string): Promise<void> => {
    const text = await readOrEmpty(`/proc/${pid}/stat`);
    const [, parent = "", , session = ""] = text.slice(text.lastIndexOf(")") + 2).split(" ");
    for (const owner of [parent, session]) children.set(owner, (children.get(owner) ?? new Set<string>()).add(pid));
  };
  const pids = (await readdir("/proc")).filter((name) => /^\d+$/.test(name));
  while (pids.length > 0) await Promise.all(pids.splice(0, 32).map(add));
  return children;
}

function readOrEmpty(path: string): Promise<string> {
  return readFile(path, "utf8").catch(() => "");
}
