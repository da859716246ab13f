import type { MasterState } from "@mesolite/master";
import { Violation } from "../violation.ts";

/** The part of the master's state that the check reads. */
export type BansView = Pick<MasterState, "agents" | "executors" | "flags" | "offers" | "whitelist">;

/**
 * Checks that no offer is made for an agent that is disconnected, deactivated, missing from `--whitelist`, or at its
 * `--max_executors_per_agent` limit.
 * @param known the IDs of the offers that existed before the current event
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
    if (isBanned) throw new Violation("bans", `offer ${id} is for agent ${agentId}, which must not be offered`);
  }
}
