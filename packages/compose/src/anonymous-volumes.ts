/** Decides which anonymous volumes of a service, including those of its image, become persistent volumes. */
import { createHash } from "node:crypto";
import { posix } from "node:path";
import type { Project } from "./load-project.ts";
import { booleanOf, field, itemsOf, jsonOf, optionalField, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";

/** A key in the `x-mesolite` of a service that is not an app field. */
export const keepKey = "keepAnonymousVolumes";

/** Many stateless images declare these. They hold nothing that is worth tying a service to a machine. */
const scratchPattern = /^(\/var)?\/(tmp$|run(\/|$))/;

/** The name must never change, because it connects a service to its data. */
export function anonymousName(path: string): string {
  const readable = path
    .slice(-24)
    .replace(/[^A-Za-z0-9]+/g, "-")
    .replace(/^-/, "");
  return `${readable}-${createHash("sha256").update(path).digest("hex").slice(0, 6)}`;
}

/** Returns the named volume for an anonymous one that other services mount with `volumes_from`. */
export function sharedAnonymousName(appId: string, path: string): string {
  return `${posix.basename(appId)}-${anonymousName(path)}`;
}

/** Returns the anonymous volumes of a service that are named volumes. They stay so when they are no longer shared. */
export function sharedAnonymousPaths(
  appId: string,
  listed: readonly string[],
  isShared: boolean,
  { cluster }: Project,
): readonly string[] {
  const volumes = cluster?.apps.get(appId)?.container?.volumes ?? [];
  const deployed = volumes.flatMap(({ containerPath: path, named }) =>
    named?.name === sharedAnonymousName(appId, path) ? path : [],
  );
  const paths = new Set([...listed, ...(cluster?.images.get(appId)?.image?.volumes ?? deployed)]);
  return [...paths].filter((path) => isShared || deployed.includes(path)).toSorted();
}

interface ServicePaths {
  /** The anonymous volumes in the file. */
  readonly listed: readonly string[];
  /** The targets of the other mounts. */
  readonly mounted: readonly string[];
  /** The paths in `mounted` that receive the data of the anonymous volume. */
  readonly shared: readonly string[];
}

/** Returns the sorted paths in the container. @throws InvalidValue */
export function keptPathsOf(
  service: Node,
  appId: string,
  { listed, mounted, shared }: ServicePaths,
  project: Project,
): readonly string[] {
  const { cluster, problems } = project;
  if (optionalField(field(service, "x-mesolite"), keepKey, booleanOf) === false || cluster?.isOlderRelease) return [];
  const { volumes = [], docker } = cluster?.apps.get(appId)?.container ?? {};
  const deployed = volumes.flatMap(({ containerPath: path, hostPath }) => (hostPath === anonymousName(path) ? path : []));
  const { image, message } = cluster?.images.get(appId) ?? {};
  const position = field(service, "image") ?? service;
  if (message !== undefined) {
    const effect =
      deployed.length > 0 ? "The service keeps its volumes" : "If the image has a VOLUME, its data does not survive a restart";
    problems.warn(position, `cannot inspect the image: ${message}. ${effect}; apply the file again when this is fixed`);
  }
  // Only an agent that can inspect images can also copy the data of a deployed Docker volume.
  const isInDocker = (path: string): boolean =>
    docker?.parameters?.some(({ key, value }) => key === "volume" && posix.resolve("/", value) === path) === true;
  const wanted = image
    ? [...listed, ...image.volumes.filter((path) => !scratchPattern.test(path))]
    : [...listed.filter((path) => !isInDocker(path)), ...deployed];
  const covered = new Set(["/", ...mounted, ...parameterPaths(service)]);
  const paths = [...new Set(wanted)].filter((path) => !covered.has(path)).toSorted();
  for (const path of deployed.filter((one) => !paths.includes(one) && !shared.includes(one)))
    problems.warn(
      position,
      `the service no longer uses its anonymous volume at ${path}, which is retained; "mesolite volumes restore TARGET --from ID" copies the data to another volume`,
    );
  // For a service that already has data, Marathon rejects the conflicting setting instead.
  const conflict = paths.length > 0 && deployed.length === 0 ? conflictOf(service) : undefined;
  if (!conflict) return paths;
  problems.warn(
    conflict,
    `with this setting, the data in ${paths.join(" and ")} does not survive a restart; mount a volume there, or set "x-mesolite: { ${keepKey}: false }"`,
  );
  return [];
}

/** Returns the paths that Docker parameters mount. */
function parameterPaths(service: Node): readonly string[] {
  const parameters = itemsOf(["x-mesolite", "container", "docker", "parameters"].reduce<Node | undefined>(field, service));
  const mounts = parameters.filter((one) => ["volume", "mount", "tmpfs"].includes(optionalField(one, "key", textOf) ?? ""));
  return [...itemsOf(field(service, "tmpfs")), ...mounts.flatMap((one) => field(one, "value") ?? [])]
    .flatMap((node) => textOf(node).split(/[:,=]/))
    .flatMap((part) => (part.startsWith("/") ? posix.resolve(part) : []));
}

/** Returns a setting that an app with persistent volumes cannot have. */
function conflictOf(service: Node): Node | undefined {
  const extension = field(service, "x-mesolite");
  const unless = (node: Node | undefined, allowed: unknown): Node | undefined =>
    node && JSON.stringify(jsonOf(node)) !== JSON.stringify(allowed) ? node : undefined;
  return (
    unless(field(field(service, "deploy"), "mode"), "replicated") ??
    unless(field(extension, "onEveryAgent"), false) ??
    field(extension, "autoscale") ??
    unless(field(field(extension, "upgradeStrategy"), "maximumOverCapacity"), 0) ??
    unless(field(extension, "unreachableStrategy"), "disabled") ??
    unless(field(extension, "acceptedResourceRoles"), ["*"]) ??
    (optionalField(extension, "role", jsonOf) === "*" ? field(extension, "role") : undefined)
  );
}
