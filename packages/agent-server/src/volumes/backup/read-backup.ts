/** Restores data into a scratch directory, in order to verify a backup or to send a part of it to a client. */
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { lstat, mkdtemp, realpath } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { join } from "node:path";
import type { BackupRepository, DownloadTransfer, VerifyTransfer } from "@mesolite/base";
import { exportArchive } from "../archive/export-archive.ts";
import { type TransferContext, TransferError } from "../transfer-context.ts";
import { emptyVolume } from "../volume-scripts.ts";
import { restoreInto } from "./restore-volumes.ts";

/** Needs space for one volume at a time. The cache would hide metadata that the repository has lost. */
export async function verifyBackup(
  { volumes }: VerifyTransfer,
  repository: BackupRepository,
  context: TransferContext,
): Promise<void> {
  const path = await mkdtemp(`${await context.scratch()}/verify-`);
  for (const volume of volumes) {
    await emptyVolume(path, context.signal);
    await restoreInto([{ ...volume, path }], repository, context, ["--verify", "--no-cache"]);
  }
}

/** Sends a file as it is, and a directory as a tar file. */
export async function sendFromBackup(
  transfer: DownloadTransfer,
  repository: BackupRepository,
  response: ServerResponse,
  context: TransferContext,
): Promise<void> {
  const { signal } = context;
  const root = await realpath(await mkdtemp(`${await context.scratch()}/download-`));
  await restoreInto([{ ...transfer, path: root, only: transfer.path }], repository, context);
  const path = join(root, transfer.path);
  // No task can reach this directory, so it cannot change after the check.
  const found = (await realpath(path).catch(() => undefined)) === path ? await lstat(path) : undefined;
  if (found?.isDirectory()) return void response.write(await exportArchive(path, response, false, context));
  if (!found?.isFile())
    throw new TransferError(`The backup has no regular file or directory at ${transfer.path}. Links are not followed`);
  response.writeHead(200, { "Content-Type": "application/octet-stream" });
  const file = createReadStream(path, { signal });
  for await (const chunk of file) {
    context.progress(file.bytesRead, found.size);
    if (!response.write(chunk)) await once(response, "drain", { signal });
  }
}
