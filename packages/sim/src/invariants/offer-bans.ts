import type { MasterState } from "@mesolite/master";
import { Violation } from "../violation.ts";

/** What the check reads of the master's state. */
export type BansView = Pick<MasterState, "agents" | "executors" | "flags" | "offers" | "whitelist">;

/**
 * No offer is made of an agent that is disconnected, deactivated, not on --whitelist, or has as many executors as --max_executors_per_agent allows.
 * @param known ids of the offers that were there before
 */
export function checkOfferBans(state: BansView, known: ReadonlySet<string>): void {
  for (const { id, agentId } of state.offers.values()) {
    const agent = known.has(id) ? undefined : state.agents.get(agentId);
    if (!agent) continue;
    const count = [...(state.executors.get(agentId)?.values() ?? [])].reduce((sum, { size }) => sum + size, 0);
    const isBanned =
      !agent.connected ||
      agent.deactivated ||
      (state.whitelist !== undefined && !state.whitelist.has(agent.info.hostname)) ||
      count >= (state.flags.maxExecutorsPerAgent ?? Infinity);
    if (isBanned) throw new Violation("bans", `offer ${id} is of agent ${agentId}, which nobody is to be offered`);
  }
}
