import type { Amounts, Explained, Room, Worded } from "./explained.ts";
import { causeText, scalarText, tooLargeText } from "./explain-text.ts";
import { type Help, helpFor } from "./advice.ts";

/** Recommends nothing that the agents cannot have, says so when no agent is large enough, and tells quota from agents that are full. */
export function withRoom<E extends Explained>(explained: E, room: Room): E & { readonly help: readonly Help[] } {
  const { largeEnough, nearest, agents } = room;
  const totals = new Map(agents.map(({ agentId, total }) => [agentId, total]));
  const byQuota = quotaCause(explained, room);
  const withQuota = (one: Worded): Worded[] => {
    if (one.kind !== "offersDoNotFit" && one.kind !== "noOffers") return [one];
    if (byQuota) return [byQuota, one];
    return [largeEnough > 0 || nearest === undefined ? one : { ...one, nearest, text: tooLargeText(explained.needs, nearest) }];
  };
  const exact = {
    ...explained,
    causes: explained.causes.flatMap(withQuota),
    // Of one that is gone the last offer tells nothing.
    agents: byQuota
      ? []
      : explained.agents.flatMap((agent) => {
          const total = totals.get(agent.agentId);
          return total ? [{ ...agent, total, changes: agent.changes.map((change) => possible(change, total)) }] : [];
        }),
  };
  return { ...exact, help: helpFor(exact, room) };
}

/** A task that wants more than quota leaves fits nowhere, whatever is freed. */
function quotaCause({ needs, role = "" }: Explained, { limitLeft = {}, headroomLeft = {} }: Room): Worded | undefined {
  for (const [kind, left] of [["quotaLimit", limitLeft] as const, ["headroom", headroomLeft] as const]) {
    const lacking = Object.entries(needs)
      .map(([name, amount]) => [name, Math.round((amount - (left[name] ?? Infinity)) * 1000) / 1000] as const)
      .filter(([, amount]) => amount > 0);
    if (lacking.length === 0) continue;
    const cause = { kind, role, lacking: Object.fromEntries(lacking) };
    return { ...cause, text: causeText(cause, 0) };
  }
  return undefined;
}

function possible(change: Worded, total: Amounts): Worded {
  const { kind, resource, by, wanted } = change as Worded & Partial<Parameters<typeof scalarText>[0]>;
  if (kind !== "scalar" || resource === undefined || by === undefined || wanted === undefined) return change;
  return { ...change, text: scalarText({ resource, by, wanted }, total[resource] ?? 0) };
}
