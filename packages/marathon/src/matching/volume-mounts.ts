/** How a task's description refers to the volumes among its resources. */
import type { NamedVolume, PodVolume } from "@mesolite/api";
import { copyImageLabel } from "@mesolite/base";
import type { Volume } from "@mesolite/wire";
import type { Labels } from "../runspec/app/app.ts";
import { fullVolumeName, sandboxPathOf } from "../runspec/app/named-mounts.ts";
import { segmentsOf } from "../runspec/path-id.ts";

/** Only agents that resolve a subdirectory without following links accept a source of type SELF. All agents know the other forms. */
export function namedMount(
  definitionId: string,
  { name, subPath }: NamedVolume,
  mount: Pick<Volume, "container_path" | "mode">,
  isPod: boolean,
): Volume {
  const path = [sandboxPathOf(fullVolumeName(name, definitionId)), ...segmentsOf(subPath ?? "")].join("/");
  const isWhole = subPath === undefined;
  if (isWhole && !isPod && mount.container_path.startsWith("/")) return { ...mount, host_path: path };
  return { ...mount, source: { type: "SANDBOX_PATH", sandbox_path: { type: isWhole && isPod ? "PARENT" : "SELF", path } } };
}

/** @param volumes `name` is the sandbox path of a persistent volume */
export function copyImageLabels(
  definitionId: string,
  volumes: readonly Pick<PodVolume, "name" | "persistent" | "named">[],
): Labels {
  const byPath = new Map<string, boolean>();
  for (const { name, persistent, named } of volumes) {
    const copyImage = (persistent ?? named)?.copyImage;
    const path = named ? sandboxPathOf(fullVolumeName(named.name, definitionId)) : name;
    if (copyImage !== undefined) byPath.set(path, copyImage || byPath.get(path) === true);
  }
  return byPath.size === 0 ? {} : { [copyImageLabel]: JSON.stringify(Object.fromEntries(byPath)) };
}
