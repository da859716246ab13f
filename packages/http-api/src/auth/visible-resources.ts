import { type Resource, resourcesOfOperation } from "@mesolite/resources";
import type { Offer_Operation } from "@mesolite/wire";
import type { Viewer } from "./viewer.ts";

/** A resource is visible only if the viewer may see every role that it is reserved for or allocated to. */
export function seesResource(viewer: Viewer, { reservations = [], role, allocation_info }: Resource): boolean {
  if (viewer.seesAll) return true;
  const roles = [...reservations.map((reservation) => reservation.role), role === "*" ? undefined : role, allocation_info?.role];
  return roles.every((name) => name === undefined || viewer.may("view_roles", name));
}

export function visibleResources(viewer: Viewer, resources: readonly Resource[] = []): readonly Resource[] {
  return viewer.seesAll ? resources : resources.filter((resource) => seesResource(viewer, resource));
}

/** An operation is visible only if all of its resources are. */
export function seesOperation(viewer: Viewer, operation: Offer_Operation): boolean {
  return viewer.seesAll || resourcesOfOperation(operation).every((resource) => seesResource(viewer, resource));
}
