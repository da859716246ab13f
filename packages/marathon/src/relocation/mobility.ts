import { strategyOf } from "../model/replace.ts";
import type { App } from "../runspec/app/app.ts";
import { hasExternalVolume } from "../runspec/app/external-volumes.ts";
import { hasOtherDockerVolume, hostDataOf } from "../runspec/app/host-data.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { isResident } from "../runspec/app/resident.ts";

/** How an instance of an app can get to another machine. */
export interface Mobility {
  /**
   * - `replace`: a replacement starts first.
   * - `stopFirst`: the replacement needs something that the instance holds, such as its number or an external volume.
   * - `persistentVolume`: only together with its persistent or named volumes.
   * - `hostData`: only by leaving data behind, which needs consent.
   * - `everyAgent`: not at all, because every machine has its own instance.
   */
  readonly method: "replace" | "stopFirst" | "persistentVolume" | "hostData" | "everyAgent";
  /** The host paths and local Docker volumes that would stay behind, even if the app's other volumes moved. */
  readonly hostData: readonly string[];
  /** Whether the app stores nothing outside its sandbox. */
  readonly isStateless: boolean;
}

/**
 * The one rule for drains, rebalancing, volume moves and explanations.
 * @param mayLeaveData whether the operator has agreed to leave host data behind
 */
export function mobilityOf(app: App, mayLeaveData = false): Mobility {
  const hostData = hostDataOf(app);
  const hasVolumes = isResident(app) || hasNamedVolumes(app);
  const hasExternal = hasExternalVolume(app.container ?? {});
  const facts = { hostData, isStateless: !hasVolumes && !hasExternal && hostData.length === 0 && !hasOtherDockerVolume(app) };
  if (app.onEveryAgent) return { method: "everyAgent", ...facts };
  if (hasVolumes) return { method: "persistentVolume", ...facts };
  if (hostData.length > 0 && !mayLeaveData) return { method: "hostData", ...facts };
  return { method: hasExternal || strategyOf(app).isResident ? "stopFirst" : "replace", ...facts };
}
