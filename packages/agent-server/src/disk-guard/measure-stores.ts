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

/** Measures what the containers store on the file system of `workDir`. Host paths are left out, because others write there too. */
export async function measureStores(
  containers: readonly GuardedContainer[],
  unit: DiskUnit,
  workDir: string,
  containerizer: Pick<Containerizer, "storage">,
): Promise<ReadonlyMap<string, MeasuredStore>> {
  const { dev } = await stat(workDir);
  const isOnDisk = async (path: string): Promise<boolean> => (await stat(path).catch(() => undefined))?.dev === dev;
  const stores = new Map<string, MeasuredStore>();
  const paths = new Map<string, Omit<MeasuredStore, "used">>();
  for (const { containerId: ownId, rootId: containerId, sandboxDir, volumePaths } of containers) {
    // The sandbox of a nested container is inside its parent's.
    const isElsewhere = ((await stat(sandboxDir).catch(() => undefined))?.dev ?? dev) !== dev;
    if (ownId === containerId && !isElsewhere) paths.set(sandboxDir, { containerId, mayBeOld: false });
    const engine = await containerizer.storage?.(ownId).catch(() => undefined);
    const layerBytes = engine && unit === "bytes" && (await isOnDisk(engine.dir)) ? engine.layerBytes : undefined;
    stores.set(ownId, { containerId, used: layerBytes, mayBeOld: false });
    for (const path of [...volumePaths, ...(engine ? [engine.dir, ...engine.volumePaths] : [])])
      if (await isOnDisk(path)) paths.set(path, { containerId, mayBeOld: true });
  }
  for (const all = [...paths]; all.length > 0;) {
    const batch = new Map(all.splice(0, pathsPerCall));
    const sizes = await du([...batch.keys()], unit);
    for (const [path, store] of batch) stores.set(path, { ...store, used: sizes.get(path) });
  }
  return stores;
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
