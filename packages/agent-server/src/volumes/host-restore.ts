/** Restores a host path beside itself, and then exchanges the directories. Either pass can be repeated after a crash. */
import { existsSync } from "node:fs";
import { mkdir, readFile, rename, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { type HostRestoreTransfer, volumesOf } from "@mesolite/base";
import { replaceFile, syncDirectory } from "@mesolite/runtime/replace-file";
import { isBelow, mountPoints, requirePlainDirectory, restoreMarker } from "./host-paths.ts";
import { type TransferContext, TransferError } from "./transfer-context.ts";
import { emptyVolume, isEmptyVolume, syncVolume } from "./volume-scripts.ts";

/** @param write fills an empty directory @throws TransferError */
export async function restoreHostPath(
  { path, key, isFinal }: HostRestoreTransfer,
  context: TransferContext,
  write: (directory: string) => Promise<void>,
): Promise<void> {
  const { workDir, signal } = context;
  requirePlainDirectory(workDir, path);
  const marker = restoreMarker(workDir, path);
  const partial = `${marker}.partial`;
  if (await mkdir(dirname(marker), { recursive: true })) await syncDirectory(workDir);
  const hasFiles = async (): Promise<boolean> => existsSync(path) && !(await isEmptyVolume(path));
  const block = async (): Promise<void> => {
    const volumes = [{ role: "", persistenceId: path, hostPath: path, path }];
    const allowLaunches = context.delayLaunches(volumes);
    const user = context.users(volumes).find(({ spec }) => volumesOf(spec).some(({ hostPath = "" }) => isBelow(hostPath, path)));
    if (user) throw new TransferError(`Task ${user.spec.taskId} still uses ${path}`, true);
    await replaceFile(partial, path, { durability: "full" });
    allowLaunches();
  };
  // A mount point cannot be renamed, so it is filled in place.
  const staged = mountPoints().includes(path) ? path : join(dirname(path), `.${basename(path)}.restoring`);
  const isStaged = (await readFile(marker, "utf8").catch(() => undefined)) === key;
  if (!isFinal) {
    if (isStaged) return;
    if (staged === path && !existsSync(partial) && (await hasFiles()))
      throw new TransferError(
        `${path} is a mount point, so its files cannot be kept beside it. Stop its apps, and move them away first`,
      );
    if (staged === path) await block();
    await replaceFile(marker, "", { durability: "full" });
    await mkdir(dirname(staged), { recursive: true });
    await mkdir(staged, { recursive: true, mode: 0o700 });
    requirePlainDirectory(workDir, staged);
    await emptyVolume(staged, signal);
    await write(staged).catch(async (error: unknown) => {
      await emptyVolume(staged, new AbortController().signal); // The disk may be full.
      throw error;
    });
    await syncVolume(staged, signal);
    return replaceFile(marker, key, { durability: "full" });
  }
  if (!isStaged) throw new TransferError(`Another restore of ${path} has started meanwhile`);
  if (staged !== path && existsSync(staged)) {
    await block();
    const aside = `${path}.replaced-${new Date().toISOString().replaceAll(/[-:]/g, "")}`;
    await rename(staged, path).catch(async (error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOTEMPTY" && error.code !== "EEXIST") throw error;
      await rename(path, aside);
      await rename(staged, path);
    });
    await syncDirectory(dirname(path));
  }
  await rm(partial, { force: true });
  await syncDirectory(dirname(marker));
}
