/**
 * How the limit of a volume reaches an agent. A definition has a `size` or none, but a Mesos resource always has an amount.
 */
import type { AppProperties } from "./own-labels.ts";

/**
 * The disk that a persistent volume without a size limit reserves. Definitions have whole sizes, so this amount identifies such a
 * volume wherever it appears, and a limit is added or removed like any other change of size. An agent of Apache Mesos treats
 * the amount as a limit.
 */
export const unlimitedVolumeMiB = 100.5;

/**
 * Existing per-instance volumes of Compose services reserve this much without having a limit. The amount is therefore a limit only
 * if the labels of the task list the volume.
 */
export const composeDefaultVolumeMiB = 1024;

/**
 * Returns the limit that the agent enforces for a volume that reserves this much disk, or undefined if it has none.
 * @param owner the app of a per-instance volume. A shared volume has no owner.
 */
export function volumeLimitMiB(
  sizeMiB: number | undefined,
  containerPath: string,
  owner: AppProperties = {},
): number | undefined {
  const isImplied =
    sizeMiB === composeDefaultVolumeMiB && owner.composeService !== undefined && !owner.limitedVolumes?.includes(containerPath);
  return isImplied || sizeMiB === unlimitedVolumeMiB ? undefined : sizeMiB;
}
