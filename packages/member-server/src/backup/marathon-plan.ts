/** Compares Marathon's store with a backup of it. */
import type { RestoreChange } from "@mesolite/api";
import { oneLine, sameBytes } from "@mesolite/base";
import { type StoredEarlierValue, type StoredSecret, storeKeys, versionOf, withCurrentValues } from "@mesolite/marathon";
import { forEachInSlices } from "@mesolite/runtime";
import type { Contents } from "./archive.ts";
import { recordOf } from "./stores.ts";

type Fields = Readonly<Record<string, unknown>>;

const definitions = [
  { kind: "app", prefix: storeKeys.app("/"), idStart: "/" },
  { kind: "group", prefix: storeKeys.group("/"), idStart: "/" },
  { kind: "job", prefix: storeKeys.job(""), idStart: "" },
  { kind: "secret", prefix: storeKeys.secret(""), idStart: "" },
] as const;

/** Lists the definitions that a restore would change, sorted by kind and ID. */
export async function marathonChanges(current: Contents, saved: Contents): Promise<RestoreChange[]> {
  const backup = withCurrentValues(current, saved, 0);
  const changes: RestoreChange[] = [];
  const compare = (key: string): void => {
    const earlier = key.startsWith(storeKeys.earlierValues) && !current.has(key) && recordOf<StoredEarlierValue>(backup.get(key));
    if (earlier && earlier.name && earlier.reason === "backup")
      changes.push({ kind: "secret", id: earlier.name, action: "update", detail: "only its history" });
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
  await forEachInSlices(backup.keys(), compare);
  await forEachInSlices(current.keys(), (key) => void (backup.has(key) || compare(key)));
  return changes.sort((a, b) => ((a.kind === b.kind ? a.id < b.id : a.kind < b.kind) ? -1 : 1));
}

/** Names the secrets and variables that do not return to their values in the backup. */
export function keptValueNotes(current: Contents, saved: Contents): string[] {
  const backup = withCurrentValues(current, saved, 0);
  const names = [...saved.keys()].flatMap((key) => {
    if (!key.startsWith(storeKeys.secret(""))) return [];
    const [then, now] = [saved, backup].map((store) => recordOf<StoredSecret>(store.get(key)) as StoredSecret | undefined);
    return then && (!now || versionOf(now) !== versionOf(then)) ? then.name : [];
  });
  if (names.length === 0) return [];
  return [
    `These secrets and variables were replaced or deleted since the backup, and STAY SO: ${oneLine(names.join(", "), 2_000)}. To return to a value of the backup, afterwards use \`mesolite secret restore\` or \`mesolite env restore\``,
  ];
}

/** Returns the named volumes, and the apps with volumes per instance, whose data was deleted since the backup. */
export async function deletedVolumes(current: Contents, backup: Contents): Promise<string[]> {
  const found = new Set<string>();
  await forEachInSlices(backup, ([key, value]) => {
    const isNamed = key.startsWith(storeKeys.namedVolume("/"));
    if (current.has(key) || !(isNamed || key.startsWith(storeKeys.instance("")))) return;
    const {
      appId,
      id = "",
      instanceId = id,
      reservation,
    } = recordOf<Record<"appId" | "id" | "instanceId", string> & { reservation: object }>(value) ?? {};
    if (appId === undefined || current.has(storeKeys.retainedVolumes(instanceId))) return;
    if (isNamed || (reservation && !current.has(storeKeys.app(appId)))) found.add(appId);
  });
  return [...found];
}

/** Names the fields that differ. Values are not shown, because environment variables may contain passwords. */
function differingFields(now: Fields, then: Fields): string[] {
  return [...new Set([...Object.keys(then), ...Object.keys(now)])]
    .filter((name) => name !== "version" && name !== "versionInfo" && JSON.stringify(now[name]) !== JSON.stringify(then[name]))
    .map((name) => (name === "instances" ? `instances ${JSON.stringify(now[name])} -> ${JSON.stringify(then[name])}` : name));
}

function isUnchanged(current: Contents, backup: Contents, key: string): boolean {
  const [now, then] = [current.get(key), backup.get(key)];
  return now !== undefined && then !== undefined && sameBytes(now, then);
}
