import { err, ok, type Result } from "@mesolite/base";
import type { MarathonConfig } from "../config.ts";
import type { Sliced } from "../slices.ts";
import type { App, RawApp } from "./app/app.ts";
import { checkRawApp, newApp } from "./app/read-app.ts";
import { nested, type Refused } from "./failure.ts";
import type { RawGroup } from "./read-group.ts";
import { absoluteId, parentId } from "./path-id.ts";
import { podAsApp } from "./pod/pod-as-app.ts";
import { newPod } from "./pod/read-pod.ts";
import { byParent, ensureGroup, putApp, type RootDraft } from "./root.ts";

/**
 * The state of an update to the group tree: the draft, and the members of each group. The member lists are not kept up to date,
 * so they are accurate only for groups that the update has not reached yet.
 */
interface TreeUpdate {
  readonly draft: RootDraft;
  readonly config: MarathonConfig;
  readonly appsIn: Map<string, readonly string[]>;
  readonly groupsIn: Map<string, readonly string[]>;
  readonly readApp: ReadApp;
}

/** Adjusts a submitted app definition, taking into account any existing app with the same ID. */
export type ReadApp = (raw: RawApp, id: string) => Result<RawApp, Refused>;

/**
 * Applies a group's JSON to a draft. Each list in the JSON replaces the existing list, so any apps and groups that are missing
 * from the new list are removed. Omitted fields are unchanged. Nested IDs may be relative to the group.
 */
export function* updateGroup(
  draft: RootDraft,
  id: string,
  raw: RawGroup,
  config: MarathonConfig,
  readApp: ReadApp,
): Sliced<Result<void, Refused>> {
  // Only the members of this group and of its subgroups are needed, and a new group has none.
  const exists = draft.groups.whole.has(id);
  const prefix = id === "/" ? id : `${id}/`;
  const appsIn = byParent(exists ? draft.apps.idsWithPrefix(prefix) : [], (id) => id);
  const groupsIn = byParent(exists ? draft.groups.idsWithPrefix(prefix) : [], (id) => id);
  return yield* replaceGroup({ draft, config, appsIn, groupsIn, readApp }, id, raw);
}

function* replaceGroup(update: TreeUpdate, id: string, raw: RawGroup): Sliced<Result<void, Refused>> {
  const { draft } = update;
  const node = ensureGroup(draft, id);
  draft.groups.set(id, {
    ...node,
    version: draft.version,
    dependencies: raw.dependencies?.map((dependency) => absoluteId(dependency, id)) ?? node.dependencies,
    enforceRole: raw.enforceRole ?? node.enforceRole,
  });
  const apps = yield* replaceApps(update, id, raw);
  return apps.ok ? yield* replaceGroups(update, id, raw) : apps;
}

function* replaceApps(update: TreeUpdate, id: string, { apps, pods }: RawGroup): Sliced<Result<void, Refused>> {
  const { config, draft, readApp } = update;
  const { version, groups } = draft;
  const replaced = yield* replaceMembers(update, id, "apps", apps, (raw) => {
    const given = readApp(raw, absoluteId(raw.id ?? ".", id));
    const checked = given.ok ? checkRawApp(given.value) : given;
    return checked.ok ? newApp(checked.value, id, config, version, groups.whole) : checked;
  });
  if (!replaced.ok) return replaced;
  const versionInfo = { lastScalingAt: version, lastConfigChangeAt: version };
  return yield* replaceMembers(update, id, "pods", pods, (raw) =>
    ok(podAsApp(newPod(raw, id, config, version, groups.whole), versionInfo)),
  );
}

/** Replaces either the apps or the pods of a group. Members of that kind that are not listed are removed. */
function* replaceMembers<Raw>(
  { draft, appsIn }: TreeUpdate,
  id: string,
  list: "apps" | "pods",
  raws: readonly Raw[] | undefined,
  make: (raw: Raw) => Result<App, Refused>,
): Sliced<Result<void, Refused>> {
  if (!raws) return ok(undefined);
  const present = appsIn.get(id) ?? [];
  const others = present.filter((appId) => (draft.apps.whole.get(appId)?.pod !== undefined) !== (list === "pods"));
  const kept = new Set(others);
  for (const appId of present) if (!kept.has(appId)) draft.apps.delete(appId);
  const given: string[] = [];
  for (const [i, raw] of raws.entries()) {
    const made = make(raw);
    if (!made.ok) return err({ ...made.error, violations: nested(`/${list}(${i})`, made.error.violations) });
    const problem =
      parentId(made.value.id) !== id
        ? `Identifier is not child of '${id}'`
        : kept.has(made.value.id)
          ? "Applications and Pods may not share the same id"
          : undefined;
    if (problem !== undefined) return err({ kind: "invalid", violations: [{ path: `/${list}(${i})/id`, errors: [problem] }] });
    putApp(draft, made.value);
    given.push(made.value.id);
    yield 1;
  }
  // Update the member list, because the request may list this group twice. The second entry then replaces the first.
  appsIn.set(id, [...others, ...given]);
  return ok(undefined);
}

function* replaceGroups(update: TreeUpdate, id: string, raw: RawGroup): Sliced<Result<void, Refused>> {
  if (!raw.groups) return ok(undefined);
  const given = raw.groups.map((group) => absoluteId(group.id ?? ".", id));
  const kept = new Set(given);
  for (const child of update.groupsIn.get(id) ?? []) if (!kept.has(child)) removeGroup(update, child);
  for (const [i, rawChild] of raw.groups.entries()) {
    const childId = given[i] ?? id;
    if (childId === id || parentId(childId) !== id) {
      return err({ kind: "invalid", violations: [{ path: `/groups(${i})/id`, errors: [`Identifier is not child of '${id}'`] }] });
    }
    const result = yield* replaceGroup(update, childId, rawChild);
    if (!result.ok) return err({ ...result.error, violations: nested(`/groups(${i})`, result.error.violations) });
    yield 1;
  }
  update.groupsIn.set(id, given);
  return ok(undefined);
}

/** Follows the member lists, because a search of the whole tree for each of many groups would take quadratic time. */
function removeGroup(update: TreeUpdate, id: string): void {
  const { draft, appsIn, groupsIn } = update;
  for (const appId of appsIn.get(id) ?? []) draft.apps.delete(appId);
  draft.groups.delete(id);
  for (const child of groupsIn.get(id) ?? []) removeGroup(update, child);
  appsIn.delete(id);
  groupsIn.delete(id);
}
