// Flags of `mesos-master` that set one field of `MasterFlags` each. `mesos-master --help` loads this module, so it must import no other
// code of the core.
import { flag, type FlagMeaning, inRange, notNegative, parseFlagValue, someOf } from "@mesolite/base/flags";

const roleNames: FlagMeaning<readonly string[], readonly string[]> = {
  expected: "role names, such as batch,spark",
  convert: (roles) => (roles.every((role) => /^(\*|[^\s*/-][^\s*]*(?<!\/))$/.test(role)) ? roles : undefined),
};

const taskRate: FlagMeaning<string, { readonly tasks: number; readonly periodMs: number }> = {
  expected: "a number of tasks per duration, such as 100/1mins",
  convert: (text) => {
    const [, tasks, period = ""] = /^\s*(\d+)\s*\/\s*(\S*)\s*$/.exec(text) ?? [];
    const parsed = parseFlagValue("duration", period);
    const periodMs = parsed.ok ? Number(parsed.value) : 0;
    return Number(tasks) > 0 && periodMs > 0 ? { tasks: Number(tasks), periodMs } : undefined;
  },
};

/** Converts "25%" to 0.25. */
export const percentage: FlagMeaning<string, number> = {
  expected: "a percentage such as 25%",
  convert: (text) => {
    const percent = Number(/^(\d+(?:\.\d+)?)%$/.exec(text)?.[1]);
    return percent <= 100 ? percent / 100 : undefined;
  },
};

const adaptiveTimeouts = ["agent_reregister_timeout", "agent_ping_timeout", "allocator_recovery_timeout"] as const;
export type AdaptiveTimeout = (typeof adaptiveTimeouts)[number];

export const masterCoreFlags = {
  adaptiveTimeouts: flag(
    "adaptive_timeouts",
    "list",
    undefined,
    "Comma-separated list of the timeouts that do not expire while agents keep reregistering after a failover. The extension is at most 1 second per agent, and 10 minutes in total",
    { meaning: someOf(...adaptiveTimeouts) },
  ),
  agentRemovalPauseThreshold: flag(
    "agent_removal_pause_threshold",
    "string",
    undefined,
    "While more than this percentage of the agents, and more than one agent, is missing, no agent is marked unreachable. Overrides --recovery_agent_removal_limit",
    { meaning: percentage },
  ),
  probesAgents: flag(
    "probe_agents",
    "bool",
    "true",
    "Send an additional ping to an agent that has been silent for 7 seconds, and report the agent as missing if it does not respond. This does not affect when an agent is marked unreachable",
  ),
  preemptibleRoles: flag(
    "preemptible_roles",
    "list",
    undefined,
    "Comma-separated list of the roles that may borrow idle quota guarantees, and whose tasks are preempted for another role's guarantee or fair share. Includes their sub-roles",
    { meaning: roleNames },
  ),
  preemptionDelayMs: flag(
    "preemption_delay",
    "duration",
    "30secs",
    "Time that a role below its fair share waits before tasks are preempted for it. A guarantee does not wait",
    { meaning: notNegative },
  ),
  preemptionRateLimit: flag(
    "preemption_rate_limit",
    "string",
    "1000/1mins",
    "Maximum number of tasks that are preempted in a period",
    { meaning: taskRate },
  ),
  requestHoldTimeoutMs: flag(
    "request_hold_timeout",
    "duration",
    "10mins",
    "Maximum time for which freed resources are held for a waiting task or gang. 0secs disables saving up",
    { meaning: notNegative },
  ),
  usageRetentionDays: flag(
    "usage_retention_days",
    "int",
    "400",
    "Number of days with resource usage that are kept for `mesolite usage`. 0 stops the recording and keeps the existing records",
    { meaning: inRange(0, 3_660, "0 to 3660") },
  ),
  maxCompletedFrameworks: flag(
    "max_completed_frameworks",
    "int",
    "50",
    "Maximum number of completed frameworks kept for the web UI and the API",
    {
      meaning: notNegative,
    },
  ),
};
