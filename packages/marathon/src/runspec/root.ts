import { isComposeService } from "@mesolite/base";
import type { App } from "./app/app.ts";
import { EditedMap } from "./edited-map.ts";
import { ancestorsOf, parentId } from "./path-id.ts";
import { type RootTally, tallyAfter, tallyOf } from "./root-tally.ts";

/** A group without its members, which are found by their IDs. */
export interface GroupNode {
  readonly id: string;
  readonly dependencies: readonly string[];
  readonly version: string;
  readonly enforceRole: boolean;
}

/**
 * The desired state: all apps and groups in flat maps, where an app's ID determines its position in the tree. It is immutable,
 * and the root group "/" always exists.
 */
export interface Root {
  readonly version: string;
  readonly apps: ReadonlyMap<string, App>;
  readonly groups: ReadonlyMap<string, GroupNode>;
  readonly tally: RootTally;
}

/** An editable copy of a root. */
export interface RootDraft {
  readonly before: Root;
  readonly version: string;
  readonly apps: EditedMap<App>;
  readonly groups: EditedMap<GroupNode>;
  /** The `enforceRole` value of newly created top-level groups. */
  readonly enforceRoleOfNewGroups: boolean;
  /** The apps that a client scales explicitly. Any other app with `autoscale` keeps its current instance count. */
  readonly scaledManually: Set<string>;
}

/** The maps `apps` and `groups` must not be modified afterwards. */
export function newRoot({ version, apps, groups }: Omit<Root, "tally">): Root {
  return { version, apps, groups, tally: tallyOf([...apps.values()], groups.values()) };
}

export function emptyRoot(version: string): Root {
  return newRoot({ version, apps: new Map(), groups: new Map([["/", groupNode("/", version, false)]]) });
}

export function draftOf(root: Root, version: string, enforceRoleOfNewGroups: boolean): RootDraft {
  const [apps, groups] = [new EditedMap(root.apps), new EditedMap(root.groups)];
  return { before: root, version, apps, groups, enforceRoleOfNewGroups, scaledManually: new Set() };
}

/** Converts a draft to a root. The draft must not be modified afterwards. */
export function rootOf(draft: RootDraft): Root {
  const { before, version, apps, groups } = draft;
  return { version, apps: apps.whole, groups: groups.whole, tally: tallyAfter(before.tally, changeOf(draft)) };
}

/** Returns the differences between a draft and the root that it was copied from. */
export function changeOf({ apps, groups }: RootDraft): RootChange {
  return { apps: apps.changes(), groups: groups.changes() };
}

function groupNode(id: string, version: string, enforceRole: boolean): GroupNode {
  return { id, dependencies: [], version, enforceRole };
}

/** Creates a group and its ancestors if they do not exist. */
export function ensureGroup(draft: RootDraft, id: string): GroupNode {
  for (const ancestor of [...ancestorsOf(id), id]) {
    if (draft.groups.whole.has(ancestor)) continue;
    const isTop = parentId(ancestor) === "/" && ancestor !== "/";
    draft.groups.set(ancestor, groupNode(ancestor, draft.version, isTop && draft.enforceRoleOfNewGroups));
  }
  return draft.groups.whole.get(id) ?? groupNode(id, draft.version, false);
}

export function putApp(draft: RootDraft, app: App): void {
  ensureGroup(draft, parentId(app.id));
  draft.apps.set(app.id, app);
}

/** Changes the instance count of an app at a client's request. */
export function putScaled(draft: RootDraft, app: App, instances: number): void {
  const { version } = draft;
  putApp(draft, { ...app, instances, version, versionInfo: { ...app.versionInfo, lastScalingAt: version } });
  draft.scaledManually.add(app.id);
}

/** Removes groups with their subgroups and apps, in a single pass. The root group is only emptied. */
export function removeGroups(draft: RootDraft, ids: readonly string[]): void {
  if (ids.length === 0) return;
  const removed = new Set(ids);
  const isRemoved = (id: string): boolean => removed.has(id) || ancestorsOf(id).some((group) => removed.has(group));
  for (const appId of [...draft.apps.whole.keys()]) if (isRemoved(appId)) draft.apps.delete(appId);
  for (const groupId of [...draft.groups.whole.keys()]) if (groupId !== "/" && isRemoved(groupId)) draft.groups.delete(groupId);
}

/** Groups items by their direct parent group. The root group has no parent and is skipped. */
export function byParent<T>(items: Iterable<T>, idOf: (item: T) => string): Map<string, readonly T[]> {
  const found = new Map<string, T[]>();
  for (const item of items) {
    const id = idOf(item);
    if (id === "/") continue;
    const siblings = found.get(parentId(id));
    if (siblings) siblings.push(item);
    else found.set(parentId(id), [item]);
  }
  return found;
}

export function appsWithin(root: Pick<Root, "apps">, groupId: string): App[] {
  return [...root.apps.values()].filter((app) => groupId === "/" || app.id.startsWith(`${groupId}/`));
}

/** Like `appsWithin`, but a Compose project does not include the projects inside it. Its group may be that of a whole team. */
export function ownAppsOf(root: Pick<Root, "apps">, groupId: string): App[] {
  const all = appsWithin(root, groupId);
  const isProject = all.some((app) => parentId(app.id) === groupId && isComposeService(app));
  return isProject ? all.filter((app) => parentId(app.id) === groupId || !isComposeService(app)) : all;
}

/**
 * The differences between two root groups, with enough information to undo the change. `before` is null for an entry that was
 * added, and `after` is null for an entry that was removed.
 */
export interface RootChange {
  readonly apps: Readonly<Record<string, { readonly before: App | null; readonly after: App | null }>>;
  readonly groups: Readonly<Record<string, { readonly before: GroupNode | null; readonly after: GroupNode | null }>>;
}

/** The ID that only a rule for all apps matches. */
export const allApps = "/%";

/** Returns what a client must be able to view in order to learn who made a change. The result is never empty. */
export function subjectsOf({ apps, groups }: RootChange): readonly string[] {
  const [appIds, groupIds] = [Object.keys(apps), Object.keys(groups).filter((id) => id !== "/")];
  const parents = new Set(groupIds.map(parentId));
  const ids = appIds.length > 0 ? appIds : groupIds.filter((id) => !parents.has(id));
  return ids.length > 0 ? ids : [allApps];
}

/** Compares by reference, because an unchanged record is the same object in both roots. */
export function diffRoots(before: Root, after: Root): RootChange {
  return { apps: diffMaps(before.apps, after.apps), groups: diffMaps(before.groups, after.groups) };
}

function diffMaps<T>(
  before: ReadonlyMap<string, T>,
  after: ReadonlyMap<string, T>,
): Record<string, { before: T | null; after: T | null }> {
  const changes: Record<string, { before: T | null; after: T | null }> = {};
  for (const [id, value] of after) {
    const old = before.get(id);
    if (old !== value) changes[id] = { before: old ?? null, after: value };
  }
  for (const [id, value] of before) if (!after.has(id)) changes[id] = { before: value, after: null };
  return changes;
}

/** Undoes `change` in a draft, regardless of what else has changed since. */
export function revertChange(draft: RootDraft, change: RootChange): void {
  const inUse = groupsInUse(draft, change);
  for (const [id, { before, after }] of Object.entries(change.groups)) {
    if (before) draft.groups.set(id, before);
    else if (after && id !== "/" && !inUse.has(id)) draft.groups.delete(id);
  }
  for (const [id, { before }] of Object.entries(change.apps)) {
    if (before) putApp(draft, before);
    else draft.apps.delete(id);
  }
}

/**
 * Returns the groups that contain at least one app that is not in `change`. These groups must be kept when the change is reverted,
 * even if the change created them.
 */
function groupsInUse(draft: RootDraft, change: RootChange): ReadonlySet<string> {
  const groups = new Set<string>();
  for (const id of draft.apps.whole.keys()) {
    if (change.apps[id] === undefined) for (const group of ancestorsOf(id)) groups.add(group);
  }
  return groups;
}
