import { execFile } from "node:child_process";
import { stat } from "node:fs/promises";
import type { Containerizer } from "@mesolite/containers";
import type { GuardedContainer } from "../eviction/evictable-containers.ts";
import type { MeasuredStore } from "./find-fillers.ts";

export type DiskUnit = "bytes" | "inodes";

/** Keeps a command line of `du` far below the kernel's limit. */
const pathsPerCall = 200;
/** Enough for millions of files. The directories that remain count as not measured. */
const timeoutMs = 60_000;

/**
 * Measures what the containers store. Host paths are left out, because others write there too.
 * @param workDir restricts the measurement to this directory's file system
 */
export async function measureStores(
  containers: readonly GuardedContainer[],
  unit: DiskUnit,
  workDir: string | undefined,
  containerizer: Pick<Containerizer, "storage">,
): Promise<ReadonlyMap<string, MeasuredStore>> {
  const dev = workDir === undefined ? undefined : (await stat(workDir)).dev;
  const isOnDisk = async (path: string): Promise<boolean> =>
    dev === undefined || (await stat(path).catch(() => undefined))?.dev === dev;
  const stores = new Map<string, MeasuredStore>();
  const paths = new Map<string, Omit<MeasuredStore, "used">>();
  for (const { containerId: ownId, rootId: containerId, sandboxDir, volumePaths } of containers) {
    // The sandbox of a nested container is inside its parent's.
    const isElsewhere = dev !== undefined && ((await stat(sandboxDir).catch(() => undefined))?.dev ?? dev) !== dev;
    if (ownId === containerId && !isElsewhere) paths.set(sandboxDir, { containerId, mayBeOld: false });
    const engine = await containerizer.storage?.(ownId).catch(() => undefined);
    const layerBytes = engine && unit === "bytes" && (await isOnDisk(engine.layerDir)) ? engine.layerBytes : undefined;
    stores.set(ownId, { containerId, used: layerBytes, mayBeOld: false });
    for (const path of [...volumePaths, ...(engine ? [engine.dir, ...engine.volumePaths] : [])])
      if (await isOnDisk(path)) paths.set(path, { containerId, mayBeOld: true });
  }
  const sizes = await measurePaths([...paths.keys()], unit);
  for (const [path, store] of paths) stores.set(path, { ...store, used: sizes.get(path) });
  return stores;
}

export async function measurePaths(paths: readonly string[], unit: DiskUnit): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  for (let start = 0; start < paths.length; start += pathsPerCall)
    for (const [path, size] of await du(paths.slice(start, start + pathsPerCall), unit)) sizes.set(path, size);
  return sizes;
}

/** Unlike the disk isolator's `du`, this one runs at normal priority, because it races against the writer. */
function du(paths: readonly string[], unit: DiskUnit): Promise<ReadonlyMap<string, number>> {
  const args = ["-c", 'exec du "$@" 2> /dev/null', "du", "-sx", unit === "bytes" ? "-k" : "--inodes", "--", ...paths];
  return new Promise((resolve) => {
    // The exit status is ignored, because it is 1 whenever a file disappears during the scan.
    execFile("/bin/sh", args, { timeout: timeoutMs }, (_error, output) => {
      const lines = [...output.matchAll(/^(\d+)\t(.*)$/gm)];
      resolve(new Map(lines.map(([, amount, path = ""]) => [path, Number(amount) * (unit === "bytes" ? 1024 : 1)])));
    });
  });
}
