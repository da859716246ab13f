import { dirname } from "node:path";
import type { EngineStorage } from "../containerizer.ts";
import type { Engine } from "./engine.ts";
import { layerDirOf } from "./layer-watch.ts";
import { copiesDirectoryName } from "../uploads/uploads.ts";

interface Inspected {
  readonly SizeRw?: number;
  readonly State?: { readonly Pid?: number };
  readonly LogPath?: string;
  readonly HostnamePath?: string;
  readonly Mounts?: readonly { readonly Type: string; readonly Source: string; readonly RW: boolean }[];
}

/** This is expensive, because the engine visits every file in the writable layer. */
export async function engineStorage(engine: Engine, engineId: string): Promise<EngineStorage> {
  const found = await engine.call<Inspected>({ method: "GET", path: `/containers/${engineId}/json`, query: { size: "1" } });
  const file = found.LogPath || found.HostnamePath;
  const dir = file?.includes("containers/") ? dirname(file) : "";
  return {
    dir,
    layerDir: (await layerDirOf(found.State?.Pid)) ?? dir,
    layerBytes: found.SizeRw ?? 0,
    volumePaths: (found.Mounts ?? []).flatMap(({ Type, Source, RW }) =>
      (Type === "volume" || Source.includes(`/${copiesDirectoryName}/`)) && RW ? Source : [],
    ),
  };
}
