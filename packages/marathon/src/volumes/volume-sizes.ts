/** Compares the sizes of volumes with their data. */
import type { Volume } from "@mesolite/api";
import { propertiesOf, volumeLimitMiB } from "@mesolite/base";
import type { ReservedVolume } from "../model/reservation.ts";
import type { App } from "../runspec/app/app.ts";
import type { VolumeFacts } from "../state/volume-reports.ts";

/** Leaves time to react, and is quiet for a volume that is merely well used. */
const nearlyFullShare = 0.85;

type Owner = Pick<App, "labels"> | undefined;

/**
 * Returns the limit that the agent enforces for a volume of this size, or Infinity.
 * @param app the app of a per-instance volume, whose labels the agent considers too
 */
export function limitMiB(sizeMiB: number, containerPath = "", app?: Owner): number {
  return volumeLimitMiB(sizeMiB, containerPath, propertiesOf(app)) ?? Infinity;
}

/** Returns the size that a definition asks of an existing volume. One that has no limit, and gets none, stays as it is. */
export function wantedSize({ reports }: VolumeFacts, volume: ReservedVolume, requestedMiB: number, app?: Owner): number {
  const { containerPath, sizeMiB = reports.get(volume.uuid)?.sizeMiB ?? requestedMiB } = volume;
  return [requestedMiB, sizeMiB].every((size) => limitMiB(size, containerPath, app) === Infinity) ? sizeMiB : requestedMiB;
}

export function usageOf(
  { reports }: VolumeFacts,
  volume: ReservedVolume,
  app?: Owner,
): Pick<Volume, "usedMiB" | "isUnlimited" | "isNearlyFull"> {
  const report = reports.get(volume.uuid);
  const [usedMiB, sizeMiB] = [report?.usedMiB, volume.sizeMiB ?? report?.sizeMiB];
  if (sizeMiB === undefined) return {};
  const limit = limitMiB(sizeMiB, volume.containerPath, app);
  const isNearlyFull = (usedMiB ?? 0) >= limit * nearlyFullShare;
  return { usedMiB, isUnlimited: limit === Infinity || undefined, isNearlyFull: isNearlyFull || undefined };
}

/**
 * Returns the size that a volume gets at its next launch. It keeps its size if the data is not known to fit a lower limit, or if
 * its agent has no room. Such a request is normally rejected, but it may come from a rollback, or the facts may have changed since.
 * An app that runs with the old size is better than one that does not run.
 * @param spareMiB disk that is already reserved for the growth
 */
export function sizeAtLaunch(
  facts: VolumeFacts,
  volume: ReservedVolume,
  requestedMiB: number,
  app?: Owner,
  spareMiB = 0,
): number {
  const wantedMiB = wantedSize(facts, volume, requestedMiB, app);
  const report = facts.reports.get(volume.uuid);
  const { usedMiB = Infinity, freeMiB = Infinity } = report ?? {};
  const { containerPath, sizeMiB = report?.sizeMiB ?? wantedMiB } = volume;
  const limit = limitMiB(wantedMiB, containerPath, app);
  const isTooSmall = limit < limitMiB(sizeMiB, containerPath, app) && usedMiB > limit;
  // A report from before the last resize does not include the disk that the resize has freed.
  const isTooLarge = wantedMiB > Math.max(sizeMiB, (report?.sizeMiB ?? 0) + freeMiB + spareMiB);
  return isTooSmall || isTooLarge ? sizeMiB : wantedMiB;
}
