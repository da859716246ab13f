import { coreFlagDefaults, type CoreFlagValues } from "@mesolite/base/flags";
import type { Acls } from "@mesolite/http-api";
import type { RateLimits } from "@mesolite/wire";
import { masterCoreFlags } from "./core-flags.ts";

/** The parsed flags that affect the master's core. Names and defaults follow Mesos. */
export interface MasterFlags extends CoreFlagValues<typeof masterCoreFlags> {
  readonly cluster?: string;
  readonly agentPingTimeoutMs: number;
  readonly maxAgentPingTimeouts: number;
  readonly agentReregisterTimeoutMs: number;
  /** The maximum fraction (0..1) of the agents in the registry that may be marked unreachable after a failover. */
  readonly recoveryAgentRemovalLimit: number;
  readonly allocationIntervalMs: number;
  /** If absent, offers never time out. */
  readonly offerTimeoutMs?: number;
  readonly maxCompletedTasksPerFramework: number;
  readonly maxUnreachableTasksPerFramework: number;
  readonly registryGcIntervalMs: number;
  readonly registryMaxAgentAgeMs: number;
  readonly registryMaxAgentCount: number;
  /** When given, only these roles may be subscribed to. */
  readonly roles?: readonly string[];
  readonly weights: Readonly<Record<string, number>>;
  readonly rootSubmissions: boolean;
  /** Alternative minimum amounts as text, separated by "|", as in "cpus:0.01|mem:32". */
  readonly minAllocatableResources: string;
  readonly fairSharingExcludedResourceNames: readonly string[];
  readonly filterGpuResources: boolean;
  /**
   * --role_sorter=random, --framework_sorter=random: order clients by weighted random draw. If absent, they are ordered by share.
   */
  readonly drawnOrder?: { readonly roles: boolean; readonly frameworks: boolean };
  /** Agents without a fault domain may not join. */
  readonly requireAgentDomain: boolean;
  /** The maximum RE2 program size of a regular expression in an offer constraint. */
  readonly offerConstraintsMaxProgramSize: number;
  readonly allocatorAgentRecoveryFactor: number;
  readonly allocatorRecoveryTimeoutMs: number;
  /** --agent_removal_rate_limit: the minimum time between marking two agents unreachable. Unlimited if absent. */
  readonly agentRemovalIntervalMs?: number;
  /** The authorization rules. If absent, everything is allowed. */
  readonly acls?: Acls;
  /** The messages per second that scheduler drivers may send. */
  readonly rateLimits?: RateLimits;
  /**
   * Whether agents and frameworks must authenticate over libprocess. If they do not have to, they can still authenticate as long as
   * `authenticationTimeoutMs` is set.
   */
  readonly mustAuthenticate?: { readonly agents: boolean; readonly frameworks: boolean };
  /** --authentication_v0_timeout. Absent if no credentials are configured, in which case authentication is unavailable. */
  readonly authenticationTimeoutMs?: number;
  /**
   * The maximum number of executors per agent. An agent that has reached the limit is not offered. Command and Docker tasks do
   * not count. Unlimited if absent.
   */
  readonly maxExecutorsPerAgent?: number;
  /** Beyond this limit the oldest operator API subscriber is disconnected. Defaults to 1,000. */
  readonly maxOperatorEventStreamSubscribers?: number;
  /**
   * The maximum number of items in one slice of long-running work (not a Mesos flag). A low value makes even a small simulated
   * cluster split its work into slices. By default a slice takes a few milliseconds.
   */
  readonly mostPerSlice?: number;
}

/**
 * Returns the number of agents, offers or tasks in one slice of long-running work.
 * @param defaultSize a size that takes a few milliseconds
 */
export function sliceOf(flags: MasterFlags, defaultSize: number): number {
  return Math.min(flags.mostPerSlice ?? defaultSize, defaultSize);
}

/** Defaults from Mesos's flag table. */
export const defaultMasterFlags: MasterFlags = {
  ...coreFlagDefaults(masterCoreFlags),
  agentPingTimeoutMs: 15_000,
  maxAgentPingTimeouts: 5,
  agentReregisterTimeoutMs: 600_000,
  recoveryAgentRemovalLimit: 1,
  allocationIntervalMs: 1_000,
  maxCompletedTasksPerFramework: 1_000,
  maxUnreachableTasksPerFramework: 1_000,
  registryGcIntervalMs: 900_000,
  registryMaxAgentAgeMs: 1_209_600_000,
  registryMaxAgentCount: 102_400,
  weights: {},
  rootSubmissions: true,
  minAllocatableResources: "cpus:0.01|mem:32",
  fairSharingExcludedResourceNames: [],
  filterGpuResources: true,
  requireAgentDomain: false,
  offerConstraintsMaxProgramSize: 100,
  allocatorAgentRecoveryFactor: 0.8,
  allocatorRecoveryTimeoutMs: 600_000,
};

/** Whether --roles accepts the role. The default role is always accepted, and so is every role if the flag is not set. */
export function mayHaveRole(accepted: readonly string[] | undefined, role: string): boolean {
  return accepted === undefined || role === "*" || accepted.includes(role);
}
