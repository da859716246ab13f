import type { Explanation } from "@mesolite/api";
import type { App } from "../runspec/app/app.ts";
import { fullVolumeName } from "../runspec/app/named-mounts.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** Says for each volume with uploaded files whether a new version still replaces them. */
export function describeFiles({ volumes }: Pick<MarathonState, "volumes">, { id, container }: App): Explanation["files"] {
  const found = new Map<string, NonNullable<Explanation["files"]>[number]>();
  for (const { named, files, containerPath } of container?.volumes ?? []) {
    if (!named || !files) continue;
    const [volume, source] = [fullVolumeName(named.name, id), files.source ?? containerPath];
    const status = volumes.reports.get(volumes.named.get(volume)?.volumes[0].uuid ?? "")?.files;
    const isData = status?.state === "written";
    const written = status?.path === undefined ? "" : `, such as ${status.path}`;
    const text = status?.isBehind
      ? `${source} still has the files of an earlier version, because a task has written ${status.path}. Change one of its files and apply again to see your options`
      : isData
        ? `${source} is data, because a task has written ${status.path}. Updates and rollbacks leave it alone. To replace it, use "mesolite volumes import ${volume}"`
        : `${source} is configuration in the volume ${volume}. Updates and rollbacks replace its files, except those that a task has written${written}`;
    if (status) found.set(volume, { source, volume, isData, text });
  }
  return found.size === 0 ? undefined : [...found.values()];
}
