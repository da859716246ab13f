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
}

export interface ActiveEvacuation extends EvacuationRecord {
  /** The instances that were on the agent at the start, by app ID. No instance is launched there afterwards. */
  readonly instanceIds: ReadonlyMap<string, readonly string[]>;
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
