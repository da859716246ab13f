import { Random } from "@mesolite/base";
import type { MarathonConfig } from "@mesolite/marathon";
import type { MasterFlags } from "@mesolite/master";

/** The Mesos default for how long agents have to reregister with a newly elected master. */
export const defaultReregisterTimeoutMs = 600_000;

/**
 * Roughly the time after which the master times out a dead agent: five missed pings of 15 s each, plus up to 15 s until the first
 * ping. Some seeds use this value as the reregistration timeout, so that the ping timeout and the reregistration timeout expire
 * at about the same time.
 */
const pingTimeoutMs = 82_000;

/**
 * Draws random master flags. The timeouts are short, and the limits and batch sizes are small, so that all of them take effect
 * within ten minutes of simulated time.
 */
export function drawMasterFlags(random: Random): Partial<MasterFlags> {
  return {
    filterGpuResources: false, // Offer GPUs to every framework, so that GPU accounting is exercised.
    probesAgents: false, // Only the clusters of `drawRemovalPause` send probes.
    agentReregisterTimeoutMs: random.pick([
      30_000,
      30_000,
      45_000,
      60_000,
      pingTimeoutMs,
      pingTimeoutMs,
      180_000,
      defaultReregisterTimeoutMs,
    ]),
    ...(random.chance(0.5) && { offerTimeoutMs: 10_000 }),
    ...(random.chance(0.5) && { mostPerSlice: 1 }),
    maxOperatorEventStreamSubscribers: 2,
    ...(random.chance(0.4) && { registryGcIntervalMs: random.pick([5_000, 20_000]), registryMaxAgentCount: random.int(2) }),
  };
}

/** Draws flags that only some clusters have. The caller passes a separate random number generator. */
export function drawRareFlags(random: Random): Partial<MasterFlags> {
  return {
    ...(random.chance(0.2) && { agentRemovalIntervalMs: random.pick([5_000, 20_000]) }),
    ...(random.chance(0.2) && { maxExecutorsPerAgent: 2 }),
    ...(random.chance(0.1) && { drawnOrder: { roles: true, frameworks: random.chance(0.5) } }),
  };
}

/**
 * Returns whether the cluster has `--agent_removal_pause_threshold`, `--probe_agents` and `--reconcile_on_connect`. The last two add
 * messages, which would change the runs of the seeds that planted bugs are pinned to.
 */
export function drawRemovalPause(seed: number): boolean {
  return new Random(seed ^ 0x09a06000).chance(0.04);
}

export function drawMarathonConfig(random: Random): Partial<MarathonConfig> {
  return {
    ...(random.chance(0.5) && { taskLostExpungeInitialDelayMs: 5_000, taskLostExpungeIntervalMs: 5_000 }),
    ...(random.chance(0.5) && { reconciliationIntervalMs: 20_000 }),
  };
}
