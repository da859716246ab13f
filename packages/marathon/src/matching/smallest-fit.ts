import type { FitChange as RenderedFitChange, WithoutText } from "@mesolite/api";
import { Random, unreachable } from "@mesolite/base";
import {
  fromMillis,
  fullDiskAttribute,
  noImagesAttribute,
  platformAttributeName,
  toMillis,
  failedPartAttributes,
} from "@mesolite/resources";
import type { Attribute, Offer, Resource } from "@mesolite/wire";
import { type ForeignRoles, isForeignAgent, isForeignRoles, isShortage, type Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { constraintValue, constraintValueOfInstance, placeOfOffer } from "./constraint-value.ts";
import { meetsConstraint } from "./constraints.ts";
import { matchOffer, type MatchContext } from "./match-offer.ts";
import { OfferPool, reservedRole, unreserved } from "./offer-pool.ts";
import type { PlacedInstance } from "./placed-instances.ts";

/** One change to the app's definition that helps its task fit an offer. */
export type FitChange = WithoutText<RenderedFitChange>;

interface Case {
  readonly app: App;
  readonly offer: Offer;
}

/**
 * The mismatches for which a change can be suggested. `ForeignRoles` needs no suggestion of its own: it always comes with
 * resource shortages, and disappears when those are fixed. Nothing can be suggested for persistent data that is on another agent.
 */
type FitMismatch = Exclude<Mismatch, { reason: "NoCorrespondingReservationFound" } | ForeignRoles>;

/**
 * The maximum number of passes in the search for changes. A few are enough: each pass fixes all known mismatches, and new
 * mismatches appear only after a change of role.
 */
const maxPasses = 4;

/**
 * Returns the smallest set of changes that lets one task of the app fit the offer, or none if it already fits. The changes are
 * applied in order and verified with `matchOffer`.
 */
export function smallestFit(
  app: App,
  offer: Offer,
  placed: readonly PlacedInstance[],
  context: Omit<MatchContext, "random">,
): readonly FitChange[] {
  const changes: FitChange[] = [];
  let now: Case = { app, offer };
  for (let pass = 0; pass < maxPasses; pass++) {
    const mismatches = mismatchesOf(now, placed, context);
    if (mismatches.length === 0) break;
    const made = changesFor(now, mismatches, placed, context);
    now = made.reduce(applyFit, now);
    changes.push(...made);
  }
  return changes;
}

/** Uses a separate random generator, because a read must not advance the core's generator. */
function mismatchesOf(
  { app, offer }: Case,
  placed: readonly PlacedInstance[],
  context: Omit<MatchContext, "random">,
): readonly Mismatch[] {
  const result = matchOffer(app, offer, new OfferPool(offer), placed, { ...context, random: new Random(0) });
  return result.ok ? [] : result.mismatches;
}

function changesFor(
  now: Case,
  mismatches: readonly Mismatch[],
  placed: readonly PlacedInstance[],
  context: Omit<MatchContext, "random">,
): FitChange[] {
  const accept = acceptRoles(now);
  const own = mismatches.filter((mismatch): mismatch is FitMismatch => !isForeignRoles(mismatch) && !isForeignAgent(mismatch));
  if (accept !== undefined && isShort(own) && !isShort(mismatchesOf(applyFit(now, accept), placed, context))) {
    return [accept, ...own.filter((mismatch) => !isShortage(mismatch)).map((mismatch) => changeFor(now, mismatch, placed))];
  }
  return own.map((mismatch) => changeFor(now, mismatch, placed));
}

function isShort(mismatches: readonly Mismatch[]): boolean {
  return mismatches.some(isShortage);
}

/**
 * Suggests adding roles to `acceptedResourceRoles` if that field is the only reason why the app cannot use some of the offered
 * resources.
 */
function acceptRoles({ app, offer }: Case): Extract<FitChange, { kind: "acceptRoles" }> | undefined {
  const accepted = app.acceptedResourceRoles;
  if (accepted === undefined) return undefined;
  const offered = new Set((offer.resources ?? []).map(reservedRole));
  const add = [unreserved, app.role].filter(
    (role, i, all) => all.indexOf(role) === i && offered.has(role) && !accepted.includes(role),
  );
  return add.length === 0 ? undefined : { kind: "acceptRoles", add };
}

const scalarOf = {
  InsufficientCpus: "cpus",
  InsufficientMemory: "mem",
  InsufficientDisk: "disk",
  InsufficientGpus: "gpus",
  InsufficientNetworkBandwidth: "network_bandwidth",
} as const;

function changeFor({ app, offer }: Case, mismatch: FitMismatch, placed: readonly PlacedInstance[]): FitChange {
  switch (mismatch.reason) {
    case "UnfulfilledRole":
      return { kind: "role", to: mismatch.offered };
    case "UnfulfilledConstraint":
      if (mismatch.needsPlatform) return { kind: "upgradeAgent", needsPlatform: mismatch.needsPlatform[0] ?? "linux" };
      if (mismatch.failedPart) return { kind: "upgradeAgent", failedPart: mismatch.failedPart };
      if (mismatch.needsNetwork) return { kind: "upgradeAgent", needsNetwork: true };
      return mismatch.needsDocker ? { kind: "upgradeAgent", needsDocker: true } : relaxConstraint(app, offer, mismatch, placed);
    case "AgentMaintenance":
      if ("isDiskFull" in mismatch) return { kind: "freeDisk" };
      return { kind: "maintenance", startMs: mismatch.startMs, endMs: endOf(offer) };
    case "InsufficientCpus":
    case "InsufficientMemory":
    case "InsufficientDisk":
    case "InsufficientGpus":
    case "InsufficientNetworkBandwidth": {
      const { wanted, available: offered } = mismatch;
      const by = fromMillis(toMillis(wanted) - toMillis(offered));
      return { kind: "scalar", resource: scalarOf[mismatch.reason], by, wanted, offered };
    }
    case "InsufficientPorts": {
      const { missing, wanted, available } = mismatch;
      return { kind: "ports", missing, more: Math.max(0, wanted - available - missing.length) };
    }
    case "DeclinedScarceResources":
      return { kind: "label", name: "GPU_SCHEDULING_BEHAVIOR", value: "unrestricted" };
    default:
      return unreachable(mismatch);
  }
}

function endOf({ unavailability }: Offer): number | undefined {
  if (unavailability?.duration === undefined) return undefined;
  return (unavailability.start.nanoseconds + unavailability.duration.nanoseconds) / 1e6;
}

function relaxConstraint(
  app: App,
  offer: Offer,
  { constraint, found }: Extract<Mismatch, { reason: "UnfulfilledConstraint" }>,
  placed: readonly PlacedInstance[],
): FitChange {
  const [field = "", operator = "", value] = constraint;
  const isOwn = app.constraints.some((own) => own.join("\0") === constraint.join("\0"));
  if (found === undefined) return { kind: "constraint", drop: constraint };
  // The app does not define this constraint, so it is the implicit region constraint. To run in another region, the app must name
  // that region.
  if (!isOwn) return { kind: "constraint", instead: [field, "IS", found] };
  // The CLI and the web UI show the names of machines, so users also write them in `hostname` constraints.
  const byName = ["machine", ...constraint.slice(1)];
  const selectsHost = /^@?hostname$/.test(field) && /^(IS|CLUSTER|LIKE)$/.test(operator) && Boolean(value);
  if (selectsHost && meetsConstraint(byName, placeOfOffer(offer), []))
    return { kind: "constraint", drop: constraint, instead: byName };
  const instead = relaxedConstraint(
    field,
    operator,
    value,
    found,
    sameCount(placed, field, constraintValue(placeOfOffer(offer), field)),
  );
  return { kind: "constraint", drop: constraint, instead };
}

function sameCount(placed: readonly PlacedInstance[], field: string, found: string | undefined): number {
  return placed.filter((instance) => constraintValueOfInstance(instance, field) === found).length;
}

/** Relaxes a constraint just enough to accept the agent's value. Returns undefined if the constraint must be dropped instead. */
function relaxedConstraint(
  field: string,
  operator: string,
  value: string | undefined,
  found: string,
  same: number,
): readonly string[] | undefined {
  switch (operator) {
    case "UNIQUE":
    case "MAX_PER":
      return [field, "MAX_PER", String(same + 1)];
    case "IS":
      return [field, "IS", found];
    case "CLUSTER":
      return value ? [field, "CLUSTER", found] : undefined;
    case "LIKE":
      return [field, "LIKE", found.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")];
    default:
      return undefined; // UNLIKE and GROUP_BY cannot be relaxed.
  }
}

/** Applies one change to the app or the offer. Missing scalars and ports are added to the offer. */
export function applyFit({ app, offer }: Case, change: FitChange): Case {
  switch (change.kind) {
    case "role":
      return { app: { ...app, role: change.to }, offer };
    case "acceptRoles":
      return { app: { ...app, acceptedResourceRoles: [...(app.acceptedResourceRoles ?? []), ...change.add] }, offer };
    case "scalar":
      return { app, offer: withResource(app, offer, { name: change.resource, type: "SCALAR", scalar: { value: change.by } }) };
    case "ports":
      return { app, offer: withPorts(app, offer, change) };
    case "constraint":
      return { app: withConstraint(app, change), offer };
    case "maintenance":
      return { app, offer: { ...offer, unavailability: undefined } };
    case "upgradeAgent":
      if (change.needsPlatform !== undefined) {
        const platform = { name: platformAttributeName, type: "TEXT", text: { value: change.needsPlatform } } as const;
        return { app, offer: { ...offer, attributes: [...(offer.attributes ?? []), platform] } };
      }
      if (change.failedPart) return { app, offer: withoutAttribute(offer, failedPartAttributes[change.failedPart]) };
      if (change.needsNetwork) return { app, offer: { ...offer, url: undefined } };
      return { app, offer: withoutAttribute(offer, noImagesAttribute) };
    case "freeDisk":
      return { app, offer: withoutAttribute(offer, fullDiskAttribute) };
    case "label":
      return { app: { ...app, labels: { ...app.labels, [change.name]: change.value } }, offer };
    default:
      return unreachable(change);
  }
}

function withoutAttribute(offer: Offer, attribute: Attribute): Offer {
  return { ...offer, attributes: offer.attributes?.filter(({ name }) => name !== attribute.name) };
}

/** Adds a resource to the offer in a role that the app accepts. */
function withResource(app: App, offer: Offer, resource: Resource): Offer {
  const isOpen = app.acceptedResourceRoles?.includes(unreserved) ?? true;
  const added: Resource =
    isOpen || app.role === unreserved ? resource : { ...resource, reservations: [{ type: "STATIC", role: app.role }] };
  return { ...offer, resources: [...(offer.resources ?? []), added] };
}

function withPorts(app: App, offer: Offer, { missing, more }: Extract<FitChange, { kind: "ports" }>): Offer {
  const taken = new Set(more === 0 ? [] : [...missing, ...portsIn(offer)]);
  const others: number[] = [];
  for (let port = 1; others.length < more; port++) if (!taken.has(port)) others.push(port);
  const range = [...missing, ...others].map((port) => ({ begin: port, end: port }));
  return withResource(app, offer, { name: "ports", type: "RANGES", ranges: { range } });
}

function portsIn({ resources = [] }: Offer): number[] {
  const ranges = resources.filter(({ name }) => name === "ports").flatMap(({ ranges: found }) => found?.range ?? []);
  return ranges.flatMap(({ begin, end }) => Array.from({ length: end - begin + 1 }, (_, i) => begin + i));
}

function withConstraint(app: App, { drop, instead }: Extract<FitChange, { kind: "constraint" }>): App {
  const at = app.constraints.findIndex((constraint) => constraint.join("\0") === drop?.join("\0"));
  const kept = app.constraints.filter((_, i) => i !== at);
  return { ...app, constraints: instead === undefined ? kept : [...kept, instead] };
}
