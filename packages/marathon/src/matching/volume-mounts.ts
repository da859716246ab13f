/** How a task's description refers to the volumes among its resources. */
import type { NamedVolume, PodVolume } from "@mesolite/api";
import { blobPath, copyImageLabel, uploadPlaceholder, uploadsLabel, type UploadSource } from "@mesolite/base";
import type { Volume } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import type { App, Labels } from "../runspec/app/app.ts";
import { fullVolumeName, sandboxPathOf } from "../runspec/app/named-mounts.ts";
import { segmentsOf } from "../runspec/path-id.ts";
import { artifactUrl } from "./artifact-url.ts";

/** Only agents that resolve a subdirectory without following links accept a source of type SELF. All agents know the other forms. */
export function namedMount(
  definitionId: string,
  named: NamedVolume,
  mount: Pick<Volume, "container_path" | "mode">,
  isPod: boolean,
): Volume {
  const path = mountedPath(definitionId, named);
  const isWhole = named.subPath === undefined;
  if (isWhole && !isPod && mount.container_path.startsWith("/")) return { ...mount, host_path: path };
  return { ...mount, source: { type: "SANDBOX_PATH", sandbox_path: { type: isWhole && isPod ? "PARENT" : "SELF", path } } };
}

function mountedPath(definitionId: string, { name, subPath = "" }: NamedVolume): string {
  return [sandboxPathOf(fullVolumeName(name, definitionId)), ...segmentsOf(subPath)].join("/");
}

/** The source of each volume that `uploadLabels` describes. */
export const uploadSource: Volume["source"] = { type: "SANDBOX_PATH", sandbox_path: { type: "SELF", path: uploadPlaceholder } };

export function uploadLabels(
  { id, container }: App,
  config: MarathonConfig,
  uploads?: ReadonlyMap<string, Pick<UploadSource, "earlier" | "terms">>,
): Labels {
  const entries = (container?.volumes ?? []).flatMap(({ files, named, containerPath }) => {
    if (!files) return [];
    const uri = artifactUrl(`artifact://${blobPath(id, files.sha256)}`, config);
    return [
      [containerPath, { uri, ...uploads?.get(containerPath), uid: files.uid, path: named && mountedPath(id, named) }] as const,
    ];
  });
  return entries.length === 0 ? {} : { [uploadsLabel]: JSON.stringify(Object.fromEntries(entries)) };
}

/** @param volumes `name` is the sandbox path of a persistent volume */
export function copyImageLabels(
  definitionId: string,
  volumes: readonly (Pick<PodVolume, "name" | "persistent" | "named"> & { readonly files?: object })[],
): Labels {
  const byPath = new Map<string, boolean | "imageVolumes">();
  for (const { name, persistent, named, files } of volumes) {
    // With either value, the agent keeps the owners and modes of the files.
    const copyImage = named && files ? false : (persistent ?? named)?.copyImage;
    const path = named ? sandboxPathOf(fullVolumeName(named.name, definitionId)) : name;
    if (persistent?.imageVolumes) byPath.set(path, "imageVolumes");
    else if (copyImage !== undefined) byPath.set(path, copyImage || byPath.get(path) === true);
  }
  return byPath.size === 0 ? {} : { [copyImageLabel]: JSON.stringify(Object.fromEntries(byPath)) };
}
