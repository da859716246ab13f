import { cleanText } from "../terminal/clean-text.ts";

/** A persistent volume in Marathon's responses. */
export interface Volume {
  readonly id: string;
  readonly persistenceId: string;
  readonly appId: string;
  readonly containerPath: string;
  readonly sizeMiB?: number;
  readonly host: string;
  readonly state: string;
}

export function sizeText({ sizeMiB }: Volume): string {
  return sizeMiB === undefined ? "unknown size" : `${sizeMiB} MiB`;
}

export function volumeText(volume: Volume): string {
  const { id, containerPath, host } = volume;
  return cleanText(`volume "${containerPath}" on ${host} (${sizeText(volume)}, ${id})`);
}
