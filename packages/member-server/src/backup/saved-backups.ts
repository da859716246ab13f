/** The backups that a master machine keeps in its directory. Their keys are encrypted under the recovery passphrase. */
import { mkdir, readdir, readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { SavedBackup } from "@mesolite/api";
import type { Layout } from "../machine/layout.ts";
import { writeFileAtomically, writeIfChanged } from "../machine/machine-files.ts";
import type { MemberContext } from "../member-context.ts";
import { encodeArchive } from "./archive.ts";
import { BackupError } from "./backup-error.ts";
import { encryptKeys, recoveryPassphrase } from "./encrypted-keys.ts";
import type { Snapshot } from "./stores.ts";

type Kind = SavedBackup["kind"];

export interface Retention {
  /** The number of most recent backups to keep. */
  readonly recent: number;
  /** The number of days for which to keep the last backup of the day, in UTC. Days without a backup do not count. */
  readonly days: number;
}

/** Other files in the directory belong to the operator, and are never deleted. */
const namePattern = /^(scheduled|before-restore)-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d\.\d{3})Z\.backup$/;
const draftPattern = /^(.+)\.[0-9a-f-]{36}\.draft$/;
/** A draft of this age was left by a daemon that was killed. */
const maxDraftAgeMs = 600_000;

/** Saves a backup, and then deletes those of its kind that the retention does not cover. Returns its name. */
export async function saveBackup(
  { layout, keys }: MemberContext,
  snapshot: Snapshot,
  kind: Kind,
  retention: Retention,
): Promise<string> {
  const name = `${kind}-${new Date(snapshot.createdAtMs).toISOString().replaceAll(/[-:]/g, "")}.backup`;
  const passphrase = recoveryPassphrase(keys);
  const encryptedKeys = await encryptKeys(keys, snapshot.state.clusterId, passphrase);
  const archive = await encodeArchive({ ...snapshot, encryptedKeys, hasRecoveryPassphrase: true });
  await mkdir(layout.backups, { recursive: true, mode: 0o700 });
  await deleteDrafts(layout);
  await writeIfChanged(layout.backupPassphrase, `${passphrase}\n`);
  await writeFileAtomically(join(layout.backups, name), archive);
  const ofKind = (await listBackups(layout)).filter((backup) => backup.kind === kind);
  // The new backup is not the most recent one if the clock was set back.
  for (const old of expired(ofKind, retention)) if (old.name !== name) await rm(join(layout.backups, old.name), { force: true });
  return name;
}

/** @param backups newest first */
export function expired<T extends Pick<SavedBackup, "createdAtMs">>(backups: readonly T[], { recent, days }: Retention): T[] {
  const seenDays = new Set<number>();
  return backups.filter(({ createdAtMs }, index) => {
    const isLastOfDay = seenDays.size !== seenDays.add(Math.floor(createdAtMs / 86_400_000)).size;
    return index >= recent && !(isLastOfDay && seenDays.size <= days);
  });
}

/** Returns the backups, newest first. */
export async function listBackups(layout: Layout): Promise<SavedBackup[]> {
  const backups: SavedBackup[] = [];
  for (const name of (await readdir(layout.backups).catch(ifMissing)) ?? []) {
    const [, kind, year, month, day, hour, minute, second] = namePattern.exec(name) ?? [];
    const createdAtMs = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
    const file = kind !== undefined && !Number.isNaN(createdAtMs) && (await stat(join(layout.backups, name)).catch(ifMissing));
    if (file) backups.push({ name, kind: kind as Kind, createdAtMs, bytes: file.size });
  }
  return backups.sort((a, b) => b.createdAtMs - a.createdAtMs);
}

/** @throws BackupError `notFound` */
export async function readSavedBackup({ layout, config }: MemberContext, name: string): Promise<Buffer> {
  const archive = namePattern.test(name) ? await readFile(join(layout.backups, name)).catch(ifMissing) : undefined;
  if (archive) return archive;
  throw new BackupError(
    "notFound",
    `The master ${config.name} has no backup named ${JSON.stringify(name)}. Each master keeps its own; see \`mesolite backup --list\``,
  );
}

async function deleteDrafts({ backups }: Layout): Promise<void> {
  for (const name of await readdir(backups)) {
    if (!namePattern.test(draftPattern.exec(name)?.[1] ?? "")) continue;
    const file = await stat(join(backups, name)).catch(ifMissing);
    if (file && Date.now() - file.mtimeMs > maxDraftAgeMs) await rm(join(backups, name), { force: true });
  }
}

export function ifMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
  throw error;
}
