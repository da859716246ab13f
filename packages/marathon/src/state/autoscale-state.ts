import type { Autoscale, AutoscaleDecision } from "@mesolite/api";

export interface AutoscaleState {
  /** One entry for each app with `autoscale`, by app ID. */
  readonly apps: Map<string, Autoscaler>;
  /** The result of the last request to each agent that runs an instance of such an app, by agent ID. */
  readonly agents: Map<string, AgentUsage>;
  /** The apps that have no decision in the current round yet. */
  readonly undecided: Set<string>;
  /** Whether the timer for the next round is set. No timer runs in a cluster without autoscaled apps. */
  isRunning: boolean;
}

/** Only `lastScaling` is stored. A new leader measures again, and waits for the whole delay before it scales down. */
export interface Autoscaler {
  /** The settings and the instance count that `decision` and `recommendations` are valid for. */
  basis: { readonly settings: Autoscale; readonly instances: number } | undefined;
  /** The instance counts that were required within the scale-down delay. Times ascend and counts descend. */
  recommendations: readonly Recommendation[];
  decision: AutoscaleDecision | undefined;
  lastScaling: AutoscaleDecision | undefined;
  /** The recent reports of each proxy, oldest first. The key is the proxy's address, which survives a restart of the proxy. */
  readonly requestRates: Map<string, readonly RequestRate[]>;
}

export interface Recommendation {
  readonly atMs: number;
  readonly instances: number;
}

export interface RequestRate {
  readonly atMs: number;
  readonly perSecond: number;
}

export interface AgentUsage {
  /** When Marathon received the result. Agent clocks may differ from Marathon's. */
  readonly atMs: number;
  /** Keyed by instance ID. */
  readonly instances: ReadonlyMap<string, InstanceUsage>;
  readonly error?: string | undefined;
}

export interface InstanceUsage {
  readonly taskId: string;
  /** The time of the sample on the agent's clock. */
  readonly sampledAtMs: number;
  readonly cpuSeconds: number | undefined;
  /** The average since the previous sample. Undefined for the first sample of a task. */
  readonly cpus: number | undefined;
  readonly memMiB: number | undefined;
}

export interface StoredScaling {
  readonly appId: string;
  readonly decision: AutoscaleDecision;
}

export function newAutoscaler(lastScaling?: AutoscaleDecision): Autoscaler {
  return { basis: undefined, recommendations: [], decision: undefined, lastScaling, requestRates: new Map() };
}

export function newAutoscaleState(stored: readonly StoredScaling[]): AutoscaleState {
  const apps = new Map(stored.map(({ appId, decision }) => [appId, newAutoscaler(decision)]));
  return { apps, agents: new Map(), undecided: new Set(), isRunning: false };
}
