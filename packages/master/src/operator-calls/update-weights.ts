import { validateRole } from "@mesolite/resources";
import type { master } from "@mesolite/wire";
import { rescindOffers } from "../offers/recover-offers.ts";
import { putWeight } from "../registry/registry.ts";
import { mayHaveRole } from "../state/flags.ts";
import { log, persist, type Turn } from "../turn.ts";
import type { OperatorResponse } from "./call.ts";

/** UPDATE_WEIGHTS: applies all weights atomically. If one of the roles has frameworks, all outstanding offers are rescinded. */
export function updateWeights(turn: Turn, { weight_infos: infos = [] }: master.Call_UpdateWeights): OperatorResponse {
  for (const { role = "", weight } of infos) {
    const problem = validateRole(role);
    if (problem !== undefined) return { status: 400, message: `Cannot set the weight of an invalid role: ${problem}` };
    if (!mayHaveRole(turn.state.flags.roles, role)) {
      return { status: 400, message: `Role '${role}' is not in the list of --roles that this master accepts` };
    }
    if (!(weight > 0 && Number.isFinite(weight))) {
      return { status: 400, message: `Invalid weight ${weight} for role '${role}': expected a number greater than 0` };
    }
  }
  const changed = new Map(infos.map(({ role = "", weight }) => [role, weight]));
  persist(turn, ...[...changed].map(([role, weight]) => putWeight(role, weight)));
  for (const [role, weight] of changed) {
    turn.state.weights.set(role, weight);
    log(turn, "info", `Weight of role '${role}' set to ${weight}`);
  }
  turn.allocator.updateWeights(changed);
  const isActive = [...turn.state.frameworks.values()].some((framework) => framework.roles.some((role) => changed.has(role)));
  if (isActive) rescindOffers(turn, [...turn.state.offers.values()]);
  return { status: 200 };
}
