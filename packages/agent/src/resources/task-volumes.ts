import { type ContainerVolume, err, ok, type Result } from "@mesolite/base";
import { isPersistentVolume, isSameVolume, type Resource, type Resources } from "@mesolite/resources";
import { volumePath } from "./volume-path.ts";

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
  if (!kept.some((one) => isSameVolume(volume, one)))
    return "this agent does not have it, and the task would start with an empty one";
  const path = volume.disk?.volume?.container_path ?? "";
  const isInside = path !== "" && !path.startsWith("/") && !path.split("/").includes("..");
  return isInside ? undefined : `its container path '${path}' must lie in the sandbox: a relative path without '..'`;
}
