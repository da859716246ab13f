/** The snapshots of the backup repository. Their tags are a stored format, and the only record of what a snapshot contains. */
import type { VolumeWriter } from "./replica.ts";
import type { RepositoryCheck } from "./repository-check.ts";

/** A volume, as its backups know it. */
export interface BackupSubject {
  /** The ID of the app or pod, or the full name of a named volume. */
  readonly target: string;
  /** Absent for a named volume. For a host path, the absolute path on the machine. */
  readonly containerPath?: string | undefined;
  readonly number?: number | undefined;
  /** The ID that the volume had before its first move or restore. */
  readonly uuid: string;
  readonly sizeMiB?: number | undefined;
  readonly usedMiB?: number | undefined;
  readonly writers?: readonly VolumeWriter[] | undefined;
}

export interface SavedVolume extends BackupSubject {
  /** Its directory below `/volumes` in the snapshot. */
  readonly name: string;
}

export interface TaggedSnapshot {
  readonly id: string;
  readonly timeMs: number;
  readonly tags: readonly string[];
}

export interface SavedBackup {
  readonly id: string;
  readonly timeMs: number;
  /** Marathon's framework ID, which a rebuilt cluster keeps. */
  readonly cluster: string;
  readonly isScheduled: boolean;
  readonly isBeforeMigration?: true | undefined;
  /** The last successful release of the volumes' project. */
  readonly release?: number | undefined;
  readonly volumes: readonly SavedVolume[];
}

/** The state of the repository. The driver sends this every few seconds, which also runs the schedule. */
export interface BackupsCheckedEvent {
  readonly kind: "backupsChecked";
  /** `recorded` is the value that `state.backups.recorded` had before the repository was read. */
  readonly listing?: { readonly backups: readonly SavedBackup[]; readonly recorded: number } | undefined;
  readonly problem?: string | undefined;
  readonly retentionProblem?: string | undefined;
  /** Further problems for an administrator. They name no volume. */
  readonly warnings?: readonly string[] | undefined;
  /** The driver waits for the running backups to finish, in order to delete expired ones. */
  readonly holdsSchedule?: boolean | undefined;
  readonly cleaner?: string | undefined;
  /** Set once for each new result. */
  readonly check?: RepositoryCheck | undefined;
}

export function tagValues(tags: readonly string[], key: string): readonly string[] {
  return tags.flatMap((tag) => (tag.startsWith(`${key}=`) ? tag.slice(key.length + 1) : []));
}

/** An agent accepts 256, and the driver adds a signature. */
const maxTags = 255;

/** The `target` tags are for people who use `restic snapshots --tag`. */
export function backupTags({
  cluster,
  isScheduled,
  isBeforeMigration,
  release,
  volumes,
}: Omit<SavedBackup, "id" | "timeMs">): string[] {
  const described = volumes.map(({ name, target, containerPath, number, uuid, sizeMiB, usedMiB }) =>
    [name, target, containerPath, number, uuid, sizeMiB, usedMiB].map((field) => escaped(String(field ?? ""))).join(":"),
  );
  const tags = [
    `cluster=${cluster}`,
    ...new Set(volumes.map(({ target }) => `target=${target}`)),
    ...described.map((text) => `volume=${text}`),
    ...(isScheduled ? ["scheduled"] : []),
    ...(isBeforeMigration ? ["before-migration"] : []),
    ...(release === undefined ? [] : [`release=${release}`]),
  ];
  const names = volumes.flatMap(({ name, writers = [] }) =>
    writers.map(({ service, number, hostName }) => `writer=${name}:${service}:${number}:${hostName}`),
  );
  return [...tags, ...names.slice(0, Math.max(0, maxTags - tags.length))];
}

/** Returns undefined for a snapshot that is not a backup of volumes. */
export function savedBackupOf({ id, timeMs, tags }: TaggedSnapshot): SavedBackup | undefined {
  const [cluster] = tagValues(tags, "cluster");
  const writers = writersIn(tags);
  const volumes = tagValues(tags, "volume").flatMap((text) => {
    const [name = "", target = "", path, number, uuid, size, used] = text.split(":").map(unescaped);
    if (!/^\w[\w.-]*$/.test(name) || !target.startsWith("/") || !uuid) return [];
    return {
      name,
      target,
      containerPath: path || undefined,
      number: amount(number),
      uuid,
      sizeMiB: amount(size),
      usedMiB: amount(used),
      writers: writers.get(name),
    };
  });
  return cluster === undefined || volumes.length === 0
    ? undefined
    : {
        id,
        timeMs,
        cluster,
        isScheduled: tags.includes("scheduled"),
        isBeforeMigration: tags.includes("before-migration") || undefined,
        release: amount(tagValues(tags, "release")[0]),
        volumes,
      };
}

function writersIn(tags: readonly string[]): ReadonlyMap<string, readonly VolumeWriter[]> {
  const byVolume = new Map<string, VolumeWriter[]>();
  for (const text of tagValues(tags, "writer")) {
    const [, name, service, number, hostName] = /^([^:]+):([a-z\d][a-z\d.-]*):([1-9]\d{0,8}):([a-z\d-]{1,63})$/.exec(text) ?? [];
    if (!name || !service || !hostName) continue;
    const writer = { service, number: Number(number), hostName };
    if (!byVolume.get(name)?.push(writer)) byVolume.set(name, [writer]);
  }
  return byVolume;
}

function amount(text = ""): number | undefined {
  return /^\d{1,15}(\.\d+)?$/.test(text) ? Number(text) : undefined;
}

/** restic splits a tag at commas. */
function escaped(text: string): string {
  return text.replaceAll(/[%,:]/g, (char) => encodeURIComponent(char));
}

function unescaped(text: string): string {
  return text.replaceAll(/%(25|2C|3A)/g, (code) => decodeURIComponent(code));
}

export const clusterBackupTag = "cluster-backup";
