import { type ContainerVolume, err, ok, type Result } from "@mesolite/base";
import { isPersistentVolume, isSameVolume, reservationRole, type Resource, type Resources } from "@mesolite/resources";

/** The persistent volumes among the resources of a task or executor, as its container gets them; an error is a sentence for its status. */
export function taskVolumes(resources: Resources, kept: Resources, workDir: string): Result<readonly ContainerVolume[]> {
  const volumes: ContainerVolume[] = [];
  for (const resource of resources) {
    if (!isPersistentVolume(resource)) continue;
    const problem = volumeProblem(resource, kept);
    if (problem !== undefined) return err(`Persistent volume ${resource.disk?.persistence?.id}: ${problem}`);
    const { container_path: containerPath = "", mode } = resource.disk?.volume ?? {};
    const hostPath = volumePath(workDir, resource);
    // An executor and its first task may share one.
    if (volumes.some((one) => one.hostPath === hostPath && one.containerPath === containerPath)) continue;
    const volume = { hostPath, containerPath, readOnly: mode === "RO", isPersistent: true, sizeMiB: resource.scalar?.value };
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

/** Where a persistent volume lies: `WORK_DIR/volumes/roles/ROLE/ID`, with blanks for the role's slashes; on a disk of its own below that one's root. */
export function volumePath(workDir: string, volume: Resource): string {
  if (isMount(volume)) return baseOf(workDir, volume);
  const role = (reservationRole(volume) ?? "*").replaceAll("/", " ");
  return `${baseOf(workDir, volume)}/volumes/roles/${role}/${volume.disk?.persistence?.id ?? ""}`;
}

/** Where it goes when it is destroyed, on the same file system: to move it there takes no time. */
export function destroyedPath(workDir: string, volume: Resource, id: string): string {
  const base = baseOf(workDir, volume);
  return isMount(volume) ? `${base}/.destroyed-${id}` : `${base}/volumes/destroyed/${id}`;
}

/** The volume is a whole disk: its mount point itself. */
export function isMount({ disk }: Resource): boolean {
  return disk?.source?.type === "MOUNT";
}

function baseOf(workDir: string, { disk }: Resource): string {
  const root = disk?.source?.path?.root ?? disk?.source?.mount?.root;
  if (root === undefined) return workDir;
  return root.startsWith("/") ? root : `${workDir}/${root}`;
}
