import { err, ok, type Result } from "@mesolite/base";
import type { Offer_Operation } from "@mesolite/wire";
import type { Resource, Resources } from "./types.ts";
import { addResources, containsResources, normalize, resourcesEqual, subtractResources, withScalarMillis } from "./algebra.ts";
import { formatResource, formatResources } from "./format.ts";
import { isDivisible } from "./identity.ts";
import { isDynamicallyReserved, isPersistentVolume, isReserved, isRevocable } from "./predicates.ts";
import { resourceToPostRefinement, toPostRefinement } from "./refinement.ts";
import { toMillis } from "./scalar.ts";

// Reservations and volumes are conversions of existing resources: each operation consumes some resources and produces the same
// quantity. The functions work on the post-refinement form. They preserve allocation info, so they apply to an offer as well as
// to an agent's total.

/** The resources that an operation consumes, and those that replace them. */
export interface Conversion {
  readonly consumed: Resources;
  readonly converted: Resources;
}

/** Returns all resources that an operation refers to. */
export function resourcesOfOperation(operation: Offer_Operation): Resources {
  const { reserve, unreserve, create, destroy, grow_volume: grow, shrink_volume: shrink } = operation;
  if (grow) return [grow.volume, grow.addition];
  if (shrink) return [shrink.volume];
  if (reserve) return [...(reserve.resources ?? []), ...(reserve.source ?? [])];
  return unreserve?.resources ?? create?.volumes ?? destroy?.volumes ?? [];
}

/** Returns the conversion for an operation. Returns an error for launches and for operations that need a resource provider. */
export function operationConversion(operation: Offer_Operation): Result<Conversion> {
  const { type = "UNKNOWN", reserve, unreserve, create, destroy, grow_volume, shrink_volume } = operation;
  if (type === "RESERVE" && reserve)
    return reserveConversion(toPostRefinement(reserve.resources ?? []), toPostRefinement(reserve.source ?? []));
  if (type === "UNRESERVE" && unreserve) return unreserveConversion(toPostRefinement(unreserve.resources ?? []));
  if (type === "CREATE" && create) return createConversion(toPostRefinement(create.volumes ?? []));
  if (type === "DESTROY" && destroy) return destroyConversion(toPostRefinement(destroy.volumes ?? []));
  if (type === "GROW_VOLUME" && grow_volume)
    return growConversion(resourceToPostRefinement(grow_volume.volume), resourceToPostRefinement(grow_volume.addition));
  if (type === "SHRINK_VOLUME" && shrink_volume)
    return shrinkConversion(resourceToPostRefinement(shrink_volume.volume), toMillis(shrink_volume.subtract.value));
  return err(`${type} is not a reservation or volume operation, or the field for that operation is missing`);
}

/**
 * Returns the conversion for a RESERVE operation. In each entry of `resources`, the last reservation is the one to add.
 * @param source the resources to consume. They may have any reservations, but must have the same quantity as `resources`. The
 * default is `resources` without their last reservation.
 */
export function reserveConversion(resources: Resources, source: Resources = []): Result<Conversion> {
  for (const resource of resources) {
    const problem = reservationProblem(resource) ?? revocableProblem(resource, "reserved");
    if (problem !== undefined) return err(problem);
    if (isPersistentVolume(resource))
      return err(`${nameOf(resource)} is a persistent volume: reserve the disk first, and then create the volume`);
  }
  if (source.length === 0) return ok({ consumed: resources.map(withoutLastReservation), converted: resources });
  const volume = source.find(isPersistentVolume);
  if (volume) return err(`${nameOf(volume)} is a persistent volume: destroy it before you change the reservation of its disk`);
  const [before, after] = [source, resources].map((all) => normalize(all.map(asInFlags)));
  if (resourcesEqual(before as Resources, after as Resources)) return ok({ consumed: source, converted: resources });
  return err(
    `${formatResources(source)} cannot be converted to ${formatResources(resources)}: the resources differ in kind or quantity`,
  );
}

/** UNRESERVE: removes the last reservation of each entry. */
export function unreserveConversion(resources: Resources): Result<Conversion> {
  for (const resource of resources) {
    const problem = reservationProblem(resource);
    if (problem !== undefined) return err(problem);
    if (isPersistentVolume(resource))
      return err(`${nameOf(resource)} is a persistent volume: destroy it before you unreserve its disk`);
  }
  return ok({ consumed: resources, converted: resources.map(withoutLastReservation) });
}

/** CREATE: converts reserved disk to persistent volumes. */
export function createConversion(volumes: Resources): Result<Conversion> {
  for (const volume of volumes) {
    const problem = volumeProblem(volume) ?? revocableProblem(volume, "used for a persistent volume");
    if (problem !== undefined) return err(problem);
  }
  return ok({ consumed: volumes.map(diskOf), converted: volumes });
}

/** DESTROY: converts volumes back to disk, which stays reserved. */
export function destroyConversion(volumes: Resources): Result<Conversion> {
  for (const volume of volumes) {
    if (!isPersistentVolume(volume)) return err(`${nameOf(volume)} is not a persistent volume`);
  }
  return ok({ consumed: volumes, converted: volumes.map(diskOf) });
}

/** GROW_VOLUME: extends a volume by `addition`, which must be the same kind of disk. */
export function growConversion(volume: Resource, addition: Resource): Result<Conversion> {
  const problem = resizeProblem(volume);
  if (problem !== undefined) return err(problem);
  const grown = withScalarMillis(volume, millisOf(volume) + millisOf(addition));
  if (millisOf(addition) <= 0) return err(`${nameOf(volume)} must grow by more than zero`);
  if (!containsResources([diskOf(grown)], [addition])) {
    return err(`${nameOf(volume)} cannot grow by ${formatResource(addition)}, which is a different kind of disk`);
  }
  return ok({ consumed: [volume, addition], converted: [grown] });
}

/** SHRINK_VOLUME: releases `millis` thousandths of a MiB from a volume. */
export function shrinkConversion(volume: Resource, millis: number): Result<Conversion> {
  const problem = resizeProblem(volume);
  if (problem !== undefined) return err(problem);
  if (millis <= 0) return err(`${nameOf(volume)} must shrink by more than zero`);
  const rest = millisOf(volume) - millis;
  if (rest <= 0) return err(`${nameOf(volume)} cannot shrink to zero: destroy it instead`);
  return ok({ consumed: [volume], converted: [withScalarMillis(volume, rest), withScalarMillis(diskOf(volume), millis)] });
}

/** Applies a conversion. Returns an error if `resources` do not contain what it consumes. */
export function convertResources(resources: Resources, { consumed, converted }: Conversion): Result<Resources> {
  const taken = normalize(consumed);
  if (containsResources(resources, taken)) return ok(addResources(subtractResources(resources, taken), converted));
  const alike = resources.filter(({ name }) => taken.some((one) => one.name === name));
  return err(`${formatResources(taken)} is not contained in ${formatResources(alike) || "the available resources"}`);
}

/**
 * Returns the resources that an agent must checkpoint because they are not in its flags: dynamic reservations and persistent
 * volumes.
 */
export function checkpointedOf(resources: Resources): Resources {
  return resources.filter((resource) => isDynamicallyReserved(resource) || isPersistentVolume(resource));
}

/**
 * Returns an agent's total resources, by applying its checkpointed reservations and volumes to the resources from its flags. Each
 * reservation or volume replaces the resource that it was created from.
 */
export function withCheckpointed(total: Resources, checkpointed: Resources): Result<Resources> {
  let result = total;
  for (const resource of checkpointed) {
    const converted = convertResources(result, { consumed: [asInFlags(resource)], converted: [resource] });
    if (!converted.ok) {
      return err(`the checkpointed resource '${formatResource(resource)}' is not part of the agent's resources`);
    }
    result = converted.value;
  }
  return ok(result);
}

function asInFlags(resource: Resource): Resource {
  const { reservations = [], ...rest } = diskOf(resource);
  const kept = reservations.filter(({ type }) => type === "STATIC");
  return kept.length > 0 ? { ...rest, reservations: kept } : rest;
}

/** Returns the disk underlying a volume. Other resources are returned unchanged. */
function diskOf(resource: Resource): Resource {
  if (!isPersistentVolume(resource)) return resource;
  const { disk, shared: _, ...rest } = resource;
  return disk?.source === undefined ? rest : { ...rest, disk: { source: disk.source } };
}

function withoutLastReservation(resource: Resource): Resource {
  const { reservations = [], ...rest } = resource;
  return reservations.length > 1 ? { ...rest, reservations: reservations.slice(0, -1) } : rest;
}

function reservationProblem(resource: Resource): string | undefined {
  return isDynamicallyReserved(resource) ? undefined : `${nameOf(resource)} is not dynamically reserved`;
}

function revocableProblem(resource: Resource, done: string): string | undefined {
  return isRevocable(resource) ? `${nameOf(resource)} is revocable and cannot be ${done}` : undefined;
}

function volumeProblem(volume: Resource): string | undefined {
  if (!isPersistentVolume(volume)) return `${nameOf(volume)} is not a persistent volume: 'disk.persistence' is missing`;
  if (volume.disk?.volume === undefined) return `${nameOf(volume)} has no 'disk.volume', which specifies the container path`;
  if (volume.disk.volume.host_path !== undefined) return `${nameOf(volume)} must not have a 'host_path': the agent chooses it`;
  return isReserved(volume) ? undefined : `${nameOf(volume)} is not reserved: persistent volumes require reserved disk`;
}

function resizeProblem(volume: Resource): string | undefined {
  if (!isPersistentVolume(volume)) return `${nameOf(volume)} is not a persistent volume`;
  return isDivisible(diskOf(volume).disk ?? {}) ? undefined : `${nameOf(volume)} occupies a whole device and cannot be resized`;
}

function millisOf({ scalar }: Resource): number {
  return toMillis(scalar?.value ?? 0);
}

function nameOf(resource: Resource): string {
  return `'${formatResource(resource)}'`;
}
