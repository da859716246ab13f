import { formatKey, type Put } from "@mesolite/base";
import { encodeUtf8 } from "@mesolite/wire";
import { storeKeys } from "../store-keys.ts";
import type { Takeover } from "./take-over.ts";

/**
 * Returns the writes that initialize an empty store with the imported state, so that Marathon resumes where Apache Marathon
 * stopped.
 */
export function storeOfTakeover(takeover: Takeover): readonly Put[] {
  const { root, versions, rootVersions, instances, retained, deployments, failures, frameworkId } = takeover;
  const records: readonly (readonly [string, unknown])[] = [
    ...(frameworkId === undefined ? [] : [[storeKeys.frameworkId, frameworkId] as const]),
    [storeKeys.root, root.version],
    ...[...root.apps.values()].map((app) => [storeKeys.app(app.id), app] as const),
    ...[...root.groups.values()].map((group) => [storeKeys.group(group.id), group] as const),
    ...versions.map((app) => [storeKeys.version(app.id, app.version), app] as const),
    ...rootVersions.map((one) => [storeKeys.rootVersion(one.version), one] as const),
    ...instances.map((instance) => [storeKeys.instance(instance.id), instance] as const),
    ...retained.map((kept) => [storeKeys.retainedVolumes(kept.instanceId), kept] as const),
    ...deployments.map((plan) => [storeKeys.deployment(plan.id), plan] as const),
    ...failures.map((failure) => [storeKeys.failure(failure.appId), failure] as const),
  ];
  return records.map(([key, record]) => ({ key, value: encodeUtf8(JSON.stringify(record)) }));
}

/** The keys that can exist in the store even if Marathon has never run a workload. */
const bookkeepingKeys: ReadonlySet<string> = new Set([
  formatKey,
  storeKeys.frameworkId,
  storeKeys.root,
  storeKeys.healthRecordedAfter,
  storeKeys.accessRulesCheckedAfter,
  storeKeys.build,
  storeKeys.pendingBackup,
  storeKeys.backupOutcome,
]);

/** Whether the store has data that would be lost if it were overwritten. */
export function isInUse(keys: Iterable<string>): boolean {
  for (const key of keys) if (!bookkeepingKeys.has(key) && !key.startsWith(storeKeys.watcher(""))) return true;
  return false;
}
