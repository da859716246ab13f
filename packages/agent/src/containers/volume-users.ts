import { type ContainerSpec, type ContainerVolume, volumesOf } from "@mesolite/base";

/**
 * Returns the spec of one container in a task group, with `otherUsers` set on its persistent volumes. That field says whether a
 * container of a different user also reads or writes the volume.
 * @param group all containers of the group
 * @param hasEarlierGroups whether the executor has run other groups before. The users of those groups are unknown here
 */
export function withOtherUsers(spec: ContainerSpec, group: readonly ContainerSpec[], hasEarlierGroups: boolean): ContainerSpec {
  const otherUsersVolumes = group.filter((other) => identityOf(other) !== identityOf(spec)).flatMap(volumesOf);
  const mark = (volume: ContainerVolume): ContainerVolume => {
    if (volume.persistentRoot === undefined || volume.otherUsers !== undefined) return volume;
    const uses = otherUsersVolumes.filter(({ persistentRoot }) => persistentRoot === volume.persistentRoot);
    if (hasEarlierGroups || uses.some(({ readOnly }) => !readOnly)) return { ...volume, otherUsers: "write" };
    return uses.length === 0 ? volume : { ...volume, otherUsers: "read" };
  };
  const { volumes, docker } = spec;
  return { ...spec, volumes: volumes.map(mark), docker: docker && { ...docker, volumes: docker.volumes.map(mark) } };
}

/** The user of an image is unknown until the image has been pulled, so each image counts as a separate user. */
function identityOf({ user, docker }: ContainerSpec): string | undefined {
  return docker ? (docker.user ?? `image ${docker.image}`) : user;
}
