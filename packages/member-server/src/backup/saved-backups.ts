/** The backups that a master machine keeps in its directory. Their keys are encrypted under the recovery passphrase. */
import { createReadStream } from "node:fs";
import { mkdir, readdir, readFile, rm, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { type SavedBackup, unconfirmedRebuild } from "@mesolite/api";
import { machineUrl, mastersOf } from "@mesolite/membership";
import type { Layout } from "../machine/layout.ts";
import { writeFileAtomically, writeIfChanged } from "../machine/machine-files.ts";
import type { MemberContext } from "../member-context.ts";
import type { Retention } from "../settings/backup-flags.ts";
import { countDefinitions, maxHeaderBytes, recordedDefinitions } from "./archive.ts";
import { BackupError } from "./backup-error.ts";
import { recoveryPassphrase, signedArchive } from "./encrypted-keys.ts";
import type { Snapshot } from "./stores.ts";

type Kind = SavedBackup["kind"];

/** Other files in the directory belong to the operator, and are never deleted. */
const namePattern = /^(scheduled|before-restore|before-deletion)-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d\.\d{3})Z\.backup$/;
const draftPattern = /^(.+)\.[0-9a-f-]{36}\.draft$/;
/** A draft of this age was left by a daemon that was killed. */
const maxDraftAgeMs = 600_000;
const beforeDeletionRetention: Retention = { recent: 10, days: 0 };

/** Saves a backup, and then deletes those of its kind that the retention does not cover. Returns its name. */
export async function saveBackup(context: MemberContext, snapshot: Snapshot, kind: Kind, retention: Retention): Promise<string> {
  const { layout, keys } = context;
  const name = `${kind}-${new Date(snapshot.createdAtMs).toISOString().replaceAll(/[-:]/g, "")}.backup`;
  const archive = await signedArchive(snapshot, keys);
  await mkdir(layout.backups, { recursive: true, mode: 0o700 });
  await deleteDrafts(layout);
  // This frees space if the operator has lowered the retention because the disk is full.
  await deleteExpired(context, kind, retention);
  await checkSpace(layout, archive.length + (retention.reservedBytes ?? 0));
  if (kind === "scheduled") await keepPreviousIfEmptied(context, snapshot);
  await writeIfChanged(layout.backupPassphrase, `${recoveryPassphrase(keys)}\n`);
  await writeFileAtomically(join(layout.backups, name), archive);
  await deleteExpired(context, kind, retention, name);
  return name;
}

async function checkSpace({ backups }: Layout, neededBytes: number): Promise<void> {
  const { bavail, bsize, blocks } = await statfs(backups);
  // Some network file systems report no sizes.
  if (blocks === 0 || bavail * bsize >= neededBytes) return;
  // The message leaves out the free space, because it is logged again whenever it changes.
  throw new Error(`the disk has less than ${Math.ceil(neededBytes / 2 ** 20)} MiB of free space`);
}

/**
 * Copies the previous scheduled backup if the number of apps, pods, jobs and secrets has at least halved since. Otherwise the
 * backups of a cluster that was emptied by accident would replace all useful ones.
 */
async function keepPreviousIfEmptied(context: MemberContext, snapshot: Snapshot): Promise<void> {
  const { layout, log } = context;
  const backups = await listBackups(layout);
  const previous = backups.find(({ kind, createdAtMs }) => kind === "scheduled" && createdAtMs < snapshot.createdAtMs);
  if (!previous) return;
  const path = join(layout.backups, previous.name);
  // An unreadable file must not prevent new backups.
  const before = await buffer(createReadStream(path, { end: maxHeaderBytes })).then(recordedDefinitions, () => undefined);
  const now = await countDefinitions(snapshot.marathon);
  if (!before || now > before / 2) return;
  const name = await keepBackup(context, previous.name);
  log.warn(
    `The number of apps, pods, jobs and secrets has dropped from ${before} to ${now}. The previous backup is kept as ${name}`,
  );
}

/** Copies a scheduled backup, so that later ones do not displace it. Returns the name of the copy. */
export async function keepBackup(context: MemberContext, scheduled: string): Promise<string> {
  const { layout } = context;
  const name = scheduled.replace("scheduled", "before-deletion");
  await writeFileAtomically(join(layout.backups, name), await readFile(join(layout.backups, scheduled)));
  await deleteExpired(context, "before-deletion", beforeDeletionRetention, name);
  return name;
}

/** @param newName a backup that is kept in any case. It is not the most recent one if the clock was set back */
async function deleteExpired(
  { layout, store }: MemberContext,
  kind: Kind,
  retention: Retention,
  newName?: string,
): Promise<void> {
  if (unconfirmedRebuild(store.current.rebuilds)) return;
  const ofKind = (await listBackups(layout)).filter((backup) => backup.kind === kind);
  for (const { name } of expired(ofKind, retention)) if (name !== newName) await rm(join(layout.backups, name), { force: true });
}

/**
 * Backups with a time in the future, from a clock that was ahead, are counted separately, so that they displace no newer ones.
 * @param backups newest first
 */
export function expired<T extends Pick<SavedBackup, "createdAtMs">>(backups: readonly T[], { recent, days }: Retention): T[] {
  const nowMs = Date.now();
  return [true, false].flatMap((isInFuture) => {
    const seenDays = new Set<number>();
    const group = backups.filter(({ createdAtMs }) => createdAtMs > nowMs === isInFuture);
    return group.filter(({ createdAtMs }, index) => {
      const isLastOfDay = seenDays.size !== seenDays.add(Math.floor(createdAtMs / 86_400_000)).size;
      return index >= recent && !(isLastOfDay && seenDays.size <= days);
    });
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
export async function readSavedBackup({ layout, config, store }: MemberContext, name: string): Promise<Buffer> {
  const archive = namePattern.test(name) ? await readFile(join(layout.backups, name)).catch(ifMissing) : undefined;
  if (archive) return archive;
  const others = mastersOf(store.current).filter(({ id }) => id !== config.id);
  const flags = others.map((machine) => `--marathon ${machineUrl(machine, "marathon")} for ${machine.name}`);
  const hint = others.length === 0 ? "" : `. To use another master, add ${flags.join(", or ")}`;
  throw new BackupError(
    "notFound",
    `The master ${config.name} has no backup named ${JSON.stringify(name)}. Each master keeps its own; see \`mesolite backup --list\`${hint}`,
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
