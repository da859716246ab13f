import type { Resource } from "./types.ts";
import { isStrictSubrole } from "./roles.ts";

// Predicates on one resource in post-refinement form.

export function isReserved(resource: Resource): boolean {
  return (resource.reservations?.length ?? 0) > 0;
}

export function isUnreserved(resource: Resource): boolean {
  return !isReserved(resource);
}

/** The role of the innermost reservation; undefined for unreserved resources. */
export function reservationRole(resource: Resource): string | undefined {
  return resource.reservations?.at(-1)?.role;
}

/** Whether the innermost reservation is for exactly this role. */
export function isReservedTo(resource: Resource, role: string): boolean {
  return reservationRole(resource) === role;
}

export function isDynamicallyReserved(resource: Resource): boolean {
  return resource.reservations?.at(-1)?.type === "DYNAMIC";
}

/** Returns whether the resource can be allocated to a role: it is unreserved, or reserved to the role or one of its ancestors. */
export function isAllocatableTo(resource: Resource, role: string): boolean {
  const reserved = reservationRole(resource);
  return reserved === undefined || reserved === role || isStrictSubrole(role, reserved);
}

/** Returns whether the resource is reserved to the role or one of its descendants. */
export function isReservedToSubtree(resource: Resource, role: string): boolean {
  const reserved = reservationRole(resource);
  return reserved !== undefined && (reserved === role || isStrictSubrole(reserved, role));
}

/** Returns whether the reservation stack has more than one entry, which the pre-refinement format cannot represent. */
export function hasRefinedReservations(resource: Resource): boolean {
  return (resource.reservations?.length ?? 0) > 1;
}

export function isRevocable(resource: Resource): boolean {
  return resource.revocable !== undefined;
}

/** Whether the resource is an unreserved, non-revocable scalar that is not a special disk. Any task can use such a resource. */
export function isPlainScalar(resource: Resource): boolean {
  const { type, disk, provider_id, shared } = resource;
  const isSpecial = disk !== undefined || provider_id !== undefined || shared !== undefined;
  return type === "SCALAR" && !isSpecial && !isReserved(resource) && !isRevocable(resource);
}

export function isShared(resource: Resource): boolean {
  return resource.shared !== undefined;
}

export function isPersistentVolume(resource: Resource): boolean {
  return resource.disk?.persistence !== undefined;
}

/** Returns whether both resources refer to the same volume data. Their sizes and container paths may differ. */
export function isSameVolume(left: Resource, right: Resource): boolean {
  return (
    isPersistentVolume(left) &&
    left.disk?.persistence?.id === right.disk?.persistence?.id &&
    reservationRole(left) === reservationRole(right)
  );
}
