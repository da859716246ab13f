import { encodeUtf8 } from "@mesolite/wire";
import type { App } from "../runspec/app/app.ts";
import type { Completion } from "../state/completions.ts";
import type { JobMarks } from "../state/job-state.ts";
import { storeKeys } from "../store-keys.ts";
import { type Contents, isSameStore, isUnchanged, keysWith, read, records } from "./stored-records.ts";

/**
 * Returns the backup with the current runs of its jobs, and the current instances of the apps that the restore does not change.
 * Marathon would otherwise kill their tasks that started after the backup, and repeat job runs that have finished since.
 */
export function withCurrentTasks(current: Contents, backup: Contents): Contents {
  const owners = new Set(
    keysWith(backup, storeKeys.app("/")).filter(
      (key) => isUnchanged(current, backup, key) || isOnlyAutoscaled(current, backup, key),
    ),
  );
  // The instances of an app that is being deployed make sense only together with that deployment.
  for (const store of [current, backup])
    for (const plan of records<{ change?: { apps?: object } }>(store, storeKeys.deployment("")))
      for (const id of Object.keys(plan.change?.apps ?? {})) owners.delete(storeKeys.app(id));
  const result = new Map(backup);
  for (const key of owners) result.set(key, current.get(key)!); // An autoscaled app keeps its current instance count.
  for (const key of keysWith(backup, storeKeys.job(""))) {
    // The runs of a deleted job have stopped. Those of a job that was lost with its store may still be running.
    if (current.has(key) || isSameStore(current, backup)) owners.add(key);
    if (current.has(key)) keepJobProgress(current, result, key.slice(storeKeys.job("").length));
  }
  for (const key of taskKeys(backup, owners)) result.delete(key);
  for (const key of taskKeys(current, owners)) {
    const value = current.get(key);
    if (value) result.set(key, value);
    else result.delete(key);
  }
  keepCompletions(current, result);
  return result;
}

/** A restore does not undo what has run since the backup, so it must not repeat that, or resume an older migration. */
function keepCompletions(current: Contents, result: Map<string, Uint8Array>): void {
  for (const record of records<Completion>(current, storeKeys.completion("/"))) {
    const { lifecycle, versionInfo } = read<Partial<App>>(result, storeKeys.app(record.appId)) ?? {};
    const configVersion = versionInfo?.lastConfigChangeAt;
    const put = (kept: Completion): void => void result.set(storeKeys.completion(kept.appId), encodeUtf8(JSON.stringify(kept)));
    if (configVersion === record.configVersion) put(record);
    else if (configVersion && lifecycle === "once") put({ ...record, configVersion, complete: 1, failed: 0, skipped: "notRun" });
  }
}

/** The autoscaler is the only writer that changes an app without changing its version. */
function isOnlyAutoscaled(current: Contents, backup: Contents, key: string): boolean {
  const now = read<{ autoscale?: object; version?: string }>(current, key);
  return now?.autoscale !== undefined && now.version === read<{ version?: string }>(backup, key)?.version;
}

/** A schedule that only the backup has keeps its mark from the backup, because a schedule without a mark never becomes due. */
function keepJobProgress(current: Contents, result: Map<string, Uint8Array>, id: string): void {
  const history = current.get(storeKeys.jobHistory(id));
  if (history) result.set(storeKeys.jobHistory(id), history);
  const [now, then] = [current, result].map((store) => read<JobMarks>(store, storeKeys.jobMarks(id)));
  if (!now) return;
  const marks: JobMarks = { ...now, doneUntilMs: { ...then?.doneUntilMs, ...now.doneUntilMs } };
  result.set(storeKeys.jobMarks(id), encodeUtf8(JSON.stringify(marks)));
}

/** Returns the keys that can describe the instances and runs of the apps and jobs with the given keys. */
function taskKeys(store: Contents, owners: ReadonlySet<string>): ReadonlySet<string> {
  const isOwnedRun = (key: string): boolean =>
    owners.has(storeKeys.job(read<{ job?: { id?: string } }>(store, key)?.job?.id ?? ""));
  const keys = new Set(keysWith(store, storeKeys.jobRun("/")).filter(isOwnedRun));
  for (const { id, appId } of records<{ id: string; appId: string }>(store, storeKeys.instance(""))) {
    if (!owners.has(storeKeys.app(appId)) && !keys.has(storeKeys.jobRun(appId))) continue;
    for (const keyOf of [storeKeys.instance, storeKeys.endpoint, storeKeys.retainedVolumes, storeKeys.volumeDeletion])
      keys.add(keyOf(id));
  }
  return keys;
}
