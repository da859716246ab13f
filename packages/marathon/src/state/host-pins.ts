import type { App } from "../runspec/app/app.ts";
import { hostDataOf, isWithin, sharesHostData, staysWithHostData } from "../runspec/app/host-data.ts";
import { parentId } from "../runspec/path-id.ts";

/** The stored record of the machines on which an app has host data. */
export interface HostPin {
  readonly appId: string;
  /** The app's host paths and local Docker volumes. Empty if the data is in anonymous Docker volumes. */
  readonly paths: readonly string[];
  /** Oldest first. Empty after the app has been released, until it is launched again. */
  readonly hosts: readonly PinnedHost[];
  /** Set once the app has been removed. A service of the same group that mounts one of the paths returns to the data. */
  readonly removedAtMs?: number | undefined;
}

export interface PinnedHost {
  /** Finds the machine again, because the data outlives an agent ID. */
  readonly host: string;
  /** The agent that last ran the app there. */
  readonly agentId: string;
  /** Another agent with this host name may be a new machine. These are the paths that it has, or may start without, by its ID. */
  readonly confirmed?: Readonly<Record<string, readonly string[]>> | undefined;
  /** The number of instances that belong on the machine. */
  readonly instances: number;
  /** Set until a task has run there. A machine that cannot even start the first task has no data to return to. */
  readonly isUntried?: true | undefined;
  /** Set for an app that is pinned only until its instances have returned to this machine. */
  readonly isHeld?: true | undefined;
}

/** Keyed by app ID. */
export type HostPins = Map<string, HostPin>;

export function newHostPins(records: readonly HostPin[]): HostPins {
  return new Map(records.map((pin) => [pin.appId, pin]));
}

/** Returns the machines on which the app, or else another service of its project, has used a path. */
export function hostsWithPath(pins: HostPins, app: App, path: string): readonly PinnedHost[] {
  const id = app.runOf ?? app.id;
  const own = pins.get(id);
  const found =
    own?.paths.includes(path) && appliesTo(own, app) ? [own] : sharesHostData(app) ? pinsSharing(pins, id, [path]) : [];
  return found.flatMap(({ paths, hosts }) => (paths.includes(path) ? hosts : []));
}

/** Whether an agent with the name of a pinned host may use a path. */
export function hasPath(host: PinnedHost, agentId: string, path: string): boolean {
  return host.agentId === agentId || (host.isUntried ?? host.confirmed?.[agentId]?.includes(path) ?? false);
}

/** Returns the pins of the apps in the same group that have one of the paths, including removed apps. */
export function pinsSharing(pins: HostPins, appId: string, paths: readonly string[]): HostPin[] {
  const group = parentId(appId);
  return [...pins.values()].filter(
    (pin) => pin.appId.startsWith(group) && parentId(pin.appId) === group && overlaps(pin.paths, paths),
  );
}

export function overlaps(some: readonly string[], others: readonly string[]): boolean {
  return some.some((a) => others.some((b) => isWithin(a, b) || isWithin(b, a)));
}

/** A pin outlives the definition that needed it, in case that definition is deployed again. */
export function appliesTo({ paths, removedAtMs }: HostPin, app: App): boolean {
  if (app.onEveryAgent) return false;
  if (removedAtMs !== undefined) return staysWithHostData(app) && overlaps(paths, hostDataOf(app));
  return paths.length === 0 || hostDataOf(app).length > 0;
}
