import { readFile, stat, utimes } from "node:fs/promises";
import type { BackupRepository, RestoreTransfer } from "@mesolite/base";
import { type TransferContext, TransferError } from "../transfer-context.ts";
import { withRestic } from "./run-restic.ts";

/** restic succeeds if a snapshot lacks a path. The target directory then still has this time. */
const untouched = new Date(12_345_000);

/** Fills empty volumes from snapshots. @throws TransferError */
export function restoreVolumes(transfer: RestoreTransfer, repository: BackupRepository, context: TransferContext): Promise<void> {
  return withRestic(repository, context, async (start) => {
    let help = "";
    await start({ args: ["restore", "--help"], volumes: [], onLine: (line) => (help += line) }).finished;
    let doneBytes = 0;
    for (const { snapshotId, name, to } of transfer.volumes) {
      const { path } = context.volume(to);
      await utimes(path, untouched, untouched);
      const options = [
        "--no-lock",
        "--target=/",
        `--include=/volumes/${name.replace(/[\\*?[]/g, "\\$&")}`,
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
        throw new TransferError(`Backup ${snapshotId.slice(0, 8)} does not contain the volume ${name}`);
    }
  });
}
