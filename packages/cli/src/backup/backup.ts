import { randomUUID } from "node:crypto";
import { access, constants, link, lstat, readFile, rename, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { buffer } from "node:stream/consumers";
import { bytesText } from "@mesolite/base";
import { errorMessage } from "@mesolite/base/error-message";
import type { ClusterClient } from "@mesolite/client";
import { openWithPassphrase } from "@mesolite/member-server";
import { syncDirectory } from "@mesolite/runtime/replace-file";
import { CommandError } from "../report.ts";
import { type Listing, table } from "../terminal/listing.ts";
import { print } from "../terminal/print.ts";
import { newPassphrase, type PassphraseOptions } from "./passphrase.ts";

export interface BackupOptions extends PassphraseOptions {
  readonly force?: true;
  readonly from?: string;
  readonly list?: true;
  readonly showPassphrase?: true;
}

/** Downloads a backup. The file appears only after its content has been read back from the disk and decrypted. */
export async function backUp(client: ClusterClient, file: string, options: BackupOptions): Promise<void> {
  const { force, from } = options;
  await checkTarget(file, force);
  const passphrase = await newPassphrase(options);
  const request = { body: { passphrase, from }, query: { encrypt: true }, isReadOnly: true };
  const archive = await buffer(await client.download("POST /backup", request));
  const draft = `${file}.${randomUUID()}.draft`;
  try {
    await writeFile(draft, archive, { flag: "wx", mode: 0o600, flush: true });
    const { backup } = await openWithPassphrase(await readFile(draft), passphrase);
    await (force ? rename(draft, file) : renameIfAbsent(draft, file));
    await syncDirectory(dirname(file)).catch(() => {}); // Some file systems cannot sync a directory.
    const subject = `the cluster ${backup.state.name} as of ${timeText(backup.createdAtMs)}`;
    await print(
      `Wrote and verified ${file} (${bytesText(archive.length)}): ${subject}.\nKeep the passphrase: "mesolite init --restore" needs it.\n`,
    );
    if ([...backup.marathon.keys()].some((key) => key.startsWith("artifacts/")))
      await print(
        "The backup has the names of artifacts, images and large project files, but not their content. Keep the originals.\n",
      );
  } catch (error) {
    throw new CommandError(`Cannot write ${file}: ${errorMessage(error)}`);
  } finally {
    await rm(draft, { force: true });
  }
}

export async function backupListing(client: ClusterClient, json: boolean): Promise<Listing> {
  const list = await client.call("GET /backups");
  const { machine, directory, backups } = list;
  const rows = backups.map(({ name, createdAtMs, bytes }) => [name, timeText(createdAtMs), bytesText(bytes)]);
  const hint = 'To use a copy of one after all masters are lost, you need the output of "mesolite backup --show-passphrase".';
  return {
    json: list,
    text: () => table(["NAME", "TIME", "SIZE"], rows) || `The master ${machine} has no backups in ${directory} yet.\n`,
    warnings: json || rows.length === 0 ? [] : [`The files are in ${directory} on the master ${machine}.`, hint],
  };
}

export async function showPassphrase(client: ClusterClient): Promise<void> {
  await print(`${(await client.call("GET /backup-passphrase")).passphrase}\n`);
}

export function timeText(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}

async function checkTarget(file: string, force: true | undefined): Promise<void> {
  const existing = await lstat(file).catch(() => undefined);
  if (existing && !existing.isFile())
    throw new CommandError(`${file} is not a regular file. Specify the name of the backup file`);
  if (existing && !force) throw new CommandError(`${file} already exists. Choose another name, or replace it with --force`);
  await access(dirname(file), constants.W_OK).catch((error: Error) => {
    throw new CommandError(`Cannot write ${file}: ${error.message}`);
  });
}

/** A link fails if the target has appeared in the meantime. File systems without links get a check and a rename instead. */
async function renameIfAbsent(draft: string, file: string): Promise<void> {
  try {
    await link(draft, file);
  } catch {
    await checkTarget(file, undefined);
    await rename(draft, file);
  }
}
