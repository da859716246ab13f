import { DockerFiles } from "./docker/docker-files.ts";
import { ContainerFiles } from "./process/container-files.ts";
import { ownerTag } from "./process/script-runner.ts";

/** Whether a stopped agent has left containers on this host without having seen them exit. */
export function hasLeftoverContainers(runtimeDir: string, owner: string): boolean {
  return new ContainerFiles(runtimeDir, owner).list().length + new DockerFiles(runtimeDir, ownerTag(owner)).list().length > 0;
}
