import { existsSync } from "node:fs";
import type { LocalVolume } from "./transfer-context.ts";
import type { VolumeGuard } from "./volume-guard.ts";
import { isEmptyVolume } from "./volume-scripts.ts";

/** Returns, by path, what Marathon needs to know about a copy whose operation it has lost. An idle volume with a task's data is omitted. */
export async function volumeContents(guard: VolumeGuard, volumes: readonly LocalVolume[]): Promise<ReadonlyMap<string, string>> {
  const contents = new Map<string, "partial" | "unused" | "mounted" | "outdated">();
  for (const volume of volumes) {
    const isEmpty = guard.diskProblem(volume) === undefined && (await isEmptyVolume(volume.path).catch(() => true));
    const marker = guard.stateDir(volume);
    if (existsSync(`${marker}.filling`)) contents.set(volume.path, "partial");
    else if (existsSync(`${marker}.outdated`)) contents.set(volume.path, "outdated");
    else if (guard.users([volume]).length > 0) contents.set(volume.path, "mounted");
    else if (isEmpty || existsSync(`${marker}.filled`)) contents.set(volume.path, "unused");
  }
  return contents;
}
