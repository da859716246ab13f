/**
 * The oversubscription loop: measure usage, evict revocable tasks if necessary, and report the estimate of revocable resources. The
 * next measurement is scheduled only after the previous one has finished.
 */
import { resourcesEqual, scalarTotal, toMillis } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import type { AgentState } from "../state/agent-state.ts";
import type { UsageMeasured } from "../state/event.ts";
import type { LoadAverages, OversubscriptionConfig, OwnerUsage, ResourceEstimator } from "../state/oversubscription.ts";
import { taskIdOf } from "../state/task-run.ts";
import { setTimer, type Turn } from "../state/turn.ts";
import { sendEstimate } from "../updates/resource-version.ts";
import { estimateCpus, ownerAllocations, toleratedCpus, withSample } from "./owners.ts";
import { chooseVictims, evict, revocableWork, type Victim } from "./victims.ts";

const samplesPerReport = 5;
/** cgroup v1 counts CPU time in steps of 10 ms, so shorter periods would be too inaccurate. */
const minSampleIntervalMs = 200;
/** The half-life of an owner's peak usage, in report intervals. */
const halfLifeIntervals = 2;
/** The number of report intervals after an eviction during which the estimate does not grow. This prevents flapping. */
const cooldownIntervals = 20;

type UsageEstimator = Extract<ResourceEstimator, { kind: "usage" }>;

function sampleIntervalMs({ reportIntervalMs }: OversubscriptionConfig): number {
  return Math.max(minSampleIntervalMs, reportIntervalMs / samplesPerReport);
}

/** Does nothing unless oversubscription is enabled. */
export function armUsageTimer(turn: Turn): void {
  const config = turn.state.config.oversubscription;
  if (config) setTimer(turn, "usage", turn.nowMs + sampleIntervalMs(config), { kind: "usageDue" });
}

export function onUsageDue({ state, effects }: Turn): void {
  const config = state.config.oversubscription;
  if (!config) return;
  const containerIds = config.estimator?.kind === "usage" ? [...ownerAllocations(state).keys()] : [];
  effects.push({ kind: "measureUsage", containerIds });
}

export function onUsageMeasured(turn: Turn, { samples, load }: UsageMeasured): void {
  const { state } = turn;
  const config = state.config.oversubscription;
  if (!config || state.phase === "recovering") return;
  const { estimator } = config;
  if (estimator?.kind === "usage") recordSamples(state, config, estimator, samples);
  const overload = config.loadThresholds && overloadMessage(load, config.loadThresholds);
  // Report first, so that the master does not offer the resources of the evicted tasks again.
  if (estimator) report(turn, config, overload === undefined ? estimate(turn, config, estimator) : []);
  if (turn.nowMs - state.oversubscription.evictedAtMs >= config.minEvictionIntervalMs) {
    if (overload !== undefined) evictAll(turn, revocableWork(state), overload);
    else if (estimator?.kind === "usage") evictForOwners(turn, estimator);
  }
  armUsageTimer(turn);
}

function agentCpus({ info }: AgentState): number {
  return scalarTotal(info.resources ?? [], "cpus") ?? 0;
}

function recordSamples(
  state: AgentState,
  config: OversubscriptionConfig,
  { hostCpus }: UsageEstimator,
  samples: UsageMeasured["samples"],
): void {
  const byId = new Map(samples.map((sample) => [sample.containerId, sample]));
  const smoothing = { halfLifeMs: halfLifeIntervals * config.reportIntervalMs, scale: Math.max(1, agentCpus(state) / hostCpus) };
  const owners = new Map<string, OwnerUsage>();
  for (const [id, allocated] of ownerAllocations(state))
    owners.set(id, withSample(state.oversubscription.owners.get(id), allocated, byId.get(id), smoothing));
  state.oversubscription.owners = owners;
}

function estimate({ state, nowMs }: Turn, config: OversubscriptionConfig, estimator: ResourceEstimator): readonly Resource[] {
  if (estimator.kind === "fixed") return estimator.resources;
  const { owners, evictedAtMs, estimate: reported } = state.oversubscription;
  const isCoolingDown = nowMs - evictedAtMs < cooldownIntervals * config.reportIntervalMs;
  const maxCpus = isCoolingDown ? cpusIn(reported) : Infinity;
  const value = Math.min(maxCpus, estimateCpus(owners.values(), agentCpus(state), estimator.margin));
  return value > 0 ? [{ name: "cpus", type: "SCALAR", scalar: { value }, revocable: {} }] : [];
}

function cpusIn(resources: readonly Resource[]): number {
  return scalarTotal(resources, "cpus") ?? 0;
}

/**
 * Reports a smaller estimate immediately, and any other estimate once per interval. An unchanged estimate is repeated in case the
 * master has received two reports out of order.
 */
function report(turn: Turn, config: OversubscriptionConfig, resources: readonly Resource[]): void {
  const { oversubscription } = turn.state;
  const isSmaller = resources.length < oversubscription.estimate.length || cpusIn(resources) < cpusIn(oversubscription.estimate);
  if (!isSmaller && turn.nowMs - oversubscription.reportedAtMs < config.reportIntervalMs) return;
  if (!resourcesEqual(resources, oversubscription.estimate)) oversubscription.estimate = resources;
  oversubscription.reportedAtMs = turn.nowMs;
  sendEstimate(turn);
}

function overloadMessage(load: LoadAverages, thresholds: LoadAverages): string | undefined {
  const exceeded = (["fiveMinutes", "fifteenMinutes"] as const).find((period) => load[period] > thresholds[period]);
  if (!exceeded) return undefined;
  const minutes = exceeded === "fiveMinutes" ? 5 : 15;
  return `Evicted from revocable resources: the agent's ${minutes}-minute load average of ${rounded(load[exceeded])} exceeds the threshold of ${thresholds[exceeded]}`;
}

function evictForOwners(turn: Turn, { margin }: UsageEstimator): void {
  const { state } = turn;
  const { owners } = state.oversubscription;
  const work = revocableWork(state);
  const heldMillis = work.reduce((sum, { cpuMillis }) => sum + cpuMillis, 0);
  const excessMillis = heldMillis - toMillis(toleratedCpus(owners.values(), agentCpus(state), margin));
  const busy = [...owners].filter(([, { sustained }]) => sustained > 0);
  if (excessMillis <= 0 || busy.length === 0) return;
  const rise = ({ sustained, average }: OwnerUsage): number => sustained - average;
  const [containerId, { sustained, allocated }] = busy.reduce((best, one) => (rise(one[1]) > rise(best[1]) ? one : best));
  const message = `Evicted from revocable CPUs: ${ownerName(state, containerId)} now uses ${rounded(sustained)} of its ${rounded(allocated)} CPUs`;
  evictAll(turn, chooseVictims(work, excessMillis), message);
}

function evictAll(turn: Turn, victims: readonly Victim[], message: string): void {
  if (victims.length > 0) turn.state.oversubscription.evictedAtMs = turn.nowMs;
  for (const victim of victims) evict(turn, victim, message);
}

function ownerName({ containers, frameworks }: AgentState, containerId: string): string {
  const owner = containers.get(containerId);
  if (!owner) return `container ${containerId}`;
  const name = "task" in owner ? `task ${taskIdOf(owner)}` : `executor ${owner.executorId}`;
  return `${name} of framework ${frameworks.get(owner.frameworkId)?.info.name ?? owner.frameworkId}`;
}

function rounded(value: number): number {
  return Math.round(value * 100) / 100;
}
