import type { BackupRepository, BackupTransfer } from "@mesolite/base";
import { completenessArgs, findLostFiles, rejectDamage } from "@mesolite/service";
import type { TransferContext } from "../transfer-context.ts";
import { backupVolumes } from "./backup-volumes.ts";
import { UnreadableFileError, withRestic } from "./run-restic.ts";

/**
 * Saves volumes unless the repository has lost data that the snapshot might refer to. The check comes first, so that a failure
 * pauses nothing and leaves no snapshot, which an agent may be unable to delete.
 * @returns the ID of the snapshot
 * @throws TransferError
 */
export function restorableBackup(
  transfer: BackupTransfer,
  repository: BackupRepository,
  context: TransferContext,
): Promise<string> {
  return withRestic(repository, context, async (start) => {
    const lost = await findLostFiles((args, onLine, stop) => {
      const restic = start({ args, volumes: [], onLine, onErrorLine: onLine });
      stop.addEventListener("abort", restic.stop);
      return restic.finished;
    });
    rejectDamage(repository, lost);
    try {
      return await backupVolumes(transfer, repository, context);
    } catch (error) {
      const parent = transfer.parentSnapshotId;
      if (!(error instanceof UnreadableFileError) || parent === undefined) throw error;
      // Older versions of restic report data that the parent has lost in the same words as a file that they cannot read.
      const { finished } = start({ args: completenessArgs([parent]), volumes: [] });
      if (
        await finished.then(
          () => true,
          () => false,
        )
      )
        throw error;
      return backupVolumes({ ...transfer, parentSnapshotId: undefined }, repository, context);
    }
  });
}
