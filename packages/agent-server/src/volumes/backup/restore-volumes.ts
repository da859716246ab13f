import { readFile, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import type { BackupRepository, RestoreTransfer, SavedData } from "@mesolite/base";
import { type TransferContext, TransferError } from "../transfer-context.ts";
import { withRestic } from "./run-restic.ts";

/** restic succeeds if a snapshot lacks a path. The target directory then still has this time. */
const untouched = new Date(12_345_000);

/** Fills empty volumes from snapshots. @throws TransferError */
export function restoreVolumes(transfer: RestoreTransfer, repository: BackupRepository, context: TransferContext): Promise<void> {
  return restoreInto(
    transfer.volumes.map((one) => ({ ...one, path: context.volume(one.to).path })),
    repository,
    context,
  );
}

interface Destination extends SavedData {
  /** An empty directory. */
  readonly path: string;
  /** Restores only this file or directory of the volume. */
  readonly only?: string;
}

/** @param flags further options of restic @throws TransferError */
export function restoreInto(
  destinations: readonly Destination[],
  repository: BackupRepository,
  context: TransferContext,
  flags: readonly string[] = [],
): Promise<void> {
  return withRestic(repository, context, async (start) => {
    let help = "";
    await start({ args: ["restore", "--help"], volumes: [], onLine: (line) => (help += line) }).finished;
    let doneBytes = 0;
    for (const { snapshotId, name, path, only = "" } of destinations) {
      await utimes(path, untouched, untouched);
      const options = [
        ...flags,
        "--no-lock",
        "--target=/",
        `--include=/volumes/${join(name, only).replace(/[\\*?[]/g, "\\$&")}`,
        ...(help.includes("--sparse") ? ["--sparse"] : []),
      ];
      const { pid, finished } = start({
        args: ["restore", ...options, "--", snapshotId],
        volumes: [{ name, path, isWritable: true }],
      });
      const earlierBytes = doneBytes;
      // Before version 0.16, restic reports no progress for a restore.
      const report = (io: string): void =>
        context.progress((doneBytes = earlierBytes + Number(/^wchar: (\d+)/m.exec(io)?.[1] ?? 0)));
      const timer = setInterval(() => void readFile(`/proc/${pid}/io`, "latin1").then(report, () => {}), 500);
      await finished.finally(() => clearInterval(timer));
      if ((await stat(path)).mtimeMs === untouched.getTime())
        throw new TransferError(
          `Backup ${snapshotId.slice(0, 8)} does not contain ${only && `${only} in `}the volume ${name}${only && ". A path starts at the root of the volume"}`,
        );
    }
  });
}
