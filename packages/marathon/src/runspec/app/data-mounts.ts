/** Which lasting data an app sees at which path, for every kind of mount. */
import type { App } from "./app.ts";
import { dockerMountsOf, isSystemPath, isWithin, normalisePath } from "./host-data.ts";
import { fullVolumeName } from "./named-mounts.ts";
import { localVolumesOf } from "./resident.ts";

export interface DataMount {
  readonly appId: string;
  /** The path in the container. */
  readonly path: string;
  /** `instance`: each instance has its own volume. `external`: a volume of Docker or of its drivers. */
  readonly kind: "named" | "instance" | "host" | "external";
  /** The full name of a named volume, the name of another volume, or the host path. */
  readonly source: string;
  readonly subPath?: string | undefined;
  readonly isWritable: boolean;
  /** Set if only the agent knows the paths, because the image could not be inspected. `path` is then that in the sandbox. */
  readonly hasUnknownPaths?: boolean | undefined;
  /** The local path whose files are uploaded into the volume. */
  readonly uploadedFrom?: string | undefined;
  /** The hash of those files. */
  readonly upload?: string | undefined;
}

export function dataOf(app: App): readonly DataMount[] {
  const own = new Set(localVolumesOf(app).map(({ containerPath }) => containerPath));
  const volumes = (app.container?.volumes ?? []).flatMap((volume): DataMount | DataMount[] => {
    const { containerPath, hostPath = "", named, persistent, external, mode, files } = volume;
    const mount = {
      appId: app.id,
      path: normalisePath(containerPath),
      isWritable: mode !== "RO",
      uploadedFrom: files?.source,
      upload: files?.sha256,
    };
    if (named) return { ...mount, kind: "named", source: fullVolumeName(named.name, app.id), subPath: named.subPath };
    if (external) return { ...mount, kind: "external", source: external.name ?? "" };
    if (hostPath.startsWith("/")) return { ...mount, kind: "host", source: normalisePath(hostPath) };
    const [source = "", ...below] = (persistent ? containerPath : hostPath).split("/");
    const held = persistent?.imageVolumes?.map(normalisePath);
    if (held?.length)
      return held.map((path) => ({ ...mount, path, kind: "instance", source, subPath: encodeURIComponent(path) }));
    if (held) return { ...mount, kind: "instance", source, hasUnknownPaths: true };
    // A volume that is mounted elsewhere also appears in the sandbox, where the program does not look for it.
    if (persistent && app.container?.volumes.some((other) => isWithin(other.hostPath ?? "", source))) return [];
    return own.has(source) ? { ...mount, kind: "instance", source, subPath: below.join("/") || undefined } : [];
  });
  const parameters = dockerMountsOf(app).flatMap(({ source, target }): DataMount | [] => {
    const kind = source.startsWith("/") ? "host" : "external";
    return source && target
      ? { appId: app.id, path: normalisePath(target), kind, source: normalisePath(source), isWritable: true }
      : [];
  });
  return [...volumes, ...parameters].map((mount) =>
    mount.kind === "host" && isSystemPath(mount.source) ? { ...mount, isWritable: false } : mount,
  );
}

/** Returns a path that identifies, across apps, the directory that a container sees at `path` through a mount. */
export function locationOf({ kind, appId, source, subPath = "", path: root }: DataMount, path = root): string {
  const volume = kind === "host" ? source : encodeURIComponent(kind === "instance" ? `${appId}:${source}` : source);
  return normalisePath(`/${kind}/${volume}/${subPath}/${path.slice(root.length)}`);
}

/** Returns the innermost mount that contains a path. */
export function mountAt(mounts: readonly DataMount[], path: string): DataMount | undefined {
  return mounts.filter((mount) => isWithin(path, mount.path)).sort((a, b) => b.path.length - a.path.length)[0];
}

/** Whether one of `mounts` shows all the data of `mount`, at any path. */
export function isShownBy(mounts: readonly DataMount[], mount: DataMount): boolean {
  const location = locationOf(mount);
  return mounts.some((other) => isWithin(location, locationOf(other)));
}
