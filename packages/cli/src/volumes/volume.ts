import type * as api from "@mesolite/api";
import { cleanText } from "../terminal/print.ts";

/** The fields of a volume that appear both in Marathon's volume list and in the result of a dry run. */
export type Volume = Pick<api.Volume, "id" | "persistenceId" | "appId" | "containerPath" | "sizeMiB" | "host" | "state">;

export function sizeText({ sizeMiB }: Volume): string {
  return sizeMiB === undefined ? "unknown size" : `${sizeMiB} MiB`;
}

export function volumeText(volume: Volume): string {
  const { id, containerPath, host } = volume;
  return cleanText(`volume "${containerPath}" on ${host} (${sizeText(volume)}, ${id})`);
}
