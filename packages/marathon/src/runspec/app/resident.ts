/**
 * Helpers for apps with persistent volumes, whose instances stay on the agent that has their data. Marathon calls these apps
 * resident.
 */
import { unlimitedVolumeMiB } from "@mesolite/base";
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

/** Returns the disk that a persistent or named volume reserves. */
export function reservedMiB({ size }: { readonly size?: number | undefined }): number {
  return size ?? unlimitedVolumeMiB;
}

export function isLocalVolume(volume: Volume): volume is LocalVolume {
  return volume.persistent !== undefined;
}

/**
 * Returns undefined for an app without persistent volumes, even if it sets `residency`, because the field has no effect there.
 */
export function normaliseResidency(raw: RawApp): App["residency"] {
  if (!isResident(raw)) return undefined;
  return {
    relaunchEscalationTimeoutSeconds: raw.residency?.relaunchEscalationTimeoutSeconds ?? 3600,
    taskLostBehavior: raw.residency?.taskLostBehavior ?? "WAIT_FOREVER",
  };
}

/**
 * Returns the fallback role for a resident app. Resources cannot be reserved for the role "*", so the app needs a role even if
 * neither its definition nor Marathon's configuration sets one. The fallback is the first segment of the app's ID, which is the
 * name of its top-level group or of the top-level app itself.
 */
export function residentRole(appId: string): string {
  return segmentsOf(appId)[0] ?? "*";
}
