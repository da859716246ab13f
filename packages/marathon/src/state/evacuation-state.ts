import type { Evacuation, EvacuationRequest } from "@mesolite/api";
import type { AgentState } from "../model/agent-check.ts";
import { hasLiveTask, type Instance } from "../model/instance.ts";
import type { InstanceIndex } from "./instance-index.ts";

/** The stored request to move all instances off an agent. `evacuationRequestSchema` describes the options. */
export interface EvacuationRecord {
  readonly agentId: string;
  readonly startedAtMs: number;
  readonly force: boolean;
  readonly jobTimeoutMs: number;
  readonly maxGracePeriodMs?: number | undefined;
  readonly keepResident: boolean;
  readonly whileDeactivated?: true | undefined;
  /** The IDs of the apps that no other agent could ever run. */
  readonly unmovableApps: readonly string[];
  readonly deadline?: { readonly atMs: number; readonly forces: boolean } | undefined;
  readonly leaveData?: true | undefined;
  readonly moveVolumes?: true | undefined;
  /** The move that this evacuation has started last, until its result is known. */
  readonly volumeMove?: { readonly operationId: string; readonly volumeIds: readonly string[] } | undefined;
  /** Why moves have failed, by volume ID. They are retried only on request, because each attempt may stop an app. */
  readonly failedMoves?: Readonly<Record<string, string>> | undefined;
  readonly drain?: Drain | undefined;
}

/** The steps around an evacuation, which are calls to the master. */
export interface Drain {
  readonly lastStep: NonNullable<EvacuationRequest["lastStep"]>;
  readonly step: NonNullable<Evacuation["step"]>;
  /** Why Marathon may not send the calls. If this is set, the operator sends them. */
  readonly manualBecause?: string | undefined;
}

/** The master's report on the agent in this term. */
export interface AgentWatch {
  /** The check whose result is due. It is stale if the request has changed since, because the result may predate the change. */
  pending?: { readonly id: number; isStale: boolean } | undefined;
  agentState?: AgentState | undefined;
  missingSinceMs?: number | undefined;
  isDrainSent?: boolean | undefined;
  /** The last call, if the master has rejected it. */
  rejection?: { readonly text: string; readonly atMs: number } | undefined;
  /** Why the last check failed. The same failure is not logged again. */
  error?: string | undefined;
}

export interface ActiveEvacuation extends EvacuationRecord {
  /** The instances that were on the agent at the start, by app ID. Only `strandedApps` are launched there afterwards. */
  readonly instanceIds: ReadonlyMap<string, readonly string[]>;
  readonly watch?: AgentWatch | undefined;
}

/** Returns the part of an evacuation that is stored. */
export function recordOf({ instanceIds: _ids, watch: _watch, ...record }: ActiveEvacuation): EvacuationRecord {
  return record;
}

/** Keyed by agent ID. */
export type Evacuations = Map<string, ActiveEvacuation>;

/** Finds the instances of the evacuations in one pass over all instances. */
export function activeEvacuations(records: readonly EvacuationRecord[], instances: InstanceIndex): Evacuations {
  const active = new Map(records.map((record) => [record.agentId, { ...record, instanceIds: new Map<string, string[]>() }]));
  for (const instance of active.size > 0 ? instances.all() : []) {
    const byApp = hasLiveTask(instance) ? active.get(instance.agent?.agentId ?? "")?.instanceIds : undefined;
    if (!byApp?.get(instance.appId)?.push(instance.id)) byApp?.set(instance.appId, [instance.id]);
  }
  return active;
}

/** Returns the evacuation of the agent on which the instance's task runs, if there is one. */
export function evacuationOf(evacuations: Evacuations, instance: Instance): ActiveEvacuation | undefined {
  return evacuations.size > 0 && hasLiveTask(instance) ? evacuations.get(instance.agent?.agentId ?? "") : undefined;
}
