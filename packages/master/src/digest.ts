import { canonicalText } from "@mesolite/base";
import type { Master } from "./master.ts";
import type { FrameworkRecord } from "./state/framework.ts";
import type { MasterState } from "./state/master-state.ts";

/**
 * Returns the master's state as chunks of canonical text for hashing. Two masters with the same digest behave the same from then
 * on, unless they differ in something that the digest omits: the allocator's filters, timers, jobs, stale messages or the usage
 * ledger. Indexes are also omitted, because they are derived from the other state.
 *  Mutable state is serialized immediately, while immutable records are captured by reference and serialized later. The call
 * itself takes 4 to 17 ms for 200,000 tasks and 10,000 agents.
 */
export function masterDigest({ state, allocator }: Master): Iterable<string> {
  const now = mutableStateText(state);
  const roles = [...new Set([...state.frameworks.values()].flatMap((framework) => framework.roles))];
  const shares = roles.map((role) => [role, allocator.roleShare(role), allocator.activeFilters(role)]);
  const records: readonly (readonly [string, readonly unknown[]])[] = [
    ["agents", [...state.agents.values()]],
    ["recoveredAgents", [...state.recoveredAgents.values()]],
    ["unreachableAgents", [...state.unreachableAgents.values()]],
    ["goneAgents", [...state.goneAgents.values()]],
    ["offers", [...state.offers.values()]],
    ["operations", [...state.operations.values()].flatMap((ofAgent) => [...ofAgent.values()])],
    ["ended operations", [...state.operationEnds]],
    ["authenticated", [...state.authenticated, ...state.authenticating]],
    ["machines", [...state.machines.values(), ...state.inverseAsks]],
    [
      "executors",
      [...state.executors.values()].flatMap((byFramework) => [...byFramework.values()].flatMap((ids) => [...ids.values()])),
    ],
    ...[...state.tasks].flatMap(([frameworkId, { active, unreachable, completed }]) => [
      [`active ${frameworkId}`, [...active.values()]] as const,
      [`unreachable ${frameworkId}`, [...unreachable.values()]] as const,
      [`completed ${frameworkId}`, [...completed]] as const,
    ]),
  ];
  return pieces([now, canonicalText(shares), String(allocator.isPaused)], records);
}

function* pieces(texts: readonly string[], records: readonly (readonly [string, readonly unknown[]])[]): Iterable<string> {
  for (const text of texts) yield `${text}\n`;
  for (const [title, list] of records) {
    yield `${title} ${list.length}\n`;
    for (const record of list) yield `${canonicalText(record)}\n`;
  }
}

/** Serializes the state that is mutated in place or is small enough to serialize eagerly. */
function mutableStateText(state: MasterState): string {
  const {
    masterInfo,
    flags,
    startedAtMs,
    recoveredAgentCount,
    quotas,
    weights,
    counters,
    allocationScheduled,
    batchWaits,
    next,
  } = state;
  const frameworks: readonly FrameworkRecord[] = [...state.frameworks.values()];
  const completed = [...state.completedFrameworks.values()];
  const once = { masterInfo, flags, startedAtMs, recoveredAgentCount, quotas, weights, next, allocationScheduled, batchWaits };
  return canonicalText([once, counters, observersOf(state), [...state.frameworksByStream], frameworks, completed]);
}

/**
 * Serializes the agents' ping state. There is one entry per agent, so the text is built directly. The generic serializer takes
 * ten times as long.
 */
function observersOf({ observers }: MasterState): string {
  let text = "";
  for (const [agentId, { number, waiting, missed }] of observers) text += `${agentId} ${number} ${waiting} ${missed}\n`;
  return text;
}
