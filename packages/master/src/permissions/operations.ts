import { canonicalText } from "@mesolite/base";
import { isSameVolume, reservationRole, type Resource } from "@mesolite/resources";
import type { Offer_Operation, Offer_Operation_Reserve } from "@mesolite/wire";
import type { AgentRecord } from "../state/agent.ts";
import type { Right } from "./permission.ts";

/**
 * What an operation on an agent's resources takes, launches aside.
 * @param operation with its resources in today's form
 */
export function operationRights(operation: Offer_Operation, agent: AgentRecord | undefined): readonly Right[] {
  const { reserve, unreserve, create, destroy, grow_volume: grow, shrink_volume: shrink } = operation;
  const resized = [grow?.volume, shrink?.volume].filter((volume) => volume !== undefined);
  return [
    ...(reserve ? reserveRights(reserve) : []),
    ...(unreserve?.resources ?? []).map(({ reservations }) => unreserveRight(reservations?.at(-1))),
    ...(create?.volumes ?? []).map((volume) => ({ action: "create_volumes" as const, object: roleOf(volume) })),
    ...(destroy?.volumes ?? []).map((volume) => ({ action: "destroy_volumes" as const, object: creatorOf(volume, agent) })),
    ...resized.map((volume) => ({ action: "resize_volumes" as const, object: roleOf(volume) })),
  ];
}

type Reservation = NonNullable<Resource["reservations"]>[number];

/** With a source, all of its reservations that the result does not have are given up, and those that it has besides are made. */
function reserveRights({ resources = [], source = [] }: Offer_Operation_Reserve): readonly Right[] {
  if (source.length === 0) return resources.map((resource) => reserveRight(roleOf(resource)));
  const kept = commonStart([...source, ...resources].map(({ reservations }) => reservations ?? []));
  const beyond = (all: readonly Resource[]): readonly Reservation[] =>
    all.flatMap(({ reservations }) => (reservations ?? []).slice(kept));
  return [...beyond(source).map(unreserveRight), ...beyond(resources).map(({ role }) => reserveRight(role))];
}

/** How many reservations all of them begin with. */
function commonStart([first = [], ...others]: readonly (readonly Reservation[])[]): number {
  const isCommon = (reservation: Reservation, i: number): boolean =>
    others.every((other) => canonicalText(other[i]) === canonicalText(reservation));
  const end = first.findIndex((reservation, i) => !isCommon(reservation, i));
  return end === -1 ? first.length : end;
}

export function reserveRight(role: string | undefined): Right {
  return { action: "reserve_resources", object: role };
}

function unreserveRight(reservation: Reservation | undefined): Right {
  return { action: "unreserve_resources", object: reservation?.principal };
}

function roleOf(resource: Resource): string {
  return reservationRole(resource) ?? "*";
}

/** As the agent has it: what the operation says of it is not compared with that. */
function creatorOf(volume: Resource, agent: AgentRecord | undefined): string | undefined {
  return agent?.total.find((held) => isSameVolume(held, volume))?.disk?.persistence?.principal;
}
