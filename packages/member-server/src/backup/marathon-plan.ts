/** Compares Marathon's store with a backup of it. */
import type { RestoreChange } from "@mesolite/api";
import { sameBytes } from "@mesolite/base";
import { storeKeys } from "@mesolite/marathon";
import type { Contents } from "./archive.ts";
import { forEachPaced, recordOf } from "./stores.ts";

type Fields = Readonly<Record<string, unknown>>;

const definitions = [
  { kind: "app", prefix: storeKeys.app("/"), idStart: "/" },
  { kind: "group", prefix: storeKeys.group("/"), idStart: "/" },
  { kind: "job", prefix: storeKeys.job(""), idStart: "" },
  { kind: "secret", prefix: storeKeys.secret(""), idStart: "" },
] as const;

/** Lists the definitions that a restore would change. */
export async function marathonChanges(current: Contents, backup: Contents): Promise<RestoreChange[]> {
  const changes: RestoreChange[] = [];
  const compare = (key: string): void => {
    const definition = definitions.find(({ prefix }) => key.startsWith(prefix));
    if (!definition || isUnchanged(current, backup, key)) return;
    const id = definition.idStart + key.slice(definition.prefix.length);
    const [now, then] = [recordOf<Fields>(current.get(key)), recordOf<Fields>(backup.get(key))];
    const kind = definition.kind === "app" && (then ?? now)?.["pod"] ? "pod" : definition.kind;
    if (!current.has(key) || !backup.has(key)) {
      if (id !== "/") changes.push({ kind, id, action: backup.has(key) ? "create" : "delete" });
      return;
    }
    const fields = differingFields(now ?? {}, then ?? {});
    // A group gets a new version whenever one of its apps does.
    if (kind === "group" && fields.length === 0) return;
    changes.push({ kind, id, action: "update", detail: kind === "secret" ? "value" : fields.join(", ") || "version" });
  };
  await forEachPaced(backup.keys(), compare);
  await forEachPaced(current.keys(), (key) => void (backup.has(key) || compare(key)));
  return changes;
}

/** Names the fields that differ. Values are not shown, because environment variables may contain passwords. */
function differingFields(now: Fields, then: Fields): string[] {
  return [...new Set([...Object.keys(then), ...Object.keys(now)])]
    .filter((name) => name !== "version" && name !== "versionInfo" && JSON.stringify(now[name]) !== JSON.stringify(then[name]))
    .map((name) => (name === "instances" ? `instances ${JSON.stringify(now[name])} -> ${JSON.stringify(then[name])}` : name));
}

/**
 * Returns the backup with the current instances and runs of the apps and jobs that the restore does not change. Marathon would
 * otherwise kill their tasks that started after the backup, and repeat job runs that have finished since.
 */
export async function withCurrentTasks(current: Contents, backup: Contents): Promise<Contents> {
  const unchanged = new Set<string>();
  await forEachPaced(current.keys(), (key) => {
    const isDefinition = key.startsWith(storeKeys.app("/")) || key.startsWith(storeKeys.job(""));
    if (isDefinition && isUnchanged(current, backup, key)) unchanged.add(key);
  });
  for (const store of [current, backup]) {
    // The instances of an app that is being deployed make sense only together with that deployment.
    await forEachPaced(store, ([key, value]) => {
      const plan = key.startsWith(storeKeys.deployment("")) ? recordOf<{ change: { apps?: Fields } }>(value) : undefined;
      for (const id of Object.keys(plan?.change?.apps ?? {})) unchanged.delete(storeKeys.app(id));
    });
  }
  const result = new Map<string, Uint8Array>();
  const replaced = await taskKeys(backup, unchanged);
  await forEachPaced(backup, ([key, value]) => {
    // A volume deletion in the backup may have been cancelled by an earlier restore. Marathon keeps those that are still pending.
    if (!replaced.has(key) && !key.startsWith(storeKeys.volumeDeletion(""))) result.set(key, value);
  });
  await forEachPaced(await taskKeys(current, unchanged), (key) => {
    const value = current.get(key);
    if (value) result.set(key, value);
    else result.delete(key);
  });
  return result;
}

/** Returns the keys that can describe the instances and runs of the apps and jobs with the given keys. */
async function taskKeys(store: Contents, owners: ReadonlySet<string>): Promise<ReadonlySet<string>> {
  const keys = new Set<string>();
  await forEachPaced(store, ([key, value]) => {
    if (key.startsWith(storeKeys.job("")) && owners.has(key)) {
      const id = key.slice(storeKeys.job("").length);
      keys.add(storeKeys.jobMarks(id)).add(storeKeys.jobHistory(id));
    }
    const run = key.startsWith(storeKeys.jobRun("/")) ? recordOf<{ job: { id?: string } }>(value) : undefined;
    if (run && owners.has(storeKeys.job(run.job?.id ?? ""))) keys.add(key);
  });
  await forEachPaced(store, ([key, value]) => {
    const instance = key.startsWith(storeKeys.instance("")) ? recordOf<{ id: string; appId: string }>(value) : undefined;
    const { id, appId } = instance ?? {};
    if (id === undefined || appId === undefined) return;
    if (!owners.has(storeKeys.app(appId)) && !keys.has(storeKeys.jobRun(appId))) return;
    keys.add(key).add(storeKeys.endpoint(id)).add(storeKeys.retainedVolumes(id)).add(storeKeys.volumeDeletion(id));
  });
  return keys;
}

function isUnchanged(current: Contents, backup: Contents, key: string): boolean {
  const [now, then] = [current.get(key), backup.get(key)];
  return now !== undefined && then !== undefined && sameBytes(now, then);
}
