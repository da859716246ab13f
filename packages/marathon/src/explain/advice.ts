import { spanText } from "@mesolite/base";
import type { Patch } from "../matching/fitting-patch.ts";
import { type Explained, isSearch, type Room, type Worded } from "./explained.ts";
import { remedyFor } from "./task-failure.ts";
import { amountsText, fewerText, lowerText } from "./explain-text.ts";

/** What somebody who wants the app to run can do: each by itself is enough, the smallest first. */
export type Help =
  /** It ends by itself: nothing else is asked for. */
  | { readonly kind: "wait"; readonly leftMs?: number; readonly text: string }
  /** Its tasks end again and again, and waiting changes nothing. */
  | { readonly kind: "mend"; readonly text: string }
  /** `patch` is what a PUT of the app would say. */
  | { readonly kind: "change"; readonly patch: Patch; readonly host: string; readonly text: string }
  | { readonly kind: "free"; readonly host: string; readonly text: string }
  | { readonly kind: "quota"; readonly role: string; readonly text: string }
  | { readonly kind: "addAgent"; readonly text: string };

/** Of more than these nobody chooses. */
const most = 3;

/** @param room absent: the master was not asked, and nobody knows what whole agents have */
export function helpFor({ needs, causes, agents }: Explained, room?: Room): Help[] {
  const failed = causes.find(({ kind }) => kind === "tasksFail");
  const fixes: Help[] = failed ? [{ kind: "mend", text: remedyFor(failed.message ?? "") }] : [];
  const delay = causes.find(({ kind }) => kind === "backingOff");
  if (delay?.leftMs !== undefined) {
    const { leftMs, failures = 1 } = delay;
    const wait: Help = { kind: "wait", leftMs, text: `wait ${spanText(leftMs)}: the next launch comes by itself` };
    return failed && failures > 1 ? fixes : [wait];
  }
  const asked = causes.find(({ kind }) => kind === "asksSoon");
  if (asked?.leftMs !== undefined)
    return [...fixes, { kind: "wait", leftMs: asked.leftMs, text: `wait ${spanText(asked.leftMs)}: offers come then` }];
  const quotas = causes.flatMap(({ kind, role = "", lacking = {} }): Help[] => {
    if (kind === "quotaLimit")
      return [{ kind: "quota", role, text: `raise the quota limit of role ${role} by ${amountsText(lacking)}` }];
    return kind === "headroom"
      ? [{ kind: "quota", role, text: `lower guarantees of other roles by ${amountsText(lacking)}` }]
      : [];
  });
  if (quotas.length > 0) return quotas;
  if (!causes.some(({ kind }) => isSearch(kind))) return [];
  const found = agents.flatMap((agent): Help[] => {
    const { host, patch, changes, total } = agent;
    const scalars = changes.filter(({ kind }) => kind === "scalar");
    const isThere = scalars.every(({ resource = "", wanted = 0 }) => wanted <= (total?.[resource] ?? 0));
    const parts = changes.map((change) => (change.kind === "scalar" ? lowerText(change, patch) : change.text)).join("; and ");
    const advice = patch?.instances === undefined ? `${parts}: then it fits on ${host}` : fewerText(patch.instances);
    const change: Help[] = patch ? [{ kind: "change", patch, host, text: advice }] : [];
    // Marathon does not know which agent has a port, and uses it.
    const where = changes.every(({ missing = [] }) => missing.length > 0) ? "" : ` (${host})`;
    if (scalars.length === 0) return patch ? change : [{ kind: "free", host, text: `${parts}${where}` }];
    if (scalars.length < changes.length || !isThere) return change;
    const amounts = Object.fromEntries(scalars.map(({ resource = "", by = 0 }) => [resource, by]));
    return [...change, { kind: "free", host, text: `free ${amountsText(amounts)} on ${host}` }];
  });
  const isMissing = room?.largeEnough === 0 || areAllTaken(agents);
  const another: Help[] = isMissing
    ? [{ kind: "addAgent", text: `add an agent with at least ${amountsText(positive(needs))}` }]
    : [];
  return [...distinct(found).slice(0, most - another.length), ...another];
}

/** Whether each agent has as many instances as its constraints allow on one host. */
function areAllTaken(agents: Explained["agents"]): boolean {
  const isTaken = ({ drop: [field = "", operator = ""] = [] }: Worded): boolean =>
    /^@?hostname$/.test(field) && /^(UNIQUE|MAX_PER)$/.test(operator);
  return agents.length > 0 && agents.every(({ changes }) => changes.some(isTaken));
}

/** What is read of a master's reasons for not offering agents to a role. */
export interface RoleReasons {
  readonly agents?: readonly {
    readonly hostname: string;
    readonly reason: { readonly kind: string; readonly untilMs?: number };
    readonly total: Readonly<Record<string, number>>;
  }[];
}

/** For an app that no offer has come for: to wait for one, or to make room on an agent that has none. */
export function helpToGetOffers({ needs }: Explained, { agents = [] }: RoleReasons, nowMs: number): Help[] {
  if (agents.some(({ reason }) => reason.kind === "wouldBeOffered"))
    return [{ kind: "wait", text: "wait: nothing is in the way of an offer" }];
  const ends = agents.flatMap(({ reason }) => (reason.kind === "filtered" ? (reason.untilMs ?? []) : []));
  const leftMs = Math.max(0, ends.reduce((first, atMs) => Math.min(first, atMs), Infinity) - nowMs);
  if (ends.length > 0)
    return [{ kind: "wait", leftMs, text: `wait ${spanText(leftMs)}: what was declined is offered again then` }];
  const wanted = positive(needs);
  const full = agents.find(
    ({ reason: { kind }, total }) =>
      (kind === "nothingFree" || kind === "tooSmall") &&
      Object.entries(wanted).every(([name, amount]) => amount <= (total[name] ?? 0)),
  );
  return full ? [{ kind: "free", host: full.hostname, text: `free ${amountsText(wanted)} on ${full.hostname}` }] : [];
}

/** The same advice for several agents is one: the nearest is named. */
function distinct(all: readonly Help[]): Help[] {
  const seen = new Set<string>();
  return all.filter((one) => {
    const key = one.kind === "change" ? JSON.stringify(one.patch) : one.kind;
    return !seen.has(key) && seen.add(key);
  });
}

function positive(amounts: Explained["needs"]): Record<string, number> {
  return Object.fromEntries(Object.entries(amounts).filter(([, amount]) => amount > 0));
}
