import { hash } from "node:crypto";
import type { BackupRepository } from "@mesolite/base";
import { ResticError } from "../restic.ts";
import { checkRunner, type DamagedFiles, findLostFiles } from "./find-damage.ts";
import { openStorage } from "./open-storage.ts";
import { type ResticOptions, runRestic } from "./run-restic.ts";
import { type IndexedBlob, type MasterKey, salvagePack } from "./salvage-pack.ts";

type Run = (...args: readonly string[]) => Promise<string>;

/**
 * Makes the index list exactly the data that is intact, so that later backups store the rest again. It changes no snapshot, and deletes
 * a corrupt pack only when the index has a verified copy of its intact blobs. It can be interrupted and repeated.
 */
export async function repairRepository(repository: BackupRepository, files: DamagedFiles, options: ResticOptions): Promise<void> {
  const run: Run = async (...args) => String(await runRestic(repository, args, { ...options, cacheDir: undefined }));
  const storage = openStorage(repository, options.signal);
  const pathOf = (id: string): string => `data/${id.slice(0, 2)}/${id}`;
  await run("unlock");
  if ((await list(run, "locks")).length > 0)
    throw new ResticError("locked", `The backup repository ${repository.location} is in use`);
  const badIndexes = [...files].flatMap(([id, fault]) => (fault === "badIndex" ? id : []));
  if (badIndexes.length > 0) {
    // An unreadable index file hides damaged packs, which must be salvaged while the other index files still describe them.
    for (const id of badIndexes) await storage.remove(`index/${id}`);
    files = new Map([...files, ...(await findLostFiles(checkRunner(repository, options)))]);
  }
  const replaced: string[] = [];
  let key: MasterKey | undefined;
  for await (const { id, blobs } of salvageablePacks(run, files)) {
    const damaged = await storage.read(pathOf(id));
    if (hash("sha256", damaged) === id) continue;
    if (!damaged.equals(await storage.read(pathOf(id))))
      throw new Error(`The pack ${id.slice(0, 8)} differs each time it is read`);
    key ??= JSON.parse(await run("cat", "masterkey", "--no-lock", "--quiet")) as MasterKey;
    const pack = await salvagePack(damaged, blobs, key);
    if (pack) {
      const path = pathOf(hash("sha256", pack));
      const isStored = async (): Promise<boolean> => pack.equals(await storage.read(path));
      if (!(await isStored().catch(() => false))) await storage.write(path, pack);
      if (!(await isStored())) throw new Error(`The storage has damaged the new file ${path}`);
      if (path === pathOf(id)) continue;
    }
    // restic drops a truncated pack from the index by itself.
    if (files.get(id) === "corrupt") replaced.push(id);
  }
  await run("rebuild-index");
  for (const id of replaced) await storage.remove(pathOf(id));
  if (replaced.length > 0) await run("rebuild-index");
}

interface IndexedPack {
  readonly id: string;
  readonly blobs: readonly IndexedBlob[];
}

async function* salvageablePacks(run: Run, files: DamagedFiles): AsyncGenerator<IndexedPack> {
  const wanted = new Set([...files].flatMap(([id, fault]) => (fault === "corrupt" || fault === "truncated" ? id : [])));
  for (const index of wanted.size === 0 ? [] : await list(run, "index")) {
    const { packs } = JSON.parse(await run("cat", "index", index, "--no-lock", "--quiet")) as { packs: IndexedPack[] | null };
    yield* (packs ?? []).filter(({ id }) => wanted.delete(id));
    if (wanted.size === 0) return;
  }
}

async function list(run: Run, type: string): Promise<readonly string[]> {
  return (await run("list", type, "--no-lock")).match(/^[\da-f]{64}$/gm) ?? [];
}
