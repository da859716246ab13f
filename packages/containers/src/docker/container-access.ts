/**
 * Gives the user of a Docker container access to its sandbox and volumes. The user is specified by the task or by the image.
 * There are two steps. `shareWithContainer` runs before the container is created, because the create request must list the user's
 * groups. `chownForContainer` runs afterwards, because a user name can only be looked up in an existing container.
 */
import { chmod, chown } from "node:fs/promises";
import { relative } from "node:path";
import { type ContainerSpec, type ContainerVolume, ok, type Result, volumesOf } from "@mesolite/base";
import { shareDirectory } from "../sandbox/access-group.ts";
import { makeBelow, type Owner, withDirectory } from "../sandbox/directory-handle.ts";
import { allowTraversal, assignGroups, ownVolumes, persistentDirectory, shareVolumes } from "../sandbox/persistent-volumes.ts";
import { transferOwnership } from "../sandbox/transfer-ownership.ts";
import { sourceOf } from "./create-body.ts";

export interface ContainerAccess {
  readonly spec: ContainerSpec;
  /** In the engine's format: `name` or `uid`, optionally followed by `:group`. Empty means root. */
  readonly user: string;
  /** The current owner of the sandbox. Undefined means the agent's user. */
  readonly sandboxOwner: Owner | undefined;
  /** The result of `VolumeSeeder.seed`. */
  readonly emptyVolumes: ReadonlySet<string>;
  /** The result of `Uploads.place`. */
  readonly giveUploads?: ((uid: number) => Promise<void>) | undefined;
  readonly signal: AbortSignal;
}

/** Call before the container is created. Returns the supplementary groups that the container needs. */
export async function shareWithContainer({ spec, user }: ContainerAccess): Promise<Result<readonly number[]>> {
  if (knownUid(user) === 0) return ok([]);
  const groups = await (isRoot() ? assignGroups(volumesOf(spec)) : shareVolumes(volumesOf(spec), undefined));
  if (!groups.ok || isRoot()) return groups;
  return ok([shareDirectory(spec.sandboxDir, 0o070), ...groups.value]);
}

/**
 * Call after the container is created and before it starts. Returns the owner of the sandbox.
 * @param readUsers reads the users of the image
 */
export async function chownForContainer(
  { spec, user, sandboxOwner, emptyVolumes, giveUploads, signal }: ContainerAccess,
  readUsers: () => Promise<ReadonlyMap<string, number>>,
): Promise<Result<Owner | undefined>> {
  const volumes = volumesOf(spec);
  // An unknown user is treated as root. This is harmless, because the engine refuses to start a container whose user does not
  // exist in the image.
  const uid = knownUid(user) ?? (await readUsers()).get(nameOf(user)) ?? 0;
  await giveUploads?.(uid);
  if (isRoot()) await ownSecretFiles(volumes, uid);
  if (uid === 0) {
    const hasPersistent = volumes.some((volume) => persistentDirectory(volume) !== undefined);
    const maySwitch = hasPersistent && [...(await readUsers()).values()].some((other) => other !== 0);
    const allowed = maySwitch ? await allowTraversal(volumes, sandboxOwner?.uid) : ok(undefined);
    return allowed.ok ? ok(sandboxOwner) : allowed;
  }
  if (!isRoot()) return ok(sandboxOwner);
  // A new owner gets group 0. A group id from the image is not used, because it could match an unrelated group on the host.
  const owner = uid === sandboxOwner?.uid ? sandboxOwner : { uid, gid: 0 };
  if (owner !== sandboxOwner) await withDirectory(spec.sandboxDir, (directory) => transferOwnership(directory, owner, signal));
  const owned = await ownVolumes(volumes, owner, signal, emptyVolumes);
  if (!owned.ok) return owned;
  const shared = await shareVolumes(volumes, uid);
  if (!shared.ok) return shared;
  await createMountSources(spec.sandboxDir, volumes, owner);
  return ok(owner);
}

/** The files are in a directory that only the agent can enter, so the same IDs on the machine gain no access. */
async function ownSecretFiles(volumes: readonly ContainerVolume[], containerUid: number): Promise<void> {
  for (const { hostPath, secretFile } of volumes) {
    if (!secretFile || hostPath === undefined) continue;
    const { mode, uid, gid, followsUser } = secretFile;
    await chown(hostPath, followsUser && containerUid !== 0 && (mode & 0o004) === 0 ? containerUid : uid, gid);
    await chmod(hostPath, mode);
  }
}

/** Creates missing mount sources in the sandbox or in a persistent volume. If the engine created them, root would own them. */
async function createMountSources(sandboxDir: string, volumes: readonly ContainerVolume[], owner: Owner): Promise<void> {
  const bases = [sandboxDir, ...volumes.flatMap((volume) => (volume.readOnly ? [] : (persistentDirectory(volume) ?? [])))];
  for (const { hostPath } of volumes) {
    const source = hostPath === undefined ? "" : sourceOf(hostPath, volumes, sandboxDir);
    const base = bases.find((one) => source.startsWith(`${one}/`));
    // Ignore errors. The call fails if the source is an existing file, which is valid. The engine reports any other problem.
    if (base !== undefined) await makeBelow(base, relative(base, source).split("/"), owner, 0o755).catch(() => undefined);
  }
}

function nameOf(user: string): string {
  return user.split(":")[0] ?? "";
}

/** Returns undefined for a user name that only the image can resolve. */
function knownUid(user: string): number | undefined {
  const name = nameOf(user);
  if (name === "" || name === "root") return 0;
  return /^\d+$/.test(name) ? Number(name) : undefined;
}

function isRoot(): boolean {
  return process.getuid?.() === 0;
}
