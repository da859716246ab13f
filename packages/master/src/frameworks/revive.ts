import { offersOfFramework } from "../accounting/offers.ts";
import { forgetDeclineFilters } from "../offers/recover-offers.ts";
import { clearInverseOfferFilters } from "../offers/inverse-offers.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import { count, log, type Turn } from "../turn.ts";

// SUPPRESS and REVIVE turn offers off and on for the listed roles. An empty list means all roles. As in Mesos, the whole call is
// ignored if it lists a role that the framework does not have. The error is only logged, because the 202 response has already
// been sent.

export function suppress(turn: Turn, framework: FrameworkRecord, roles: readonly string[] = []): void {
  count(turn, "messages_suppress_offers");
  if (hasUnknownRole(turn, framework, "SUPPRESS", roles)) return;
  const affected = roles.length === 0 ? framework.roles : roles;
  turn.state.frameworks.set(framework.id, {
    ...framework,
    suppressedRoles: new Set([...framework.suppressedRoles, ...affected]),
  });
  turn.allocator.suppress(framework.id, affected, turn.nowMs);
}

/** Handles REVIVE, which resumes offers for the roles and also clears their filters. */
export function revive(turn: Turn, framework: FrameworkRecord, roles: readonly string[] = []): void {
  count(turn, "messages_revive_offers");
  if (hasUnknownRole(turn, framework, "REVIVE", roles)) return;
  const affected = roles.length === 0 ? framework.roles : roles;
  const isAffected = new Set(affected);
  const suppressedRoles = new Set([...framework.suppressedRoles].filter((role) => !isAffected.has(role)));
  turn.state.frameworks.set(framework.id, { ...framework, suppressedRoles });
  turn.allocator.revive(framework.id, affected);
  clearInverseOfferFilters(turn, framework.id);
  forgetDeclineFilters(
    turn,
    offersOfFramework(turn, framework.id).filter((offer) => isAffected.has(offer.role)),
  );
}

function hasUnknownRole(turn: Turn, framework: FrameworkRecord, call: string, roles: readonly string[]): boolean {
  const own = new Set(framework.roles);
  const unknownRole = roles.find((role) => !own.has(role));
  if (unknownRole === undefined) return false;
  log(turn, "warn", `Ignoring ${call} from framework ${framework.id}: '${unknownRole}' is not one of its roles`);
  return true;
}
