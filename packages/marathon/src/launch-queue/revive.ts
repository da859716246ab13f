/**
 * Controls which roles receive offers. Sends a rate-limited REVIVE for roles that have something new to launch, and SUPPRESS for
 * roles that have nothing to launch. A role with `onEveryAgent` apps is never suppressed, because it must receive offers from new
 * agents. The offers that such a role does not use are declined with a long filter.
 */
import { specOf } from "../state/spec-of.ts";
import { roleOffers } from "../state/spread-state.ts";
import { setTimer, type Turn } from "../turn.ts";
import { cleanupRoles, frameworkInfo, rolesOnEveryAgent, wantedRoles } from "./framework-info.ts";
import { mayLaunch } from "./launchable-apps.ts";
import { offerPauseMs } from "./offer-backlog.ts";
import { settleRequests } from "./send-requests.ts";

/** Called after every event that may have changed the launch queue. */
export function settleOfferDemand(turn: Turn): void {
  const { state } = turn;
  if (!state.isSubscribed) return;
  const { cleanups } = state.volumes;
  for (const [instanceId, { untilMs }] of cleanups) if (untilMs <= turn.nowMs) cleanups.delete(instanceId);
  updateFramework(turn);
  settleRequests(turn);
  const { revive } = state;
  const wanting = wantingRoles(turn, state.subscribedRoles);
  const covered = rolesOnEveryAgent(state.root, state.coverage.keys());
  for (const role of wanting) if (revive.suppressed.has(role) || revive.watched.has(role)) revive.due.add(role);
  if (state.offers.size === 0 && revive.paused.size > 0) {
    for (const role of revive.paused) revive.due.add(role);
    revive.paused.clear();
  }
  for (const role of revive.due) if (!wanting.has(role) && !covered.has(role)) revive.due.delete(role);
  revive.watched.clear();
  for (const role of covered) if (!wanting.has(role)) revive.watched.add(role);
  suppress(turn, wanting);
  flushRevive(turn);
}

function wantingRoles(turn: Turn, subscribedRoles: readonly string[]): ReadonlySet<string> {
  const { queue, instances } = turn.state;
  const roles = new Set([...cleanupRoles(turn.state), ...instances.awaitedRoles()]);
  for (const entry of queue.values()) {
    if (roles.size === subscribedRoles.length) break; // Stop once all roles have been found. There is usually only one role, but the queue may hold thousands of apps.
    const app = entry.launchable > 0 ? specOf(turn.state, entry.appId) : undefined;
    if (app && !app.onEveryAgent && !roles.has(app.role) && mayLaunch(turn, entry, app)) roles.add(app.role);
  }
  return roles;
}

/** Returns the roles to list as suppressed in SUBSCRIBE, and marks them as suppressed. */
export function suppressedAtStart(turn: Turn, roles: readonly string[]): readonly string[] {
  const { config, revive } = turn.state;
  const wanting = wantingRoles(turn, roles);
  const covered = rolesOnEveryAgent(turn.state.root);
  const idle = config.suppressOffers ? roles.filter((role) => !wanting.has(role) && !covered.has(role)) : [];
  revive.suppressed.clear();
  revive.due.clear();
  revive.repeat.clear();
  for (const role of idle) revive.suppressed.add(role);
  return idle;
}

function updateFramework(turn: Turn): void {
  const { state } = turn;
  const roles = wantedRoles(state);
  const { hasRevocable } = state.jobs.runs;
  if (roles.join() === state.subscribedRoles.join() && hasRevocable === state.acceptsRevocable) return;
  state.acceptsRevocable = hasRevocable;
  state.subscribedRoles = roles;
  const suppressed_roles = roles.filter((role) => state.revive.suppressed.has(role));
  turn.call({ type: "UPDATE_FRAMEWORK", update_framework: { framework_info: frameworkInfo(state, roles), suppressed_roles } });
}

function suppress(turn: Turn, wanting: ReadonlySet<string>): void {
  const { config, revive, subscribedRoles } = turn.state;
  if (!config.suppressOffers) return;
  const isIdle = (role: string): boolean => !wanting.has(role) && !revive.watched.has(role) && !revive.suppressed.has(role);
  const idle = subscribedRoles.filter(isIdle);
  if (idle.length === 0) return;
  for (const role of idle) {
    revive.suppressed.add(role);
    revive.repeat.delete(role);
  }
  turn.call({ type: "SUPPRESS", suppress: { roles: idle } });
}

/** The minimum interval between REVIVE calls while default spreading holds back instances for the offers of other agents. */
const earlyReviveIntervalMs = 250;

/** Sends REVIVE for the pending roles, at most once per interval. */
function flushRevive(turn: Turn): void {
  const { config, revive, spread } = turn.state;
  if (revive.due.size === 0) return;
  const isHolding = [...revive.due].some((role) => spread.roles.get(role)?.holdUntilMs !== undefined);
  const wasIdle = [...revive.due].some((role) => revive.suppressed.has(role));
  const intervalMs = Math.max(config.minReviveOffersIntervalMs, wasIdle ? 0 : (offerPauseMs(turn) ?? 0));
  const earliestMs = revive.lastAtMs + Math.min(intervalMs, isHolding ? earlyReviveIntervalMs : Infinity);
  if (turn.nowMs < earliestMs) {
    setTimer(turn, "revive", earliestMs, { kind: "revive" });
    return;
  }
  const roles = [...revive.due].sort();
  revive.due.clear();
  for (const role of roles) {
    revive.suppressed.delete(role);
    revive.repeat.add(role);
    roleOffers(spread, role).offered.clear();
  }
  revive.lastAtMs = turn.nowMs;
  turn.call({ type: "REVIVE", revive: { roles } });
  setTimer(turn, "revive", turn.nowMs + config.minReviveOffersIntervalMs, { kind: "revive" });
}

/**
 * Called when the minimum interval between REVIVE calls has elapsed. Sends REVIVE for the roles that are waiting for one. The
 * roles of the previous REVIVE are also revived a second time.
 */
export function onReviveTimer(turn: Turn): void {
  const { revive, isSubscribed, subscribedRoles } = turn.state;
  if (!isSubscribed) return;
  const wanting = wantingRoles(turn, subscribedRoles);
  const isWanted = (role: string): boolean => wanting.has(role) || revive.watched.has(role);
  const again = [...revive.repeat].filter((role) => isWanted(role) && !revive.due.has(role)).sort();
  revive.repeat.clear();
  if (again.length > 0 && revive.due.size === 0) {
    revive.lastAtMs = turn.nowMs;
    turn.call({ type: "REVIVE", revive: { roles: again } });
  } else for (const role of again) revive.due.add(role);
}
