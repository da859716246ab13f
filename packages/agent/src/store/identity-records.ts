/** The part of the checkpoint that is restored when the checkpoint is damaged. */
import type { Put } from "@mesolite/base";
import { decodeCheckpointedResources, encodeCheckpointedResources } from "./agent-checkpoint.ts";
import { agentInfoKey, checkpointedResourcesKey } from "./store-keys.ts";

export const identityKeys: readonly string[] = [agentInfoKey, checkpointedResourcesKey];

/** Whether the key is written when a task starts or completes. An agent that lost such a commit could start the task again. */
export function isTaskInfoKey(key: string): boolean {
  return key.startsWith("tasks/") && key.endsWith("/info");
}

/** Returns the identity in records that may be outdated. Pending deletions are dropped, because the volume may exist again. */
export function restorableIdentity(records: ReadonlyMap<string, Uint8Array | undefined>): readonly Put[] {
  const stored = records.get(checkpointedResourcesKey);
  const kept = stored && decodeCheckpointedResources(stored);
  const value = kept && encodeCheckpointedResources({ ...kept, steps: kept.steps.filter(({ kind }) => kind === "make") });
  return [
    { key: agentInfoKey, value: records.get(agentInfoKey) },
    { key: checkpointedResourcesKey, value },
  ];
}
