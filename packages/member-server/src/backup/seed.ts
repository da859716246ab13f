/** `mesolite init --restore`: rebuilds a cluster whose masters are all lost. */
import { readFile, rm } from "node:fs/promises";
import type { Machine } from "@mesolite/api";
import { openZkStore, type Put, ZkSessions } from "@mesolite/coordination";
import { restoredStore, storeKeys } from "@mesolite/marathon";
import type { VolumeRecovery } from "@mesolite/marathon/volume-backups";
import { restoredEntry, restoredMark } from "@mesolite/master";
import { type ClusterState, restoredState } from "@mesolite/membership";
import { forEachInSlices, type Log } from "@mesolite/runtime";
import type { Layout } from "../machine/layout.ts";
import type { ClusterKeys } from "../machine/machine-config.ts";
import { makeMachineDirectories, writeFileAtomically } from "../machine/machine-files.ts";
import type { ZooKeeperAccess } from "../member-context.ts";
import { type Backup, decodeArchive, encodeArchive } from "./archive.ts";
import { openWithPassphrase } from "./encrypted-keys.ts";
import { ifMissing } from "./saved-backups.ts";
import { readStore, recordOf, type Snapshot, storeAddress, type StoreName } from "./stores.ts";

export interface RestoredCluster {
  readonly keys: ClusterKeys;
  /** The state without masters. `createCluster` adds this machine. */
  readonly state: ClusterState;
  readonly createdAtMs: number;
  /** The revision of the state in the backup. */
  readonly revision: number;
  readonly lostMasters: readonly Machine[];
  readonly isSigned: boolean;
  /** Leaves the stores for {@link applySeed}. Call it before `createCluster`, so that no daemon can start without them. */
  saveStores(layout: Layout): Promise<void>;
}

/**
 * Verifies and decrypts a backup. It writes nothing.
 * @throws BackupError `invalidBackup` or `wrongPassphrase`
 */
export async function seedFromBackup(archive: Uint8Array, passphrase: string): Promise<RestoredCluster> {
  const { backup, keys } = await openWithPassphrase(archive, passphrase);
  const { state, createdAtMs } = backup;
  const lostMasters = mastersOf(state);
  return {
    keys,
    state: restoredState(state, Date.now()),
    createdAtMs,
    revision: state.revision,
    lostMasters,
    isSigned: backup.signature !== undefined,
    async saveStores(layout) {
      await makeMachineDirectories(layout);
      await writeFileAtomically(layout.seedStores, await encodeArchive(backup));
    },
  };
}

/** Leaves the stores of an adopted cluster for {@link applySeed}. An archive without keys is no backup, so it is written unchanged. */
export async function saveAdoptedStores(layout: Layout, snapshot: Snapshot): Promise<void> {
  const archive = await encodeArchive({ ...snapshot, encryptedKeys: "", hasRecoveryPassphrase: false });
  await writeFileAtomically(layout.seedStores, archive);
}

export interface SeedParts {
  readonly layout: Layout;
  readonly clusterId: string;
  /** The machines of the restored cluster. The masters of the backup that are not among them are lost. */
  readonly machines?: readonly Machine[];
  readonly zookeeper: ZooKeeperAccess;
  readonly log: Log;
}

/**
 * Writes the stores that `init --restore` left in the machine's directory to ZooKeeper, if there are any. The master and Marathon
 * must not start before it has succeeded. After a failure or a crash, call it again.
 */
export async function applySeed(parts: SeedParts): Promise<void> {
  const archive = await readFile(parts.layout.seedStores).catch(ifMissing);
  if (!archive) return;
  const backup = await decodeArchive(archive);
  // The file may be left from an interrupted `init --restore` that was followed by a plain `init`.
  if (backup.state.clusterId !== parts.clusterId) return rm(parts.layout.seedStores);
  if (backup.encryptedKeys === "") {
    for (const name of ["marathon", "master"] as const)
      await seedStore(
        parts,
        name,
        [...backup[name]].map(([key, value]) => ({ key, value })),
        [],
      );
    parts.log.info("Copied the state of the adopted cluster");
    return rm(parts.layout.seedStores);
  }
  await seedStore(parts, "marathon", await marathonPuts(backup), recoveryMarks(backup, parts.machines ?? []));
  await seedStore(parts, "master", await masterPuts(backup, parts.machines ?? []), [restoredMark]);
  await rm(parts.layout.seedStores);
  parts.log.info(`Restored the backup of ${new Date(backup.createdAtMs).toISOString()}`);
}

/**
 * A store that has content keeps it. Either an earlier attempt wrote it, in one commit, or it is in an external ensemble that
 * survived the masters and is newer than the backup.
 * @param marks written in either case
 */
export async function seedStore(
  { zookeeper, log }: Pick<SeedParts, "zookeeper" | "log">,
  name: StoreName,
  content: readonly Put[],
  marks: readonly Put[],
): Promise<void> {
  const isEmpty = (await readStore(zookeeper, name)).size === 0;
  if (!isEmpty) log.info(`ZooKeeper already has the ${name} state, which is kept`);
  const puts = isEmpty ? [...content, ...marks] : marks;
  if (puts.length === 0) return;
  const sessions = new ZkSessions({
    address: storeAddress(zookeeper, name),
    security: zookeeper.security,
    log: (line) => log.warn(line),
  });
  // A store retries for as long as its writer leads. There is no election here, so the time limit takes its place.
  const deadlineMs = performance.now() + 120_000;
  try {
    const fence = (): string | undefined => (performance.now() < deadlineMs ? sessions.path : undefined);
    const store = await openZkStore({ sessions, root: sessions.path, fence });
    await store.load();
    await store.commit(puts);
  } finally {
    await sessions.close();
  }
}

/**
 * Has Marathon restore the volumes of the machines that do not return. If this machine was part of the cluster, the other masters may
 * only have lost ZooKeeper's data, and would return with volumes that are newer than any backup.
 */
function recoveryMarks({ state, marathon }: Backup, machines: readonly Machine[]): Put[] {
  const isInPlace = machines.some(({ id, role }) => role === "master" && state.machines.some((one) => one.id === id));
  if (isInPlace || !marathon.has(storeKeys.openedRepository)) return [];
  const recovery: VolumeRecovery = { lostHosts: mastersOf(state).flatMap(agentNames) };
  return [{ key: storeKeys.volumeRecovery, value: Buffer.from(JSON.stringify(recovery)) }];
}

async function marathonPuts({ marathon }: Backup): Promise<Put[]> {
  const nowMs = Date.now();
  const puts: Put[] = [];
  await forEachInSlices(restoredStore(new Map(), marathon, nowMs), ([key, value]) => {
    const instance = key.startsWith(storeKeys.instance("")) ? recordOf<{ condition: string; task: object }>(value) : undefined;
    if (!instance?.task || !["Provisioned", "Staging", "Starting"].includes(instance.condition ?? ""))
      return void puts.push({ key, value });
    // Restart the launch timeout. Otherwise Marathon would kill the task before its agent can report that it has started.
    puts.push({ key, value: Buffer.from(JSON.stringify({ ...instance, task: { ...instance.task, stagedAtMs: nowMs } })) });
  });
  return puts;
}

async function masterPuts({ master, state }: Backup, machines: readonly Machine[]): Promise<Put[]> {
  const lost = mastersOf(state).filter(({ id }) => !machines.some((machine) => machine.id === id));
  const lostHosts = new Set(lost.flatMap(agentNames));
  const puts: Put[] = [];
  await forEachInSlices(master, ([key, value]) => void puts.push(restoredEntry(key, value, lostHosts, Date.now())));
  return puts;
}

/** The host name of an adopted agent may not be its address. */
function agentNames({ ip, agentId }: Machine): string[] {
  return agentId === undefined ? [ip] : [ip, agentId];
}

function mastersOf({ machines }: ClusterState): readonly Machine[] {
  return machines.filter(({ role }) => role === "master");
}
