/** The data that an app keeps on its machine outside Marathon's volumes. Marathon cannot move this data. */
import { isComposeService, propertiesOf } from "@mesolite/base";
import type { App, Volume } from "./app.ts";

/** An app mounts these to use or observe the machine that it runs on, whichever that is. */
const systemPaths: readonly string[] = [
  ...["/dev", "/proc", "/sys", "/run", "/var/run", "/var/lock", "/lib/modules", "/usr/lib/modules", "/usr/share/zoneinfo"],
  ...["/etc/localtime", "/etc/timezone", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf", "/etc/machine-id", "/etc/os-release"],
  ...["/etc/passwd", "/etc/group", "/etc/ssl/certs", "/tmp/.X11-unix", "/var/lib/docker/containers", "/var/log/journal"],
  ...["/usr/bin/docker"],
];

/** Like `systemPaths`, except that a subdirectory may belong to an app. */
const systemRoots: ReadonlySet<string> = new Set(["/", "/tmp", "/var/log", "/var/lib/docker", "/var/lib/docker/volumes"]);

/** Removable disks are mounted here, below a system path. */
const mediaPath = "/run/media";

type Mounts = Pick<App, "container" | "pod"> & Partial<Pick<App, "compose" | "labels" | "onEveryAgent">>;

const cache = new WeakMap<Mounts, readonly string[]>();

/** Returns the host paths and the names of the local Docker volumes to which the app can write data. */
export function hostDataOf(app: Mounts): readonly string[] {
  if (!app.container && !app.pod) return [];
  const known = cache.get(app);
  if (known) return known;
  const portable = (propertiesOf(app).portablePaths ?? []).flatMap((path) => normalisePath(path.trim()) || []);
  const sources = new Set(writableSources(app).map(normalisePath));
  const data = [...sources].filter((path) => !isSystemPath(path) && !portable.some((parent) => isWithin(path, parent)));
  cache.set(app, data);
  return data;
}

/** Whether the app always returns to its host data. Outside Compose, logs and caches hold an app only during a drain. */
export function staysWithHostData(app: Mounts): boolean {
  const isDisposable = (path: string): boolean => isWithin(path, "/var/log") || isWithin(path, "/var/cache");
  return sharesHostData(app) || (!app.onEveryAgent && !hostDataOf(app).every(isDisposable));
}

/** Whether the app's replicas, and the apps of its group with the same path, use one copy of the data, as Docker users expect. */
export function sharesHostData(app: Mounts): boolean {
  return (isComposeService(app) || savesHostData(app)) && !app.onEveryAgent && hostDataOf(app).length > 0;
}

export function savesHostData({ container }: Mounts): boolean {
  return container?.volumes.some(({ backup }) => backup !== undefined) ?? false;
}

export function mountsOfHostPath({ container }: Mounts, path: string): readonly Volume[] {
  return container?.volumes.filter(({ hostPath = "" }) => normalisePath(hostPath) === path) ?? [];
}

/** Returns the other places to which the app can write data: portable paths, and the volumes of storage drivers. */
export function externalDataOf(app: Mounts): readonly string[] {
  const sources = [
    ...writableSources(app).map(normalisePath),
    ...(app.container?.volumes ?? []).flatMap(({ external }) => external?.name ?? []),
    ...dockerMountsOf(app).flatMap(({ source }) => normalisePath(source) || []),
  ];
  return [...new Set(sources)].filter((source) => !isSystemPath(source) && !hostDataOf(app).includes(source));
}

/** Whether Docker parameters mount a volume that is not host data, because it is anonymous or belongs to a storage driver. */
export function hasOtherDockerVolume(app: Mounts): boolean {
  return dockerMountsOf(app).some(({ isLocal }) => !isLocal);
}

export function isWithin(path: string, parent: string): boolean {
  return path === parent || path.startsWith(parent === "/" ? parent : `${parent}/`);
}

export function isSystemPath(path: string): boolean {
  if (systemRoots.has(path) || /\.sock(et)?$/.test(path)) return true;
  return !isWithin(path, mediaPath) && systemPaths.some((parent) => isWithin(path, parent));
}

export function normalisePath(path: string): string {
  if (!path.startsWith("/")) return path;
  const segments: string[] = [];
  for (const segment of path.split("/")) {
    if (segment === "..") segments.pop();
    else if (segment !== "" && segment !== ".") segments.push(segment);
  }
  return `/${segments.join("/")}`;
}

/** A relative host path lies in the sandbox, or in a volume that is mounted there. */
function writableSources(app: Mounts): string[] {
  const mounts = app.pod?.containers.flatMap(({ volumeMounts }) => volumeMounts) ?? [];
  const written = new Set(mounts.flatMap(({ name, readOnly }) => (readOnly ? [] : name)));
  return [
    ...(app.pod?.volumes ?? []).flatMap(({ name, host }) => (host?.startsWith("/") && written.has(name) ? host : [])),
    ...(app.container?.volumes ?? []).flatMap(({ hostPath, external, mode }) => {
      if (external?.options?.["dvdi/driver"] === "local") return external.name ?? [];
      return hostPath?.startsWith("/") && mode !== "RO" ? hostPath : [];
    }),
    ...dockerMountsOf(app).flatMap(({ source, isLocal }) => (isLocal ? source : [])),
  ];
}

interface DockerMount {
  /** Empty for an anonymous volume. */
  readonly source: string;
  readonly target?: string | undefined;
  /** Whether the machine keeps the data. */
  readonly isLocal: boolean;
}

/** Returns the writable mounts among the Docker parameters. */
export function dockerMountsOf({ container }: Mounts): DockerMount[] {
  const parameters = container?.docker?.parameters ?? [];
  const defaultDriver = parameters.find(({ key }) => key === "volume-driver")?.value;
  const mountOf = (source = "", target?: string, driver = "local"): DockerMount => ({
    source,
    target,
    isLocal: source.startsWith("/") || (source !== "" && driver === "local"),
  });
  return parameters.flatMap(({ key, value }) => {
    if (key === "volumes-from") return value.endsWith(":ro") ? [] : mountOf(value.replace(/:rw$/, ""));
    if (key === "volume") {
      const [source, target, options = ""] = value.split(":");
      return options.split(",").includes("ro")
        ? []
        : target === undefined
          ? mountOf("", source)
          : mountOf(source, target, defaultDriver);
    }
    if (key !== "mount") return [];
    const pairs = value.split(",").map((field) => field.split("="));
    const fields = new Map(pairs.map(([name, text = "true"]) => [name, text]));
    const isReadOnly = ["true", "1"].includes(fields.get("readonly") ?? fields.get("ro") ?? "");
    if (isReadOnly || fields.get("type") === "tmpfs") return [];
    const target = fields.get("target") ?? fields.get("destination") ?? fields.get("dst");
    const mount = mountOf(fields.get("source") ?? fields.get("src"), target, fields.get("volume-driver"));
    return /(^|,)volume-opt=type=(nfs4?|cifs)(,|$)/.test(value) ? { ...mount, isLocal: false } : mount;
  });
}
