import { DockerFiles } from "./docker/docker-files.ts";
import { ContainerFiles } from "./process/container-files.ts";
import { ownerTag } from "./process/script-runner.ts";

/** Whether the runtime directory still has records of a stopped agent's containers. These containers may still be running. */
export function hasLeftoverContainers(runtimeDir: string, owner: string): boolean {
  return new ContainerFiles(runtimeDir, owner).list().length + new DockerFiles(runtimeDir, ownerTag(owner)).list().length > 0;
}
