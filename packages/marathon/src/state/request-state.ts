import type { Amounts } from "@mesolite/api";
import type { KnownAgent } from "./known-agents.ts";

/** What Marathon has reported to the master with REQUEST calls. The state is not stored. */
export interface RequestState {
  /** The last list of requests, as JSON. Undefined until the first REQUEST of a subscription, and empty if the call failed. */
  sent: string | undefined;
  sentAtMs: number;
  /** The number of launched tasks at the time of the last REQUEST. */
  launchCount: number;
  /** Set if the launch queue has changed since the list was computed. */
  isStale: boolean;
  isTimerSet: boolean;
  /** The apps and pods of the last list, largest task first. They are matched against offers before other work. */
  savedFor: readonly string[];
  /** The agents that can run a task, by the task's size and constraints. Valid for `agentsRevision` of the known agents. */
  eligible: ReadonlyMap<string, EligibleAgents>;
  agentsRevision: number;
  /** By instance ID, what a waiting instance with persistent volumes needs in addition to its reservation. */
  readonly growth: Map<string, { readonly version: string; readonly amounts: Amounts }>;
}

export interface EligibleAgents {
  /** The agents that are large enough and whose attributes satisfy the constraints. */
  readonly agents: readonly KnownAgent[];
  /** Whether Marathon excludes agents for a reason that the master does not know. */
  readonly isRestricted: boolean;
}

export function newRequestState(): RequestState {
  return {
    sent: undefined,
    sentAtMs: -Infinity,
    launchCount: 0,
    isStale: false,
    isTimerSet: false,
    savedFor: [],
    eligible: new Map(),
    agentsRevision: 0,
    growth: new Map(),
  };
}
