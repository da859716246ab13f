/** What is different for apps with persistent volumes, whose instances stay where their data is. Marathon calls them resident. */
import type { App, PersistentVolume, Volume, RawApp } from "./app.ts";
import { segmentsOf } from "../path-id.ts";

export type LocalVolume = Volume & { readonly persistent: PersistentVolume };

interface WithVolumes {
  readonly container?: { readonly volumes?: readonly Pick<Volume, "persistent">[] | undefined } | undefined;
}

export function isResident({ container }: WithVolumes | Pick<RawApp, "container">): boolean {
  return (container?.volumes ?? []).some((volume) => volume.persistent !== undefined);
}

export function localVolumesOf({ container }: Pick<App, "container">): readonly LocalVolume[] {
  return (container?.volumes ?? []).filter(isLocalVolume);
}

export function isLocalVolume(volume: Volume): volume is LocalVolume {
  return volume.persistent !== undefined;
}

/** `undefined` for other apps, also where one is given: nothing needs it there. */
export function normaliseResidency(raw: RawApp): App["residency"] {
  if (!isResident(raw)) return undefined;
  return {
    relaunchEscalationTimeoutSeconds: raw.residency?.relaunchEscalationTimeoutSeconds ?? 3600,
    taskLostBehavior: raw.residency?.taskLostBehavior ?? "WAIT_FOREVER",
  };
}

/**
 * Nothing can be reserved for the role "*". An app that names no role, of a Marathon that has none, goes by the first name of its id: that of
 * its top-level group, or its own.
 */
export function residentRole(appId: string): string {
  return segmentsOf(appId)[0] ?? "*";
}
