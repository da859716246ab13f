import { type ContainerSpec, type ContainerVolume, copyImageLabel } from "@mesolite/base";
import type { TaskInfo } from "@mesolite/wire";

/**
 * Sets `copyImage` on the persistent volumes that the task's label lists.
 * @param around the parent container, which owns the volumes of a task group
 */
export function withCopyImage(spec: ContainerSpec, { labels }: Pick<TaskInfo, "labels">, around?: ContainerSpec): ContainerSpec {
  const settings = parsed(labels?.labels?.findLast(({ key }) => key === copyImageLabel)?.value);
  const { docker, volumes } = spec;
  if (!docker || !settings) return spec;
  const mark = (volume: ContainerVolume): ContainerVolume => {
    const root = volume.isPersistent
      ? volume
      : around?.volumes.find((one) => one.isPersistent && one.hostPath === volume.persistentRoot);
    const copyImage = root && settings[root.containerPath];
    if (copyImage === "imageVolumes") return { ...volume, copyImage: true, imageVolumes: true };
    return typeof copyImage === "boolean" ? { ...volume, copyImage } : volume;
  };
  return { ...spec, volumes: volumes.map(mark), docker: { ...docker, volumes: docker.volumes.map(mark) } };
}

function parsed(text = "null"): Readonly<Record<string, unknown>> | null {
  try {
    return JSON.parse(text) as Record<string, unknown> | null;
  } catch {
    return null;
  }
}
