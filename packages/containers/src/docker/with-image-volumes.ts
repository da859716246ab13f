import { hash } from "node:crypto";
import { posix } from "node:path";
import { anonymousVolumeName, type ContainerSpec, type ContainerVolume, isScratchPath, volumesOf } from "@mesolite/base";
import type { ContainerBody } from "./run-options.ts";

/** Each volume costs a mount and a copy, and an image can declare any number. */
const maxVolumes = 256;

/**
 * Mounts a subdirectory of the volume that has `imageVolumes` wherever the engine would create an anonymous volume.
 * @param declared the paths of the image's `VOLUME` instructions
 * @throws an error with a user-facing message
 */
export function withImageVolumes(spec: ContainerSpec, declared: readonly string[], { HostConfig }: ContainerBody): ContainerSpec {
  const root = spec.volumes.find(({ imageVolumes }) => imageVolumes)?.hostPath;
  if (root === undefined || !spec.docker) return spec;
  if (declared.length > maxVolumes) throw new Error(`the image declares more than ${maxVolumes} volumes`);
  const targets = [
    "/",
    ...volumesOf(spec).map(({ containerPath }) => containerPath),
    ...HostConfig.Binds.map((bind) => bind.split(":")[1] ?? ""),
    ...(HostConfig.Mounts ?? []).map(({ Target }) => Target),
    ...Object.keys(HostConfig["Tmpfs"] ?? {}),
  ];
  const covered = new Set(targets.flatMap((path) => (path.startsWith("/") ? posix.resolve(path) : [])));
  const added = [...new Set(declared)]
    .filter((path) => !covered.has(path) && !isScratchPath(path))
    .map((containerPath): ContainerVolume => {
      const subPath = anonymousVolumeName(containerPath, hash("sha256", containerPath));
      return { containerPath, readOnly: false, hostPath: `${root}/${subPath}`, persistentRoot: root, subPath };
    });
  return { ...spec, docker: { ...spec.docker, volumes: [...spec.docker.volumes, ...added] } };
}
