import type { NamedVolume, VolumeBackupSettings } from "@mesolite/api";
import { maxIdLength, uuidLength } from "@mesolite/base";
import { violation, type Violation } from "../failure.ts";
import { cronScheduleProblem } from "../job/cron-schedule.ts";
import { checkId, parentId, segmentsOf } from "../path-id.ts";
import { msOfTimestamp } from "../timestamp.ts";
import type { App, Volume } from "./app.ts";
import { fullVolumeName, namedMountsOf, topGroupOf } from "./named-mounts.ts";
import { isResident } from "./resident.ts";
import { validateLocalVolume } from "./validate-resident.ts";

/** The name of the volume's directory on the agent contains the full name twice, and a UUID. */
const maxNameLength = Math.floor((maxIdLength - "##".length - uuidLength) / 2);
/** Each volume adds two operations to the first launch, and is looked up for every offer. */
const maxMounts = 64;

/** Checks the app-level rules for apps with named volumes. Other apps always pass. */
export function validateNamedUser(app: App): readonly Violation[] {
  const mounts = namedMountsOf(app);
  if (mounts.length === 0) return [];
  const found: Violation[] = [];
  if (app.role === "*" && !isResident(app))
    found.push(violation("/role", 'must not be *, because named volumes cannot be reserved for that role. Omit "role"'));
  if (app.onEveryAgent)
    found.push(violation("/container/volumes", "a named volume is on one agent, and cannot be combined with onEveryAgent"));
  if (mounts.length > maxMounts)
    found.push(violation("/container/volumes", `must not have more than ${maxMounts} named volumes`));
  const written = new Set(mounts.flatMap(({ name, isWritable }) => (isWritable ? name : [])));
  if (!app.pod && !app.container?.docker && mounts.some(({ name, isWritable }) => !isWritable && written.has(name)))
    found.push(violation("/container/volumes", "without an image, all mounts of one named volume must have the same mode"));
  const paths = new Map<string, Volume>();
  for (const volume of app.container?.volumes ?? []) {
    const path = volume.containerPath.replace(/\/$/, "");
    const other = paths.get(path);
    if (other && (other.named ?? volume.named))
      found.push(violation("/container/volumes", `two volumes have the containerPath ${path}`));
    paths.set(path, volume);
  }
  return found;
}

export function validateMountPath({ container }: App, containerPath: string, path: string): Violation[] {
  const isAbsolute = containerPath.startsWith("/");
  if (isAbsolute && !container?.docker)
    return [violation(path, "must be relative to the sandbox, such as data, because the container has no image")];
  if (containerPath.startsWith("@")) return [violation(path, 'must not begin with "@"')];
  return isPlainPath(containerPath) ? [] : [violation(path, 'must name a directory, without "." or ".."')];
}

/** @param path the path of the volume in the definition */
export function validateNamedVolume(app: App, named: NamedVolume, path: string): Violation[] {
  const { name, subPath, size, type = "root", constraints = [] } = named;
  const found = validateLocalVolume({ containerPath: "volume", persistent: { size, type, constraints } }, path).map((one) => ({
    ...one,
    path: one.path.replace("/persistent", "/named"),
  }));
  const problem = nameProblem(name, app.id);
  if (problem !== undefined) found.push(violation(`${path}/named/name`, problem));
  if (subPath !== undefined && (subPath.startsWith("/") || !isPlainPath(subPath)))
    found.push(violation(`${path}/named/subPath`, 'must be a relative path without "." or ".."'));
  return [...found, ...validateBackup(app, named.backup, `${path}/named/backup`)];
}

function isPlainPath(path: string): boolean {
  const segments = segmentsOf(path);
  return segments.length > 0 && !path.includes("\0") && segments.every((one) => one !== "." && one !== "..");
}

function nameProblem(name: string, definitionId: string): string | undefined {
  const full = fullVolumeName(name, definitionId);
  if (full.length > maxNameLength) return `must not be longer than ${maxNameLength} characters, including its group`;
  if (!/^\w[\w.-]*$/.test(name.slice(name.lastIndexOf("/") + 1)) || !checkId(parentId(full)).ok)
    return 'must consist of letters, digits, "_", "." and "-", such as media, and may follow the ID of a group, as in /shop/media';
  const top = topGroupOf(definitionId);
  if (topGroupOf(full) === top) return undefined;
  return `the volume ${full} is not in ${top === undefined ? "the root group" : `/${top}`}. A definition can mount only the volumes of its own top-level group`;
}

/** Checks the backup settings of a persistent or named volume. */
export function validateBackup({ version }: App, backup: VolumeBackupSettings | undefined, path: string): Violation[] {
  if (!backup) return [];
  const { schedule: cron } = backup;
  const problem = cron && cronScheduleProblem({ cron, timezone: "UTC" }, msOfTimestamp(version) ?? 0).cron;
  const commands = (["before", "after"] as const).filter((name) => backup[name]?.includes("\0"));
  return [
    ...(problem ? [violation(`${path}/schedule`, problem)] : []),
    ...commands.map((name) => violation(`${path}/${name}`, "must not contain a NUL character")),
  ];
}
