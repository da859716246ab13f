import { type ContainerVolume, err, ok, type Result, volumeLimitMiB } from "@mesolite/base";
import { isPersistentVolume, isSameVolume, reservationRole, type Resource, type Resources } from "@mesolite/resources";

/**
 * Converts the persistent volumes among the resources of a task or executor to container volumes. On failure, returns a message
 * for the status update.
 */
export function taskVolumes(resources: Resources, kept: Resources, workDir: string): Result<readonly ContainerVolume[]> {
  const volumes: ContainerVolume[] = [];
  for (const resource of resources) {
    if (!isPersistentVolume(resource)) continue;
    const problem = volumeProblem(resource, kept);
    if (problem !== undefined) return err(`Persistent volume ${resource.disk?.persistence?.id}: ${problem}`);
    const { container_path: containerPath = "", mode } = resource.disk?.volume ?? {};
    const hostPath = volumePath(workDir, resource);
    // An executor and its first task may list the same volume.
    if (volumes.some((one) => one.hostPath === hostPath && one.containerPath === containerPath)) continue;
    const sizeMiB = volumeLimitMiB(resource.scalar?.value, containerPath);
    const volume = { hostPath, containerPath, readOnly: mode === "RO", isPersistent: true, sizeMiB };
    volumes.push(resource.shared ? { ...volume, otherUsers: "write" } : volume);
  }
  return ok(volumes);
}

function volumeProblem(volume: Resource, kept: Resources): string | undefined {
  if (!kept.some((one) => isSameVolume(volume, one))) return "the volume does not exist on this agent";
  const path = volume.disk?.volume?.container_path ?? "";
  const isInside = path !== "" && !path.startsWith("/") && !path.split("/").includes("..");
  return isInside ? undefined : `the container path '${path}' must be inside the sandbox: use a relative path without '..'`;
}

/**
 * Returns the host path of a persistent volume: `WORK_DIR/volumes/roles/ROLE/ID`, with slashes in the role replaced by spaces.
 * For a disk with a `source`, the root of that source replaces `WORK_DIR`.
 */
export function volumePath(workDir: string, volume: Resource): string {
  if (isMount(volume)) return baseOf(workDir, volume);
  const role = (reservationRole(volume) ?? "*").replaceAll("/", " ");
  return `${baseOf(workDir, volume)}/volumes/roles/${role}/${volume.disk?.persistence?.id ?? ""}`;
}

/** Returns the path that a destroyed volume is moved to. It is on the same file system, so the move is instant. */
export function destroyedPath(workDir: string, volume: Resource, id: string): string {
  const base = baseOf(workDir, volume);
  return isMount(volume) ? `${base}/.destroyed-${id}` : `${base}/volumes/destroyed/${id}`;
}

/** Whether the volume is a whole disk, in which case its path is the mount point itself. */
export function isMount({ disk }: Resource): boolean {
  return disk?.source?.type === "MOUNT";
}

function baseOf(workDir: string, { disk }: Resource): string {
  const root = disk?.source?.path?.root ?? disk?.source?.mount?.root;
  if (root === undefined) return workDir;
  return root.startsWith("/") ? root : `${workDir}/${root}`;
}
