/** Decides which snapshots of this cluster have expired. Periods without a backup do not count, so the last backups stay forever. */
import { clusterBackupTag, type TaggedSnapshot, tagValues } from "../model/volume-backup.ts";
import type { Sliced } from "../slices.ts";
import type { CatalogEntry } from "../state/backup-state.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { backupSettingsOf, currentVolumes } from "./current-volumes.ts";
import { isDamaged } from "./plan-backup.ts";

type Policy = Readonly<Record<"last" | keyof typeof periods, number>>;

interface Item {
  readonly id: string;
  readonly timeMs: number;
  readonly size: number | undefined;
}

const dayMs = 86_400_000;
const periods = {
  daily: (timeMs: number): number => Math.floor(timeMs / dayMs),
  /** Day 0 was a Thursday, and weeks start on Monday. */
  weekly: (timeMs: number): number => Math.floor((timeMs / dayMs + 3) / 7),
  monthly: (timeMs: number): number => new Date(timeMs).getUTCFullYear() * 12 + new Date(timeMs).getUTCMonth(),
};
/** A volume that fills and empties every day must not keep all its backups. */
const maxKeptLosses = 3;

/** Only a volume that exists loses backups, so an empty successor never displaces those of a volume that was lost or deleted. */
export function* expiredVolumeBackups(state: MarathonState, nowMs: number): Sliced<readonly string[]> {
  const { config, backups, frameworkId } = state;
  const own = backups.all?.filter(({ cluster }) => cluster === frameworkId) ?? [];
  const existing = new Set(Array.from(currentVolumes(state), ({ uuid }) => uuid));
  const series = new Map<string, [CatalogEntry, ...CatalogEntry[]]>();
  for (const backup of own) {
    for (const volume of backup.volumes) {
      // A frequent schedule must not displace the backup that a user made before a change, nor a damaged backup an intact one.
      const key = `${volume.uuid} ${backup.isScheduled} ${backup.isBeforeMigration} ${isDamaged(backups, backup)}`;
      if (series.has(key)) series.get(key)?.push({ backup, volume });
      else series.set(key, [{ backup, volume }]);
    }
  }
  const kept = new Set<string>();
  for (const entries of series.values()) {
    const settings = existing.has(entries[0].volume.uuid) && backupSettingsOf(state, entries[0].volume);
    const items = entries.map(({ backup: { id, timeMs }, volume }) => ({ id, timeMs, size: volume.usedMiB }));
    const policy = settings && {
      last: settings.keepLast ?? config.backupKeepLast,
      daily: settings.keepDaily ?? config.backupKeepDaily,
      weekly: settings.keepWeekly ?? config.backupKeepWeekly,
      monthly: settings.keepMonthly ?? config.backupKeepMonthly,
    };
    for (const { id } of policy ? keptItems(items, policy, nowMs) : items) kept.add(id);
    yield 1;
  }
  const parts = [...state.volumeOperations.active.values()].flatMap(({ sets }) => sets.flatMap((set) => set.parts));
  const restored = parts.flatMap(({ source }) => (source?.kind === "restore" ? source.snapshotId : []));
  return own.flatMap(({ id }) => (kept.has(id) || restored.some((start) => id.startsWith(start)) ? [] : id));
}

/** The member daemon saves these with its retention in the tags. @param snapshots newest first */
export function expiredClusterBackups(snapshots: readonly TaggedSnapshot[], cluster: string, nowMs: number): readonly string[] {
  const own = snapshots.filter(({ tags }) => tags.includes(clusterBackupTag) && tags.includes(`cluster=${cluster}`));
  const numberOf = (snapshot: TaggedSnapshot | undefined, key: string): number => Number(tagValues(snapshot?.tags ?? [], key)[0]);
  const policy = {
    last: numberOf(own[0], "keep-last") || Infinity,
    daily: numberOf(own[0], "keep-daily"),
    weekly: 0,
    monthly: 0,
  };
  const items = own.map((one) => ({ ...one, size: numberOf(one, "definitions") }));
  const kept = new Set(keptItems(items, policy, nowMs));
  return items.flatMap((item) => (kept.has(item) ? [] : item.id));
}

/** Also keeps the last backup before the size halved, and those from a clock that was ahead. @param items newest first */
function keptItems(items: readonly Item[], policy: Policy, nowMs: number): readonly Item[] {
  const past = items.filter(({ timeMs }) => timeMs <= nowMs);
  const lastOfPeriods = (["daily", "weekly", "monthly"] as const).flatMap((name) => {
    const numbers = past.map(({ timeMs }) => periods[name](timeMs));
    return past.filter((_, index) => numbers[index] !== numbers[index - 1]).slice(0, policy[name]);
  });
  const measured = past.filter(({ size }) => size !== undefined);
  // The backup after a loss is kept too, because it is the evidence of that loss.
  const losses = measured.flatMap((item, index) => {
    const next = measured[index - 1];
    return next && item.size && (next.size ?? 0) <= item.size / 2 ? [next, item] : [];
  });
  const recent = items.slice(0, items.length - past.length + Math.max(1, policy.last));
  return [...recent, ...lastOfPeriods, ...losses.slice(0, 2 * maxKeptLosses)];
}
