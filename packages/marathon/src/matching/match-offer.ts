import { type Random, must, type UploadSource } from "@mesolite/base";
import { fromMillis, fullDiskAttribute, hasMarker, noImagesAttribute, toMillis, failedPartAttributes } from "@mesolite/resources";
import type { Offer, Resource } from "@mesolite/wire";
import type { MarathonConfig } from "../config.ts";
import { hasLiveTask } from "../model/instance.ts";
import { isShortage, type Mismatch, type ResourceShortfall } from "../model/mismatch.ts";
import { usesImage } from "../runspec/app/app-networks.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import type { App, PersistentVolume } from "../runspec/app/app.ts";
import { hasNamedVolumes, volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isResident, reservedMiB } from "../runspec/app/resident.ts";
import { teamRoleOf } from "../runspec/team-role.ts";
import { constraintValue, constraintValueOfInstance, placeOfOffer, type Place } from "./constraint-value.ts";
import { dependsOnPlaced, meetsConstraint } from "./constraints.ts";
import { type DiskPlace, matchDisks } from "./disk-match.ts";
import { growthShortfalls } from "./growth-shortfalls.ts";
import { networkMismatches } from "./network-mismatches.ts";
import { type OfferPool, type PortRange, reservedRole, unreserved } from "./offer-pool.ts";
import { hostDataMismatches } from "./pinned-hosts.ts";
import type { PlacedInstance } from "./placed-instances.ts";
import { platformMismatches } from "./platform-mismatches.ts";
import { matchPorts, portCount, type PortMatch } from "./port-match.ts";

export interface Match {
  /** For the uploads in named volumes, by container path. */
  readonly uploads?: ReadonlyMap<string, Pick<UploadSource, "earlier" | "terms">>;
  /** The task's resources, excluding its volumes. */
  readonly resources: readonly Resource[];
  /** The executor's resources, if the app defines any. */
  readonly executorResources: readonly Resource[];
  /** The disk for each persistent volume that must be created. */
  readonly disks: readonly Resource[];
  /** The disk for each named volume that must be created, by full name. */
  readonly namedDisks?: ReadonlyMap<string, Resource> | undefined;
  readonly hostPorts: readonly (number | undefined)[];
}

/** A named volume that does not exist yet. */
export type NewVolume = PersistentVolume & { readonly name: string };

export type MatchResult =
  | { readonly ok: true; readonly match: Match }
  | { readonly ok: false; readonly mismatches: readonly Mismatch[] };

/** The inputs of a match other than the app and the offer. */
export interface MatchContext {
  readonly config: MarathonConfig;
  readonly random: Random;
  readonly nowMs: number;
  /** The master's region. Agents in other regions are used only by apps with a `@region` constraint. */
  readonly homeRegion?: string;
  /** Keeps sidecars and their owners together. */
  readonly allows?: (app: App, offer: Offer) => boolean;
  /** Keeps an app on the machines that have its host data. */
  readonly hostData?: Parameters<typeof hostDataMismatches>[0];
  /**
   * Returns the named volumes that a launch would create, or undefined if the app's named volumes rule out the offer. Without this
   * function, named volumes are ignored.
   */
  readonly namedVolumes?: ((app: App, offer: Offer) => readonly NewVolume[] | undefined) | undefined;
}

/**
 * Matches one task of an app against the remaining resources of an offer. On success, the matched resources are removed from
 * `pool`. If the instance already has a reservation, `pool` is the separate pool for that reservation. If a resident instance has
 * no reservation yet, its task can use only unreserved resources.
 * @param placed the app's placed instances of the current configuration
 */
export function matchOffer(
  app: App,
  offer: Offer,
  pool: OfferPool,
  placed: readonly PlacedInstance[],
  context: MatchContext,
): MatchResult {
  const offered = offer.allocation_info?.role ?? app.role;
  if (offered !== app.role) return refuse([{ reason: "UnfulfilledRole", wanted: app.role, offered }]);
  if (context.hostData) {
    const agent = { agentId: offer.agent_id.value, host: offer.hostname };
    const elsewhere = hostDataMismatches(context.hostData, app, agent, pool.instanceId !== undefined);
    if (elsewhere.length > 0) return refuse(elsewhere);
  }
  if (context.allows?.(app, offer) === false) return refuse([{ reason: "NoCorrespondingReservationFound" }]);
  const roles = usableRoles(app, pool);
  const named = context.namedVolumes && hasNamedVolumes(app) ? context.namedVolumes(app, offer) : [];
  if (!named) return refuse([{ reason: "NoCorrespondingReservationFound" }]);
  const volumes = [...named, ...pool.lackingVolumes(app).map(({ persistent }) => persistent)];
  // Mesos does not let a task mix revocable and regular CPUs.
  const isRevocable = app.revocable === true && pool.hasRevocableCpus(app.cpus);
  const regular = isRevocable ? { ...app, cpus: 0 } : app;
  const found: Mismatch[] = [...agentMismatches(app, offer, placed, context), ...shortfalls(regular, pool, roles, volumes)];
  const disks = matchDisks(volumes.filter(isOnOwnDisk), pool.disks());
  if (!disks.ok) found.push({ reason: "InsufficientDisk", wanted: disks.wanted, available: disks.available });
  found.push(...growthShortfalls(app, pool));
  const ranges = pool.portRanges(roles);
  const ports = matchPorts(portsOf(app), ranges, context.random);
  if (!ports.ok) found.push(portShortage(ports));
  else if (pool.instanceId === undefined) found.push(...keptPorts(app, offer, hostPortsOf(ports).length, ranges, context));
  // A task whose volume exists has no other agent to go to.
  const isPinned = context.namedVolumes && hasNamedVolumes(app) && named.length < volumeNamesOf(app).length;
  if (pool.instanceId === undefined && !isPinned && isScarce(app, offer, context.config))
    found.push({ reason: "DeclinedScarceResources", resource: "gpus" });
  if (found.length > 0 || !ports.ok || !disks.ok) return refuse([...foreignRoles(pool, roles, found), ...found]);
  const resources = [
    ...(isRevocable ? pool.takeRevocableCpus(app.cpus) : []),
    ...takeScalars(regular, pool, roles, amountOf),
    ...pool.takePorts(hostPortsOf(ports), roles),
  ];
  const executorResources = takeScalars(app, pool, roles, executorAmountOf);
  const taken = takeDisks(volumes, pool, disks.places);
  const namedDisks =
    named.length > 0 ? new Map(named.map(({ name }, i) => [name, must(taken[i], "disk of a volume")])) : undefined;
  return {
    ok: true,
    match: { resources, executorResources, disks: taken.slice(named.length), namedDisks, hostPorts: ports.hostPorts },
  };
}

/** Returns the reasons why an app cannot run on the offer's agent, regardless of its free resources. */
export function agentMismatches(app: App, offer: Offer, placed: readonly PlacedInstance[], context: MatchContext): Mismatch[] {
  return [
    ...constraintMismatches(app, placeOfOffer(offer), placed, context.homeRegion),
    ...networkMismatches(context.config, app, offer.url?.address.ip),
    ...platformMismatches(context.config, app, offer),
    ...failedPartMismatches(app, offer),
    ...maintenance(offer, context),
    ...(hasMarker(offer, fullDiskAttribute) ? [{ reason: "AgentMaintenance", isDiskFull: true } as const] : []),
  ];
}

/** These are not among the `constraintMismatches`, because the agent remains a place for the app once it is repaired. */
function failedPartMismatches(app: App, offer: Offer): Mismatch[] {
  return (["gpus", "docker"] as const)
    .filter((part) => hasMarker(offer, failedPartAttributes[part]) && (part === "gpus" ? app.gpus > 0 : usesImage(app)))
    .map((failedPart) => ({
      reason: "UnfulfilledConstraint",
      constraint: [failedPartAttributes[failedPart].name, "UNLIKE", "failed"],
      found: "failed",
      failedPart,
    }));
}

export function portShortage({ wanted, available, missing }: Extract<PortMatch, { ok: false }>): Mismatch {
  return { reason: "InsufficientPorts", wanted, available, missing };
}

/** A tenth of an agent's default range. */
const keptPortCount = 100;

/** The last host ports of an agent are kept for the teams that have few of them. */
function keptPorts(app: App, offer: Offer, wanted: number, ranges: readonly PortRange[], context: MatchContext): Mismatch[] {
  const available = portCount(ranges);
  if (wanted === 0 || available - wanted >= keptPortCount || teamRoleOf(context.config, app.id) === undefined) return [];
  const own = context.hostData?.instances
    .onAgent(offer.agent_id.value)
    .filter((one) => one.role === app.role && hasLiveTask(one));
  const held = (own ?? []).reduce((sum, { task }) => sum + (task?.hostPorts.length ?? 0), 0);
  return held + wanted > keptPortCount ? [{ reason: "InsufficientPorts", wanted, available, missing: [], areKept: true }] : [];
}

function isOnOwnDisk({ type }: PersistentVolume): boolean {
  return type !== "root";
}

function takeDisks(volumes: readonly PersistentVolume[], pool: OfferPool, places: readonly DiskPlace[]): Resource[] {
  const left = [...places];
  return volumes.flatMap((volume) => {
    const place = isOnOwnDisk(volume) ? left.shift() : undefined;
    return place ? pool.takeDisk(place.disk, place.sizeMiB) : pool.take("disk", reservedMiB(volume), new Set([unreserved]));
  });
}

function refuse(mismatches: readonly Mismatch[]): MatchResult {
  return { ok: false, mismatches };
}

/**
 * Reports a role mismatch if the app accepts none of the roles of the offered resources. As in Apache Marathon, this is reported
 * only if there is also a resource shortage. An app that requests no resources therefore matches any offer.
 */
function foreignRoles(pool: OfferPool, accepted: ReadonlySet<string>, found: readonly Mismatch[]): Mismatch[] {
  const held = pool.roles();
  if (held.length === 0 || held.some((role) => accepted.has(role)) || !found.some(isShortage)) return [];
  return [{ reason: "UnfulfilledRole", accepted: [...accepted], held }];
}

function usableRoles(app: App, { instanceId }: OfferPool): ReadonlySet<string> {
  if (instanceId !== undefined) return new Set([unreserved, app.role]);
  if (isResident(app)) return new Set([unreserved]);
  return new Set(app.acceptedResourceRoles ?? [unreserved, app.role]);
}

/** Returns the placement constraints that an agent does not satisfy, including the implicit ones for regions and images. */
export function constraintMismatches(
  app: App,
  place: Place,
  placed: readonly PlacedInstance[],
  homeRegion: string | undefined,
): Mismatch[] {
  const failed = app.constraints.filter((constraint) => {
    const others = dependsOnPlaced(constraint) ? placed : [];
    const values = others.map((instance) => constraintValueOfInstance(instance, constraint[0] ?? ""));
    return !meetsConstraint(constraint, place, values);
  });
  const namesRegion = app.constraints.some(([field]) => field === "@region");
  if (homeRegion !== undefined && place.region !== undefined && place.region !== homeRegion && !namesRegion) {
    failed.push(["@region", "IS", homeRegion]);
  }
  const mismatches = failed.map((constraint): Mismatch => ({
    reason: "UnfulfilledConstraint",
    constraint,
    found: constraintValue(place, constraint[0] ?? ""),
  }));
  return hasMarker(place, noImagesAttribute) && usesImage(app) ? [noImages, ...mismatches] : mismatches;
}

const noImages: Mismatch = {
  reason: "UnfulfilledConstraint",
  constraint: [noImagesAttribute.name, "UNLIKE", "unsupported"],
  found: "unsupported",
  needsDocker: true,
};

/** No tasks are launched on an agent whose maintenance window has started, or starts within `--draining_seconds`. */
function maintenance(offer: Offer, { config, nowMs }: MatchContext): Mismatch[] {
  if (!offer.unavailability || !config.maintenanceMode) return [];
  const startMs = offer.unavailability.start.nanoseconds / 1e6;
  const endMs = offer.unavailability.duration ? startMs + offer.unavailability.duration.nanoseconds / 1e6 : Infinity;
  const isInMaintenance = nowMs >= startMs - config.drainingSeconds * 1000 && nowMs < endMs;
  return isInMaintenance ? [{ reason: "AgentMaintenance", startMs }] : [];
}

const scalars = [
  ["cpus", "InsufficientCpus"],
  ["mem", "InsufficientMemory"],
  ["disk", "InsufficientDisk"],
  ["gpus", "InsufficientGpus"],
  ["network_bandwidth", "InsufficientNetworkBandwidth"],
] as const satisfies readonly (readonly [string, ResourceShortfall["reason"]])[];

/** The Mesos names of the scalar resources that a task can request. */
export type ScalarName = (typeof scalars)[number][0];

export function shortageOf(name: ScalarName, wanted: number, available: number): ResourceShortfall {
  return { reason: scalars.find(([other]) => other === name)?.[1] ?? "InsufficientCpus", wanted, available };
}

export const scalarNames: readonly ScalarName[] = scalars.map(([name]) => name);

/** Returns the amount that one task requests, excluding its executor. */
export function amountOf(app: App, name: ScalarName): number {
  return name === "network_bandwidth" ? (app.networkBandwidth ?? 0) : app[name];
}

function executorAmountOf(app: App, name: ScalarName): number {
  return name === "gpus" || name === "network_bandwidth" ? 0 : (app.executorResources?.[name] ?? 0);
}

/** Returns the amount that one task requests, including its executor. */
export function wantedAmount(app: App, name: ScalarName): number {
  return fromMillis(toMillis(amountOf(app, name)) + toMillis(executorAmountOf(app, name))); // Uses fixed-point arithmetic like Mesos, so that 0.1 + 0.2 fits into 0.3.
}

function shortfalls(app: App, pool: OfferPool, roles: ReadonlySet<string>, volumes: readonly PersistentVolume[]): Mismatch[] {
  const forVolumes = volumes.reduce((sum, volume) => (isOnOwnDisk(volume) ? sum : sum + reservedMiB(volume)), 0);
  return scalars.flatMap(([name, reason]) => {
    const wanted = wantedAmount(app, name) + (name === "disk" && roles.has(unreserved) ? forVolumes : 0);
    const available = pool.available(name, roles);
    if (wanted > available) return [{ reason, wanted, available }];
    // A new volume needs unreserved disk. Spare disk in the instance's existing reservation cannot be used for it.
    const free = name === "disk" && forVolumes > 0 ? pool.available(name, new Set([unreserved])) : Infinity;
    return forVolumes > free ? [{ reason, wanted: forVolumes, available: free }] : [];
  });
}

/**
 * Agents with GPUs are kept for apps that request GPUs, unless the app's `GPU_SCHEDULING_BEHAVIOR` label or
 * `--gpu_scheduling_behavior` lifts this restriction.
 */
export function avoidsGpuAgents(app: App, config: MarathonConfig): boolean {
  return app.gpus === 0 && (app.labels["GPU_SCHEDULING_BEHAVIOR"] ?? config.gpuSchedulingBehavior) === "restricted";
}

function isScarce(app: App, offer: Offer, config: MarathonConfig): boolean {
  return (
    avoidsGpuAgents(app, config) &&
    (offer.resources ?? []).some((r) => r.name === "gpus" && (r.scalar?.value ?? 0) > 0 && usable(r, app))
  );
}

function usable(resource: Resource, app: App): boolean {
  const role = reservedRole(resource);
  return role === unreserved || role === app.role;
}

function takeScalars(app: App, pool: OfferPool, roles: ReadonlySet<string>, amount: typeof amountOf): Resource[] {
  return scalars.flatMap(([name]) => {
    const wanted = amount(app, name);
    return wanted > 0 ? pool.take(name, wanted, roles) : [];
  });
}

function hostPortsOf({ hostPorts }: Pick<Match, "hostPorts">): number[] {
  return hostPorts.filter((port) => port !== undefined);
}
