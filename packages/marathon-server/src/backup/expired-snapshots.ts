import { appsPerSlice, type MarathonState, type Sliced } from "@mesolite/marathon";
import { expiredClusterBackups, expiredVolumeBackups, type SavedBackup, savedBackupOf } from "@mesolite/marathon/volume-backups";
import { type RepositorySettings, type ResticSnapshot, signatureOf } from "@mesolite/service";
import { expiredContent } from "./content-backup.ts";

/** No backup runs for this long. */
const maxBackupMs = 86_400_000;

interface Verdict {
  readonly expired: readonly string[];
  /** The snapshots that claim to be from this cluster, and that no master has ordered. */
  readonly forged: readonly string[];
}

/** If agents cannot delete, a snapshot expires only if it also does among the signed ones alone. @param snapshots newest first */
export function* expiredSnapshots(
  state: MarathonState,
  snapshots: readonly ResticSnapshot[],
  settings: RepositorySettings,
  nowMs: number,
): Sliced<Verdict> {
  const leftovers = snapshots.flatMap(({ id, hostname, tags, timeMs }) =>
    hostname === "mesolite" && tags.join() === "unfinished" && nowMs - timeMs > maxBackupMs ? id : [],
  );
  const expired = yield* expiredAmong(state, snapshots, nowMs);
  if (!settings.prune) return { expired: [...expired, ...leftovers], forged: [] };
  const own = snapshots.filter(({ tags }) => tags.includes(`cluster=${state.frameworkId}`));
  const [bySignature, originals] = [new Map<string, ResticSnapshot>(), new Map<string, ResticSnapshot>()];
  const damaged = new Set(state.backups.check?.damagedIds);
  for (const snapshot of own.toSorted((a, b) => Number(damaged.has(a.id)) - Number(damaged.has(b.id)))) {
    const signature = signatureOf(settings, snapshot.tags);
    if (signature) {
      const original = bySignature.get(signature.tag) ?? { ...snapshot, timeMs: signature.timeMs };
      bySignature.set(signature.tag, original);
      originals.set(snapshot.id, original);
    }
    yield 1;
  }
  const signed = [...bySignature.values()].sort((a, b) => b.timeMs - a.timeMs);
  const backups = { ...state.backups, all: yield* volumeBackupsIn(signed) };
  const confirmed = new Set(yield* expiredAmong({ ...state, backups }, signed, nowMs));
  // Snapshots from before the first signature may be from an earlier release.
  const signedAtMs = (id: string): number => (originals.get(id) ?? signed.at(-1))?.timeMs ?? Infinity;
  return {
    expired: [...expired.filter((id) => confirmed.has(originals.get(id)?.id ?? "")), ...leftovers],
    forged: own.flatMap(({ id, timeMs }) => (timeMs > signedAtMs(id) + (originals.has(id) ? maxBackupMs : 0) ? id : [])),
  };
}

/** A damaged snapshot expires as usual, but displaces no intact one. */
function* expiredAmong(state: MarathonState, snapshots: readonly ResticSnapshot[], nowMs: number): Sliced<readonly string[]> {
  const [cluster, damaged] = [state.frameworkId ?? "", new Set(state.backups.check?.damagedIds)];
  const among = (some: readonly ResticSnapshot[]): string[] => [
    ...expiredClusterBackups(some, cluster, nowMs),
    ...expiredContent(some, cluster),
  ];
  return [
    ...(yield* expiredVolumeBackups(state, nowMs)),
    ...among(snapshots.filter(({ id }) => !damaged.has(id))),
    ...(damaged.size === 0 ? [] : among(snapshots).filter((id) => damaged.has(id))),
  ];
}

export function* volumeBackupsIn(snapshots: readonly ResticSnapshot[]): Sliced<readonly SavedBackup[]> {
  const backups: SavedBackup[] = [];
  for (let at = 0; at < snapshots.length; at += appsPerSlice) {
    backups.push(...snapshots.slice(at, at + appsPerSlice).flatMap((one) => savedBackupOf(one) ?? []));
    yield appsPerSlice;
  }
  return backups;
}
