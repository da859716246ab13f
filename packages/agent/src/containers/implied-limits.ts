/**
 * Some resources are allocated by default, without the user asking for them. They count for placement, but are not limits. These
 * functions also apply to recovered containers, whose specs an older release may have stored with such a limit.
 */
import { composeDefaultVolumeMiB, composeLimitedVolumesLabel, composeServiceLabel, type ContainerVolume } from "@mesolite/base";
import { scalarTotal, isPersistentVolume } from "@mesolite/resources";
import type { ExecutorInfo, TaskInfo } from "@mesolite/wire";

/** Removes the limit from the per-instance volumes of a Compose service that were declared without a size. */
export function withoutImpliedSizes(
  volumes: readonly ContainerVolume[],
  { labels }: Pick<TaskInfo, "labels">,
): readonly ContainerVolume[] {
  const label = (name: string): string | undefined => labels?.labels?.findLast(({ key }) => key === name)?.value;
  if (label(composeServiceLabel) === undefined) return volumes;
  const limited = label(composeLimitedVolumesLabel)?.split("/") ?? [];
  return volumes.map((volume) =>
    volume.sizeMiB === composeDefaultVolumeMiB && volume.otherUsers === undefined && !limited.includes(volume.containerPath)
      ? { ...volume, sizeMiB: undefined }
      : volume,
  );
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
