import { canonicalText } from "@mesolite/base";
import { isSameVolume, reservationRole, type Resource } from "@mesolite/resources";
import type { Offer_Operation, Offer_Operation_Reserve } from "@mesolite/wire";
import type { AgentRecord } from "../state/agent.ts";
import type { Permission } from "./permission.ts";

/**
 * Returns the permissions that an operation other than a launch requires.
 * @param operation with its resources in post-refinement format
 */
export function operationPermissions(operation: Offer_Operation, agent: AgentRecord | undefined): readonly Permission[] {
  const { reserve, unreserve, create, destroy, grow_volume: grow, shrink_volume: shrink } = operation;
  const resized = [grow?.volume, shrink?.volume].filter((volume) => volume !== undefined);
  return [
    ...(reserve ? reservePermissions(reserve) : []),
    ...(unreserve?.resources ?? []).map(({ reservations }) => unreservePermission(reservations?.at(-1))),
    ...(create?.volumes ?? []).map((volume) => ({ action: "create_volumes" as const, object: roleOf(volume) })),
    ...(destroy?.volumes ?? []).map((volume) => ({ action: "destroy_volumes" as const, object: creatorOf(volume, agent) })),
    ...resized.map((volume) => ({ action: "resize_volumes" as const, object: roleOf(volume) })),
  ];
}

type Reservation = NonNullable<Resource["reservations"]>[number];

/**
 * Returns the permissions that a RESERVE operation requires. If `source` is set, the operation replaces existing reservations. The
 * caller must then be allowed to unreserve each reservation that is only in `source`, and to make each reservation that is only in
 * `resources`.
 */
function reservePermissions({ resources = [], source = [] }: Offer_Operation_Reserve): readonly Permission[] {
  if (source.length === 0) return resources.map((resource) => reservePermission(roleOf(resource)));
  const kept = commonPrefixLength([...source, ...resources].map(({ reservations }) => reservations ?? []));
  const beyond = (all: readonly Resource[]): readonly Reservation[] =>
    all.flatMap(({ reservations }) => (reservations ?? []).slice(kept));
  return [...beyond(source).map(unreservePermission), ...beyond(resources).map(({ role }) => reservePermission(role))];
}

/** Returns the length of the common prefix of the reservation stacks. */
function commonPrefixLength([first = [], ...others]: readonly (readonly Reservation[])[]): number {
  const isCommon = (reservation: Reservation, i: number): boolean =>
    others.every((other) => canonicalText(other[i]) === canonicalText(reservation));
  const end = first.findIndex((reservation, i) => !isCommon(reservation, i));
  return end === -1 ? first.length : end;
}

export function reservePermission(role: string | undefined): Permission {
  return { action: "reserve_resources", object: role };
}

function unreservePermission(reservation: Reservation | undefined): Permission {
  return { action: "unreserve_resources", object: reservation?.principal };
}

function roleOf(resource: Resource): string {
  return reservationRole(resource) ?? "*";
}

/**
 * Returns the principal that created a volume. It is taken from the agent's record of the volume, because the principal in the
 * operation is not verified.
 */
function creatorOf(volume: Resource, agent: AgentRecord | undefined): string | undefined {
  return agent?.total.find((held) => isSameVolume(held, volume))?.disk?.persistence?.principal;
}
