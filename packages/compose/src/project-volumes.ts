/** Decides what each local volume of the top-level key `volumes` becomes, given the data that the cluster already has. */
import { posix } from "node:path";
import type { Volume } from "@mesolite/api";
import { anonymousName, sharedAnonymousName } from "./anonymous-volumes.ts";
import type { Project } from "./load-project.ts";
import { booleanOf, field, jsonOf, mibOf, optionalField, textOf, refuseOtherKeys } from "./node-values.ts";
import type { Node } from "./parse-tree.ts";
import { InvalidValue } from "./problems.ts";

/** A per-instance volume whose data the release copies into a new named volume. */
export interface Handover {
  readonly from: Volume;
  /** The full name of the named volume. */
  readonly to: string;
}

export interface ProjectVolume {
  /** Undefined if each instance has its own volume. */
  readonly name: string | undefined;
  readonly settings: { readonly size?: number; readonly type?: string; readonly backup?: unknown };
  readonly handover?: Handover | undefined;
}

/** @param users the IDs of the apps that mount the volume @throws InvalidValue */
export function projectVolumeOf(key: string, declaration: Node, users: readonly string[], project: Project): ProjectVolume {
  const { id, cluster, problems } = project;
  const settings = settingsOf(declaration, project);
  const perReplica = optionalField(field(declaration, "x-mesolite"), "perReplica", booleanOf);
  const name = optionalField(declaration, "name", textOf) ?? key;
  const fullName = posix.resolve(id, name);
  const current = (cluster?.volumes ?? []).filter(isCurrent);
  const named = current.find((volume) => volume.name === fullName);
  if (optionalField(declaration, "external", booleanOf)) {
    if (cluster && !named) throw new InvalidValue(declaration, `the volume ${fullName} does not exist; see "mesolite volumes"`);
    return { name, settings };
  }

  // `name` can keep the data of a volume whose key has changed.
  const holder = holderOf(key, project) ?? (isDeclared(name, project) ? undefined : holderOf(name, project));
  const earlier = current.filter(
    ({ name: own, appId, containerPath }) =>
      own === undefined &&
      (holder
        ? appId === holder.id && containerPath === holder.path
        : !named && posix.dirname(appId) === id && containerPath === key),
  );
  const [user, second] = users;
  const isOwn = holder ? holder.id === user && holder.path === key : earlier.some(({ appId }) => appId === user);
  const sources = latestOf(earlier);
  const [from] = sources;

  if (perReplica ?? (isOwn && second === undefined)) {
    if (second !== undefined)
      throw new InvalidValue(declaration, `${user} and ${second} both mount it; remove "perReplica" to share it`);
    const unused = isOwn ? undefined : (from ?? named);
    if (unused)
      problems.warn(
        declaration,
        `${user} gets new volumes, and the data of ${unused.name ?? unused.appId} is retained; copy it with "mesolite volumes restore NEW_ID --from ${unused.id}"`,
      );
    else if (perReplica === undefined && Number(holder?.instances) > 1)
      problems.warn(
        declaration,
        'each replica keeps its own volume; set "x-mesolite: { perReplica: true }" to get the same in a new project',
      );
    return { name: undefined, settings };
  }
  if (sources.length > 1) {
    const remedy =
      from?.state === "in-use" ? `Scale ${from.appId} to 1 first` : 'Remove the others with "mesolite volumes delete"';
    throw new InvalidValue(
      declaration,
      `the data is in ${sources.length} separate volumes (${sources.map((one) => one.id.slice(0, 8)).join(", ")}), and only one can become the shared volume. ${remedy}, or set "x-mesolite: { perReplica: true }"`,
    );
  }
  if (from && named?.usedBy?.length)
    throw new InvalidValue(
      declaration,
      `the data of ${from.appId} would replace ${fullName}, which ${named.usedBy[0]} uses; set another "name"`,
    );
  return { name, settings, handover: from && { from, to: fullName } };
}

/**
 * Returns the copy with which an anonymous volume keeps its data when a new named volume is mounted at its path. There is none if
 * several volumes have data, and Marathon then objects to the change.
 * @param mounts where the services mount the whole named volume
 */
export function anonymousHandoverOf(
  name: string,
  mounts: readonly { readonly appId: string; readonly path: string }[],
  { id, cluster }: Project,
): Handover | undefined {
  const to = posix.resolve(id, name);
  const current = (cluster?.volumes ?? []).filter(isCurrent);
  if (current.some((volume) => volume.name === to)) return undefined;
  const [from, second] = mounts.flatMap(({ appId, path }) => {
    const [app, key] = [cluster?.apps.get(appId), anonymousName(path)];
    if (app && !app.container?.volumes?.some(({ hostPath }) => hostPath === key)) return [];
    return latestOf(
      current.filter((one) => one.appId === appId && one.containerPath === key && (app ?? one.retainedBecause !== "dropped")),
    );
  });
  return from && !second ? { from, to } : undefined;
}

/** Returns the volumes that were in use most recently. */
function latestOf(volumes: readonly Volume[]): readonly Volume[] {
  const byState = [["in-use", "missing"], ["suspended"], ["retained"]].map((states) =>
    volumes.filter(({ state }) => states.includes(state)),
  );
  return byState.find((some) => some.length > 0) ?? [];
}

/** Converts an anonymous volume that `volumes_from` shares. @throws InvalidValue */
export function sharedVolumeOf(appId: string, path: string, node: Node, { id, cluster }: Project): ProjectVolume {
  const name = sharedAnonymousName(appId, path);
  const [from, second] = (cluster?.volumes ?? []).filter(
    (one) => one.appId === appId && one.containerPath === anonymousName(path) && isCurrent(one) && one.state !== "retained",
  );
  if (second)
    throw new InvalidValue(
      node,
      `each replica has its own data at ${path}, so volumes_from cannot share it. Scale ${appId} to 1, and remove the other volumes with "mesolite volumes delete"`,
    );
  return { name, settings: {}, handover: from && { from, to: `${id}/${name}` } };
}

/** Returns the named volume that stands for an external Docker volume which the project's team may not use. */
export function teamVolumeOf(
  name: string,
  declaration: Node,
  { id, cluster, externalVolumes, problems }: Project,
): string | undefined {
  const fullName = `/${id.split("/")[1]}/${name}`;
  const mounts = [...(cluster?.apps.values() ?? [])].flatMap(({ container }) => container?.volumes ?? []);
  if (mounts.some(({ external }) => external?.name === name)) return undefined;
  if (mounts.some(({ named }) => named?.name === fullName)) return fullName;
  if (externalVolumes?.some((entry) => (entry.endsWith("%") ? name.startsWith(entry.slice(0, -1)) : entry === name)) !== false)
    return undefined;
  if (!cluster?.volumes.some((volume) => volume.name === fullName))
    problems.warn(
      declaration,
      `the team may not use the Docker volume ${name}, so this is the new, empty volume ${fullName}; "mesolite volumes import" can fill it`,
    );
  return fullName;
}

/** Returns false for the old copies that a move or a restore leaves. */
export function isCurrent({ state, retainedBecause }: Volume): boolean {
  return (
    state !== "deleting" && retainedBecause !== "moved" && retainedBecause !== "replaced" && retainedBecause !== "unfinished"
  );
}

function isDeclared(key: string, { root }: Project): boolean {
  const volumes = field(root, "volumes");
  return volumes?.kind === "map" && volumes.entries.has(key);
}

interface Holder {
  readonly id: string;
  readonly path: string;
  readonly instances: number;
}

/** Returns the deployed app that has a per-instance volume of this name. */
function holderOf(path: string, { cluster }: Project): Holder | undefined {
  for (const { id, instances, container } of cluster?.apps.values() ?? []) {
    const persistent = container?.volumes?.find(({ containerPath }) => containerPath === path)?.persistent;
    if (persistent) return { id, path, instances };
  }
  return undefined;
}

function settingsOf(declaration: Node, { problems }: Project): ProjectVolume["settings"] {
  refuseOtherKeys(declaration, ["driver", "external", "name", "labels", "driver_opts", "x-mesolite"], problems);
  const extension = field(declaration, "x-mesolite");
  refuseOtherKeys(extension, ["size", "type", "backup", "perReplica"], problems);
  // A number without a unit means MiB, as in an app definition.
  const size = optionalField(extension, "size", (node) => (/^\d+$/.test(textOf(node)) ? Number(textOf(node)) : mibOf(node)));
  return { size, type: optionalField(extension, "type", textOf), backup: optionalField(extension, "backup", jsonOf) };
}
