/** Some resources are allocated by default, without the user asking for them. They count for placement, but are not limits. */
import { type ContainerVolume, taskPropertiesOf, volumeLimitMiB } from "@mesolite/base";
import { scalarTotal, isPersistentVolume } from "@mesolite/resources";
import type { ExecutorInfo, TaskInfo } from "@mesolite/wire";

/** Removes the limit from the per-instance volumes of a Compose service that were declared without a size. */
export function withoutImpliedSizes(
  volumes: readonly ContainerVolume[],
  { labels }: Pick<TaskInfo, "labels">,
): readonly ContainerVolume[] {
  const owner = taskPropertiesOf(labels?.labels);
  return volumes.map((volume) => {
    const sizeMiB = volumeLimitMiB(volume.sizeMiB, volume.containerPath, volume.otherUsers === undefined ? owner : undefined);
    return sizeMiB === volume.sizeMiB ? volume : { ...volume, sizeMiB };
  });
}

/** Marathon adds this much disk to every pod, because Mesos requires some for the executor. */
const podExecutorDiskMiB = 10;

/**
 * Returns the disk limit of a task group, or 0 if the group has requested no disk.
 * @param totalMiB the sandbox disk of the executor and its tasks
 */
export function groupDiskLimitMiB({ resources = [] }: ExecutorInfo, totalMiB: number | undefined): number | undefined {
  if (totalMiB !== podExecutorDiskMiB) return totalMiB;
  const ownMiB = scalarTotal(
    resources.filter((resource) => !isPersistentVolume(resource)),
    "disk",
  );
  return ownMiB === totalMiB ? 0 : totalMiB;
}

/** Returns how far a task's memory limit exceeds its request. The limit of its group must leave room for that. */
export function burstMemMiB({ limits, resources = [] }: Pick<TaskInfo, "limits" | "resources">): number {
  return limits?.mem ? Math.max(0, limits.mem.value - (scalarTotal(resources, "mem") ?? 0)) : 0;
}
