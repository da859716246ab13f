import type { Reservation, Resource, Resources } from "./types.ts";
import { hasRefinedReservations } from "./predicates.ts";

/**
 * A resource has three forms. The *post-refinement* form is used internally. It has a `reservations` stack and no `role` or
 * `reservation`.
 * The *pre-refinement* form was used before Mesos 1.4, and agents without refined reservations still send it. It has `role` ("*"
 * if unreserved) and, for a dynamic reservation, `reservation`. The *endpoint* form has both sets of fields, so that any client
 * can read it.
 */
export function toPostRefinement(resources: Resources): Resources {
  return resources.every(isPostRefinement) ? resources : resources.map(resourceToPostRefinement);
}

/** Whether the pre-refinement fields `role` and `reservation` are absent. */
export function isPostRefinement(resource: Resource): boolean {
  return resource.role === undefined && resource.reservation === undefined;
}

export function resourceToPostRefinement(resource: Resource): Resource {
  const { role, reservation, ...rest } = resource;
  if ((rest.reservations ?? []).length > 0 || role === undefined || role === "*") return rest;
  const only: Reservation = reservation === undefined ? { type: "STATIC", role } : { ...reservation, type: "DYNAMIC", role };
  return { ...rest, reservations: [only] };
}

/**
 * Converts to the pre-refinement form. Returns undefined if an entry has refined reservations, which that form cannot represent.
 */
export function toPreRefinement(resources: Resources): Resources | undefined {
  if (resources.some(hasRefinedReservations)) return undefined;
  return resources.map((resource) => {
    const { reservations: _, ...rest } = resourceToEndpoint(resource);
    return rest;
  });
}

/** Converts to the endpoint form. Entries with refined reservations keep only the stack. */
export function toEndpoint(resources: Resources): Resources {
  return resources.map(resourceToEndpoint);
}

function resourceToEndpoint(resource: Resource): Resource {
  const stack = resource.reservations ?? [];
  if (stack.length > 1) return resource;
  const only = stack[0];
  if (only === undefined) return { ...resource, role: "*" };
  if (only.type !== "DYNAMIC") return { ...resource, role: only.role ?? "*" };
  return { ...resource, role: only.role ?? "*", reservation: { principal: only.principal, labels: only.labels } };
}
