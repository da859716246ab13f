import type * as api from "@mesolite/api";
import { cleanText } from "../terminal/print.ts";

/** The fields that a volume has both in the list of volumes and in a plan. */
export type Volume = Pick<api.Volume, "id" | "persistenceId" | "appId" | "containerPath" | "sizeMiB" | "host" | "state">;

export function sizeText({ sizeMiB }: Volume): string {
  return sizeMiB === undefined ? "unknown size" : `${sizeMiB} MiB`;
}

export function volumeText(volume: Volume): string {
  const { id, containerPath, host } = volume;
  return cleanText(`volume "${containerPath}" on ${host} (${sizeText(volume)}, ${id})`);
}
