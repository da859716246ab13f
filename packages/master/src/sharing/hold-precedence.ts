import { isWithinRoles, topLevelRole } from "@mesolite/resources";
import { type Entitlement, heldTasks, type HoldRecord, type WaitingRequest } from "../state/sharing.ts";
import { type ClusterView, isSameTeam, type Shares } from "./shares.ts";

// An agent has at most one hold, and a displaced hold loses what it has collected. These rules must therefore not let a stream of
// small tasks displace the hold of a large one again and again.

type Queued = Pick<WaitingRequest, "frameworkId" | "role" | "position" | "isLongRunning">;

/** Whether the framework would use an offer for `request` rather than for `other`. */
export function isAhead(request: Queued, other: Queued): boolean {
  return isSameQueue(request, other) && (request.position ?? -1) < (other.position ?? -1);
}

function isSameQueue(request: Queued, other: Queued): boolean {
  return request.frameworkId === other.frameworkId && request.role === other.role;
}

export interface Claim {
  readonly view: ClusterView;
  /** The shares, including the waiting task. */
  readonly shares: Shares;
  readonly request: Queued;
  readonly entitlement: Entitlement;
  readonly preemptsFor: readonly Entitlement[];
}

/**
 * A hold yields to an earlier request of its own queue, and to another team's guarantee. It yields to a fair share only once, and
 * only if a task of its role would: the role is preemptible, and has the larger share even without the hold.
 */
export function yieldsTo(hold: HoldRecord, { view, shares, request, entitlement, preemptsFor }: Claim): boolean {
  const { role, amounts } = hold.request;
  if (hold.isClosed || hold.offerIds) return false;
  if (role === request.role) return hold.victims.length === 0 && isAhead(request, hold.request);
  if (!isSameTeam(role, request.role)) {
    if (!request.isLongRunning && hold.excluded?.includes(topLevelRole(request.role))) return false;
    if (entitlement === "guarantee" && hold.entitlement === "fairShare") return preemptsFor.length > 0 || !hold.isPreempting;
    // A guarantee that can preempt does not wait for one that can only save up.
    if (hold.entitlement === "guarantee") return entitlement === "guarantee" && preemptsFor.length > 0 && !hold.isPreempting;
  }
  if (hold.isPreempting || !preemptsFor.includes("fairShare") || !isWithinRoles(role, view.state.flags.preemptibleRoles))
    return false;
  if (hold.request.wasDisplaced) return false;
  const without = shares.fork();
  without.add(role, amounts, -heldTasks(hold));
  return without.compare(role, request.role) >= 0;
}

const streamWindowMs = 30_000;

/**
 * Returns the top-level roles whose guarantees must be met on other agents than the hold's. They keep finishing tasks, and would
 * otherwise refill the held agents forever. A role that gets nothing elsewhere stops finishing tasks, and is admitted again.
 */
export function streamingTeams({ state, nowMs }: ClusterView, { request, isPreempting }: HoldRecord): readonly string[] {
  if (isPreempting || nowMs - request.progressAtMs < streamWindowMs) return [];
  return [...state.sharing.turnover]
    .flatMap(([role, { atMs }]) => (nowMs - atMs < streamWindowMs ? topLevelRole(role) : []))
    .filter((team) => Object.keys(state.quotas.get(team)?.guarantees ?? {}).length > 0);
}

/** Returns the holds that wait for room under the same quota limit as the role. */
export function holdsAtLimit({ state }: ClusterView, role: string): readonly HoldRecord[] {
  return [...state.sharing.holds].filter((hold) => hold.isAtLimit && !hold.offerIds && isSameTeam(hold.request.role, role));
}
