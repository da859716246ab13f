/** The named volumes in a definition. The apps that represent pods and job runs list theirs in the same way as any app. */
import type { NamedVolume } from "@mesolite/api";
import { absoluteId, parentId, segmentsOf } from "../path-id.ts";
import type { App } from "./app.ts";

/** One mount of a named volume. `name` is the full name, such as `/shop/media`. */
export interface NamedMount extends NamedVolume {
  readonly containerPath: string;
  readonly isWritable: boolean;
  /** The hash of the uploaded files that the volume gets. */
  readonly upload?: string | undefined;
}

interface WithVolumes {
  readonly container?: { readonly volumes?: readonly { readonly named?: unknown; readonly mode?: string }[] };
}

export function hasNamedVolumes({ container }: WithVolumes): boolean {
  return container?.volumes?.some(({ named }) => named !== undefined) ?? false;
}

export function writesNamedVolume({ container }: WithVolumes): boolean {
  return container?.volumes?.some(({ named, mode }) => named !== undefined && mode !== "RO") ?? false;
}

/** Definitions keep a name as it was written, so that a copy in another group gets that group's volume. */
export function fullVolumeName(name: string, definitionId: string): string {
  return absoluteId(name, parentId(definitionId));
}

/** Cached because the size of a volume is derived from all its users for every offer of its agent. */
const knownMounts = new WeakMap<object, readonly NamedMount[]>();

export function namedMountsOf(app: Pick<App, "id" | "container">): readonly NamedMount[] {
  if (!hasNamedVolumes(app)) return [];
  const mounts =
    knownMounts.get(app) ??
    (app.container?.volumes ?? []).flatMap(({ named, containerPath, mode, files }) =>
      named
        ? { ...named, name: fullVolumeName(named.name, app.id), containerPath, isWritable: mode !== "RO", upload: files?.sha256 }
        : [],
    );
  knownMounts.set(app, mounts);
  return mounts;
}

/** Returns each full name once. */
export function volumeNamesOf(app: Pick<App, "id" | "container">): readonly string[] {
  return hasNamedVolumes(app) ? [...new Set(namedMountsOf(app).map(({ name }) => name))] : [];
}

/** Returns the directory of the sandbox that has the whole volume: "/shop/media" -> "@shop@media". Mounts refer to it. */
export function sandboxPathOf(name: string): string {
  return name.replaceAll("/", "@");
}

/** Returns the top-level group of a definition or a volume, or undefined in the root group. */
export function topGroupOf(id: string): string | undefined {
  return segmentsOf(parentId(id))[0];
}

/** Returns the role that all users of a volume get in place of "*", for which nothing can be reserved. */
export function namedVolumeRole(id: string): string {
  return topGroupOf(id) ?? "volumes";
}
