/** Decides which anonymous volumes of a service, including those of its image, become persistent volumes. */
import { createHash } from "node:crypto";
import { posix } from "node:path";
import { anonymousVolumeName, isScratchPath } from "@mesolite/base";
import type { Project } from "./load-project.ts";
import { booleanOf, field, itemsOf, jsonOf, optionalField, textOf } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";

/** A key in the `x-mesolite` of a service that is not an app field. */
export const keepKey = "keepAnonymousVolumes";

/** The volume with `imageVolumes`, for an image that could not be inspected. The name connects a service to its data. */
export const holderName = "image-volumes";

export function anonymousName(path: string): string {
  return anonymousVolumeName(path, createHash("sha256").update(path).digest("hex"));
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

interface KeptVolumes {
  /** The sorted paths in the container. */
  readonly paths: readonly string[];
  /** The paths whose data is in the volume `holderName`. Undefined if the service does not have that volume. */
  readonly held?: readonly string[] | undefined;
}

/** @throws InvalidValue */
export function keptVolumesOf(
  service: Node,
  appId: string,
  { listed, mounted, shared }: ServicePaths,
  project: Project,
): KeptVolumes {
  const { cluster, problems } = project;
  if (optionalField(field(service, "x-mesolite"), keepKey, booleanOf) === false) return { paths: [] };
  const { volumes = [], docker } = cluster?.apps.get(appId)?.container ?? {};
  const deployed = volumes.flatMap(({ containerPath: path, hostPath, persistent }) =>
    hostPath === anonymousName(path) ? path : (persistent?.imageVolumes ?? []),
  );
  const { image, message } = cluster?.images.get(appId) ?? {};
  const position = field(service, "image") ?? service;
  // Only an agent that can inspect images can also copy the data of a deployed Docker volume.
  const isInDocker = (path: string): boolean =>
    docker?.parameters?.some(({ key, value }) => key === "volume" && posix.resolve("/", value) === path) === true;
  const declared = image?.volumes.filter((path) => !isScratchPath(path));
  const wanted = declared ? [...listed, ...declared] : [...listed.filter((path) => !isInDocker(path)), ...deployed];
  const covered = new Set(["/", ...mounted, ...parameterPaths(service)]);
  const paths = [...new Set(wanted)].filter((path) => !covered.has(path)).toSorted();
  for (const path of deployed.filter((one) => !paths.includes(one) && !shared.includes(one)))
    problems.warn(
      position,
      `the service no longer uses its anonymous volume at ${path}, which is retained; "mesolite volumes restore TARGET --from ID" copies the data to another volume`,
    );
  const existing = existingVolumes(appId, project);
  const hasHolder = existing.has(holderName);
  // Until the definition lists the paths that the agent keeps, Marathon cannot object.
  const isNewMount = (path: string): boolean =>
    !deployed.includes(path) && !volumes.some(({ containerPath }) => posix.resolve("/", containerPath) === path);
  const hiding =
    hasHolder &&
    docker &&
    mounted.find(
      (path) => declared?.includes(path) && isNewMount(path) && !docker.parameters?.some(({ value }) => value.includes(path)),
    );
  if (hiding)
    problems.error(
      position,
      `the new mount at ${hiding} would hide the data that the service has there. Apply the file without that mount first, or set "x-mesolite: { ${keepKey}: false }" to start without the data`,
    );
  const held = hasHolder
    ? paths.filter((path) => !existing.has(anonymousName(path)) && (declared ?? deployed).includes(path))
    : [];
  const isOpen = !image && (hasHolder || (message !== undefined && needsHolder(service, appId, paths, project)));
  if (message !== undefined) {
    const effect = isOpen
      ? "The agent keeps any VOLUME that it finds, so each instance stays on its machine"
      : "The service gets no new volumes";
    problems.warn(position, `cannot inspect the image: ${message}. ${effect}; apply the file again when this is fixed`);
  }
  return { paths, held: isOpen || held.length > 0 ? held : undefined };
}

/** Returns the names of a service's volumes per instance, or of those that it had when it was removed. */
function existingVolumes(appId: string, { cluster }: Project): ReadonlySet<string> {
  const app = cluster?.apps.get(appId);
  const volumes = app
    ? app.container?.volumes?.filter(({ persistent }) => persistent)
    : cluster?.volumes.filter(
        ({ appId: owner, name, state, retainedBecause = "appRemoved" }) =>
          owner === appId &&
          name === undefined &&
          state !== "deleting" &&
          ["appRemoved", "restored", "discovered"].includes(retainedBecause),
      );
  return new Set(volumes?.map(({ containerPath }) => containerPath));
}

/** Decides about a service whose image cannot be inspected. @throws InvalidValue if no choice is safe */
function needsHolder(service: Node, appId: string, paths: readonly string[], project: Project): boolean {
  const { cluster } = project;
  const { docker, volumes = [] } = cluster?.apps.get(appId)?.container ?? {};
  const refusal = (consequence: string, remedy: string): InvalidValue =>
    new InvalidValue(
      field(service, "image") ?? service,
      `cannot inspect the image, so ${consequence}: ${cluster?.images.get(appId)?.message}. Fix that, or ${remedy}`,
    );
  if (docker && docker.image === (cluster?.pins?.get(appId)?.reference ?? optionalField(service, "image", textOf))) return false;
  const isUnplaced = (name: string): boolean => /-[0-9a-f]{6}$/.test(name) && !paths.some((path) => anonymousName(path) === name);
  if (!docker && [...existingVolumes(appId, project)].some(isUnplaced))
    throw refusal("the paths of the service's retained volumes are unknown", 'list those paths under "volumes"');
  // With its first volume, a service stops before its replacement starts. A mistyped image would then cause an outage.
  const stopsFirst = volumes.some(({ persistent, named, mode }) => (persistent ?? named) && mode !== "RO");
  if (!docker || stopsFirst || field(field(service, "x-mesolite"), keepKey)) return true;
  throw refusal("it is unknown whether it has a VOLUME", `set "${keepKey}" in "x-mesolite" to true or false`);
}

/** Returns the paths that Docker parameters mount. */
function parameterPaths(service: Node): readonly string[] {
  const parameters = itemsOf(["x-mesolite", "container", "docker", "parameters"].reduce<Node | undefined>(field, service));
  const mounts = parameters.filter((one) => ["volume", "mount", "tmpfs"].includes(optionalField(one, "key", textOf) ?? ""));
  return [...itemsOf(field(service, "tmpfs")), ...mounts.flatMap((one) => field(one, "value") ?? [])]
    .flatMap((node) => textOf(node).split(/[:,=]/))
    .flatMap((part) => (part.startsWith("/") ? posix.resolve(part) : []));
}

function unless(node: Node | undefined, allowed: unknown): Node | undefined {
  return node && JSON.stringify(jsonOf(node)) !== JSON.stringify(allowed) ? node : undefined;
}

/** Returns the fields that replace the settings in `x-mesolite` which an app with persistent volumes cannot have. */
export function residentOverrides(service: Node, { problems }: Project): Readonly<Record<string, unknown>> {
  const extension = field(service, "x-mesolite");
  const replace = (node: Node | undefined, fields: object): object | undefined => {
    if (node)
      problems.warn(
        node,
        `ignored, because the service keeps data in anonymous volumes; if that data is disposable, set "x-mesolite: { ${keepKey}: false }"`,
      );
    return node && fields;
  };
  return {
    ...replace(unless(field(field(extension, "upgradeStrategy"), "maximumOverCapacity"), 0), {
      upgradeStrategy: { maximumOverCapacity: 0 },
    }),
    ...replace(unless(field(extension, "unreachableStrategy"), "disabled"), { unreachableStrategy: undefined }),
    ...replace(unless(field(extension, "acceptedResourceRoles"), ["*"]), { acceptedResourceRoles: undefined }),
    ...replace(optionalField(extension, "role", jsonOf) === "*" ? field(extension, "role") : undefined, { role: undefined }),
  };
}
