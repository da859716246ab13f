/**
 * Backups of the cluster in the backup repository. Agents can read and write the repository, so the whole archive is encrypted and
 * authenticated under the recovery passphrase.
 */
import { createHmac, randomBytes, subtle, type webcrypto } from "node:crypto";
import type { BackupRepository } from "@mesolite/base";
import { storeKeys } from "@mesolite/marathon";
import { clusterBackupTag, tagValues } from "@mesolite/marathon/volume-backups";
import {
  archiveKeyId,
  isFromUnconfirmedRebuild,
  listSnapshots,
  type RepositorySettings,
  ResticError,
  type ResticSnapshot,
  runRestic,
  signedTags,
  tagsToStore,
} from "@mesolite/service";
import type { ClusterKeys } from "../machine/machine-config.ts";
import { countDefinitions } from "./archive.ts";
import { BackupError } from "./backup-error.ts";
import { decryptText, encryptText, openWithPassphrase, recoveryPassphrase, signedArchive } from "./encrypted-keys.ts";
import type { Retention } from "../settings/backup-flags.ts";
import type { Snapshot } from "./stores.ts";

const fileName = "cluster.backup.encrypted";
const nonceBytes = 12;
/** Each attempt with the operator's own passphrase runs scrypt. */
const maxClusters = 20;

interface ReadableBackup extends ResticSnapshot {
  readonly recovery: string;
}

function keyOf(recovery: string): Promise<webcrypto.CryptoKey> {
  const key = Buffer.from(createHmac("sha256", recovery).update("archive").digest());
  return subtle.importKey("raw", key, "AES-GCM", false, ["encrypt", "decrypt"]);
}

interface DownloadedBackup {
  readonly archive: Uint8Array;
  readonly recovery: string;
  /** Names a newer backup that was skipped. */
  readonly note: string | undefined;
}

/** Marathon applies the retention, because it knows when no other backup is running. */
export async function uploadBackup(
  repository: RepositorySettings,
  liveKeys: ClusterKeys,
  snapshot: Snapshot,
  { recent, days, ...options }: Retention & Parameters<typeof runRestic>[2],
): Promise<void> {
  const keys = { ...liveKeys }; // A rotation updates the object in place.
  const [recovery, iv] = [recoveryPassphrase(keys), randomBytes(nonceBytes)];
  const archive = await signedArchive(snapshot, keys);
  const encrypted = await subtle.encrypt({ name: "AES-GCM", iv }, await keyOf(recovery), archive as Uint8Array<ArrayBuffer>);
  const { ownPassphrase: own } = repository;
  const values = {
    cluster: Buffer.from(snapshot.marathon.get(storeKeys.frameworkId) ?? [])
      .toString()
      .replaceAll('"', ""),
    name: encodeURIComponent(snapshot.state.name),
    key: archiveKeyId(recovery),
    definitions: await countDefinitions(snapshot.marathon),
    "keep-last": recent,
    "keep-daily": days,
    ...(own !== undefined && { recovery: await encryptText(recovery, clusterBackupTag, own) }),
  };
  const retired = (keys.retired ?? []).map((one) => `retired-key=${archiveKeyId(recoveryPassphrase(one))}`);
  const described = [clusterBackupTag, ...retired, ...Object.entries(values).map((entry) => entry.join("="))];
  const tags = tagsToStore(signedTags(repository, described, Date.now()), snapshot.state.rebuilds).map((tag) => `--tag=${tag}`);
  const args = ["backup", "--quiet", "--force", "--host=mesolite", "--stdin", `--stdin-filename=${fileName}`, ...tags];
  // The encrypted archive shares no pack with other backups. A restore needs only a readable index, whose damage a cache would hide.
  await runRestic(repository, args, { ...options, cacheDir: undefined, input: Buffer.concat([iv, Buffer.from(encrypted)]) });
}

/**
 * Returns the latest backup of the cluster that the repository's passphrase belongs to, with its recovery passphrase. Those of
 * unconfirmed rebuilds, which may be tests, count only if there is no other.
 * @param id the beginning of a snapshot's ID
 * @throws BackupError or ResticError
 */
export async function downloadBackup(repository: BackupRepository, id = ""): Promise<DownloadedBackup> {
  const { location, passphrase } = repository;
  const all = (await listSnapshots(repository)).filter(({ tags }) => tags.includes(clusterBackupTag));
  const confirmed = all.filter((one) => !isFromUnconfirmedRebuild(one));
  const ofConfirmed = id === "" ? await readableBackups(confirmed, passphrase) : [];
  const snapshots = ofConfirmed.length > 0 ? confirmed : all.filter((one) => one.id.startsWith(id));
  if (!snapshots[0]) throw new BackupError("notFound", `${location} has no backup of a cluster${id && ` with the ID ${id}`}`);
  const found = ofConfirmed.length > 0 ? ofConfirmed : await readableBackups(snapshots, passphrase);
  const chosen = found[0] ?? (id === "" ? undefined : await withRetiredKey(repository, snapshots[0], all));
  if (!chosen)
    throw new BackupError(
      "wrongPassphrase",
      `The passphrase opens ${location}, but none of its cluster backups. Use the cluster's recovery passphrase, or the previous one if no backup has followed a key rotation`,
    );
  const describe = (one: ResticSnapshot): string =>
    `${location}#${one.id.slice(0, 8)} for ${tagValues(one.tags, "name").join()} at ${new Date(one.timeMs).toISOString()}`;
  if (found.length > 1)
    throw new BackupError(
      "invalidBackup",
      `The repository has backups of several clusters. Use ${found.map(describe).join(", or ")}`,
    );
  const latest = snapshots.find((one) => isSameCluster(one, chosen)) ?? chosen;
  if (latest.id !== chosen.id)
    throw new BackupError(
      "wrongPassphrase",
      `The cluster's keys have changed, and its latest backup, ${describe(latest)}, has another recovery passphrase. Use that passphrase, or accept an older state with ${describe(chosen)}`,
    );
  const archive = await readArchive(repository, chosen).catch((error: unknown) => {
    if (!(error instanceof BackupError)) throw error;
    const earlier = all
      .slice(all.findIndex((one) => one.id === chosen.id) + 1)
      .filter((one) => isSameCluster(one, chosen) && (!isFromUnconfirmedRebuild(one) || isFromUnconfirmedRebuild(chosen)));
    const choices = earlier.slice(0, 3).map((one) => `--restore ${describe(one)}`);
    const advice = choices.length === 0 ? "There is no earlier one" : `To use an earlier one, pass ${choices.join(", or ")}`;
    throw new BackupError("invalidBackup", `${error.message}. ${advice}`);
  });
  const skipped = id === "" && all.find((one) => one.timeMs > chosen.timeMs && isSameCluster(one, chosen));
  const note = skipped
    ? `A rebuilt cluster that was never confirmed has a newer backup. If that was no test, use --restore ${describe(skipped)}`
    : undefined;
  return { archive, recovery: chosen.recovery, note };
}

function keyIdOf({ tags }: ResticSnapshot): string | undefined {
  return tagValues(tags, "key")[0];
}

function isSameCluster(a: ResticSnapshot, b: ResticSnapshot): boolean {
  const idsOf = (one: ResticSnapshot): unknown[] => [keyIdOf(one), ...tagValues(one.tags, "retired-key")];
  const ids = new Set(idsOf(a));
  return idsOf(b).some((id) => ids.has(id));
}

/** Returns the latest backup of each cluster among those that the passphrase decrypts. @param snapshots newest first */
async function readableBackups(snapshots: readonly ResticSnapshot[], passphrase: string): Promise<readonly ReadableBackup[]> {
  const latest = new Map(snapshots.toReversed().map((one) => [keyIdOf(one), one]));
  const direct = latest.get(archiveKeyId(passphrase));
  const found = direct ? [{ ...direct, recovery: passphrase }] : [];
  for (const snapshot of direct ? [] : snapshots.filter((one) => latest.get(keyIdOf(one)) === one).slice(0, maxClusters)) {
    if (found.some((one) => isSameCluster(one, snapshot))) continue;
    const [encrypted] = tagValues(snapshot.tags, "recovery");
    const recovery = encrypted && (await decryptText(encrypted, clusterBackupTag, passphrase));
    if (recovery) found.push({ ...snapshot, recovery });
  }
  return found;
}

/** Finds the passphrase of a backup from before a key rotation, among the keys in a later backup. */
async function withRetiredKey(
  repository: BackupRepository,
  snapshot: ResticSnapshot,
  all: readonly ResticSnapshot[],
): Promise<ReadableBackup | undefined> {
  const keyId = keyIdOf(snapshot);
  const successors = all.filter(({ tags }) => tags.includes(`retired-key=${keyId}`));
  const [later] = await readableBackups(successors, repository.passphrase);
  if (!later) return undefined;
  const { retired = [] } = (await openWithPassphrase(await readArchive(repository, later), later.recovery)).keys;
  const recovery = retired.map((one) => recoveryPassphrase(one)).find((one) => archiveKeyId(one) === keyId);
  return recovery === undefined ? undefined : { ...snapshot, recovery };
}

async function readArchive(repository: BackupRepository, { id, recovery }: ReadableBackup): Promise<Uint8Array> {
  const output = await runRestic(repository, ["dump", "--no-lock", id, `/${fileName}`]).catch((error: unknown) => {
    if (!(error instanceof ResticError) || (error.code !== "damaged" && error.code !== "failed")) throw error;
    const advice = "If only the index is damaged, `restic rebuild-index` repairs it";
    throw new BackupError("invalidBackup", `The backup ${id.slice(0, 8)} cannot be read. ${error.message}. ${advice}`);
  });
  const file = Buffer.from(output);
  const algorithm = { name: "AES-GCM", iv: file.subarray(0, nonceBytes) };
  const archive = await subtle.decrypt(algorithm, await keyOf(recovery), file.subarray(nonceBytes)).catch(() => {
    throw new BackupError("invalidBackup", `The backup ${id.slice(0, 8)} is damaged`);
  });
  return Buffer.from(archive);
}
