import type { scheduler } from "@mesolite/wire";
import { offersOfFramework } from "../accounting/offers.ts";
import { forgetDeclineFilters, rescindOffers } from "../offers/recover-offers.ts";
import { describeFramework } from "../state/framework-info.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { Turn } from "../turn.ts";
import { broadcastFrameworkUpdate } from "./agent-messages.ts";
import { putFramework } from "./sync.ts";
import { frameworkProblem } from "./validate-framework.ts";

/**
 * Handles UPDATE_FRAMEWORK.
 * @returns an error message if the update was rejected, in which case nothing has changed
 */
export function updateFramework(
  turn: Turn,
  framework: FrameworkRecord,
  update: scheduler.Call_UpdateFramework,
): string | undefined {
  const problem = frameworkProblem(turn.state.flags, update) ?? changeProblem(framework, update);
  if (problem !== undefined) return problem;
  const { offerConstraints: _, ...kept } = framework;
  const info = { ...update.framework_info, principal: framework.info.principal };
  const updated = { ...kept, ...describeFramework(framework.id, info, update) };
  putFramework(turn, updated);
  const offers = offersOfFramework(turn, framework.id);
  const roles = new Set(updated.roles);
  rescindOffers(
    turn,
    offers.filter((offer) => !roles.has(offer.role)),
  );
  const isRevived = (role: string): boolean => framework.suppressedRoles.has(role) && !updated.suppressedRoles.has(role);
  forgetDeclineFilters(
    turn,
    offers.filter((offer) => isRevived(offer.role)),
  );
  broadcastFrameworkUpdate(turn, updated);
  return undefined;
}

function changeProblem({ info }: FrameworkRecord, { framework_info: next }: scheduler.Call_UpdateFramework): string | undefined {
  // An authenticated framework may omit its principal.
  if (next.principal !== undefined && info.principal !== next.principal) return "Changing framework's principal is not allowed.";
  if (info.user !== next.user) return `Updating 'FrameworkInfo.user' is not supported: the current value is '${info.user}'`;
  if ((info.checkpoint ?? false) !== (next.checkpoint ?? false)) {
    return `Updating 'FrameworkInfo.checkpoint' is not supported: the current value is ${info.checkpoint ?? false}`;
  }
  return undefined;
}
