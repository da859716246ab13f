import { groupPatchSchema } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { withinLimits } from "../runspec/app/autoscale-settings.ts";
import { withKeptSettings } from "../runspec/app/compose-settings.ts";
import { violation } from "../runspec/failure.ts";
import { type RawGroup, readGroup } from "../runspec/read-group.ts";
import { absoluteId, checkId, isWithin, parentId } from "../runspec/path-id.ts";
import { readJson } from "../runspec/read-json.ts";
import { appsWithin, putApp, putScaled, removeGroups, rootOf, type Root, type RootDraft } from "../runspec/root.ts";
import { readVersion } from "../runspec/timestamp.ts";
import { type ReadApp, updateGroup } from "../runspec/update-group.ts";
import { validateRawGroup } from "../runspec/validate-raw-group.ts";
import { rootAt } from "../deployments/old-root.ts";
import { type Edit, type RootUpdate, synchronousEdit, updateRoot } from "../deployments/update-root.ts";
import type { ApiRequestEvent } from "../messages.ts";
import { updateWithReleases } from "../releases/record-releases.ts";
import { invalid, type Refusal } from "../refusal.ts";
import type { Sliced } from "../slices.ts";
import type { ReadContext } from "../turn.ts";
import { withoutInstances } from "../every-agent/requested-instances.ts";
import { deploymentStarted, flag } from "./responses.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import { withFormatHint } from "./format-hint.ts";
import type { Change } from "./request.ts";

/** Creates a group below `parent`; the body's id may be relative to it. */
export const createGroup: Change = function* (now, [parent = "/"], request) {
  const raw = yield* readNamedGroup(parent, request.body);
  if (!raw.ok) return refused(withFormatHint(raw.error, request.body));
  const { id, group } = raw.value;
  const bad = checkNewGroup(now.state.root, id);
  if (bad) return refused(withFormatHint(bad, request.body));
  const update = groupUpdate(now, { id, group }, request);
  return yield* prepareWithResponse(update, (plan) => deploymentStarted(plan, 201, { Location: `/v2/groups/${id}` }));
};

export interface NamedGroup {
  readonly id: string;
  readonly group: RawGroup;
}

/** Parses a group definition and resolves its ID: the body's `id` relative to the path, or else the path itself. */
export function* readNamedGroup(path: string, body: unknown): Sliced<Result<NamedGroup, Refusal>> {
  const raw = yield* readGroup(body);
  if (!raw.ok) return raw;
  const base = absoluteId(path);
  const id = absoluteId(raw.value.id ?? ".", base);
  const checked = checkId(id);
  const violations = [
    ...(checked.ok ? [] : [violation("/id", checked.error)]),
    ...(isWithin(id, base) ? [] : [violation("/id", `Identifier is not child of '${base}'`)]),
    ...validateRawGroup(raw.value),
  ];
  return violations.length > 0 ? err(invalid(violations)) : ok({ id, group: raw.value });
}

function checkNewGroup(root: Root, id: string): Refusal | undefined {
  if (root.apps.has(id))
    return { kind: "conflict", code: "alreadyExists", message: `An app with the path ${id} already exists.` };
  if (root.groups.has(id))
    return { kind: "conflict", code: "alreadyExists", message: `Group ${id} is already created. Use PUT to change this group.` };
  return undefined;
}

/** Creates or updates a group. `version` rolls the group back, and `scaleBy` scales all apps in it. */
export const putGroup: Change = function* (now, [path = "/"], request) {
  const raw = yield* readNamedGroup(path, request.body);
  if (!raw.ok) return refused(raw.error);
  const { id, group } = raw.value;
  const isNew = group.scaleBy === undefined && !now.state.root.groups.has(id);
  const update = groupUpdate(now, { id, group }, request);
  return yield* prepareWithResponse(update, (plan) =>
    isNew ? deploymentStarted(plan, 201, { Location: `/v2/groups/${id}` }) : deploymentStarted(plan),
  );
};

function groupUpdate(now: ReadContext, named: NamedGroup, request: ApiRequestEvent): Sliced<RootUpdate> {
  const options = { by: request, force: flag(request.query, "force"), groupIds: () => definedGroups([named]) };
  return updateWithReleases(now, groupEdit(now, named.id, named.group), {
    ...options,
    isRestore: named.group.version !== undefined,
  });
}

/** Returns the IDs of the groups that get new definitions, as opposed to being scaled or restored. */
export function definedGroups(groups: readonly NamedGroup[]): readonly string[] {
  return groups.flatMap(({ id, group }) => (group.scaleBy === undefined && group.version === undefined ? id : []));
}

export function groupEdit(now: ReadContext, id: string, raw: RawGroup): Edit {
  const { version, scaleBy } = raw;
  if (version !== undefined) return (draft) => restore(now, draft, id, version);
  if (scaleBy !== undefined) return (draft) => scaleGroup(draft, id, scaleBy);
  const { config, root } = now.state;
  const readApp: ReadApp = (app, appId) => {
    const current = root.apps.get(appId);
    return withoutInstances(now.state, withKeptSettings(app, current, true, raw.apps?.length), current, true);
  };
  return (draft) => updateGroup(draft, id, raw, config, readApp);
}

/** Restores everything in the group to an earlier version. Apps that differ from their current definition get a new version. */
function* restore({ state }: ReadContext, draft: RootDraft, id: string, text: string): Sliced<Result<void, Refusal>> {
  const read = readVersion(text);
  if (!read.ok) return err({ kind: "unprocessable", message: read.error });
  const version = read.value;
  const old = rootAt(state, version);
  if (!old?.groups.has(id)) return err({ kind: "groupNotFound", id, version });
  const present = state.root.apps;
  const { version: now } = draft;
  removeGroups(draft, [id]);
  for (const group of old.groups.values()) if (isWithin(group.id, id)) draft.groups.set(group.id, group);
  for (const app of appsWithin(old, id)) {
    const isSame = present.get(app.id) === app;
    putApp(draft, isSame ? app : { ...app, version: now, versionInfo: { lastScalingAt: now, lastConfigChangeAt: now } });
    yield 0.1;
  }
  return ok(undefined);
}

/** As in Marathon, scaling a group that does not exist changes nothing and is not an error. */
function* scaleGroup(draft: RootDraft, id: string, factor: number): Sliced<Result<void, Refusal>> {
  for (const app of appsWithin(rootOf(draft), id)) {
    if (app.onEveryAgent) continue; // The app's instance count depends on the agents, so it cannot be scaled.
    if (app.lifecycle === "once") continue;
    const instances = Math.ceil(app.instances * factor);
    putScaled(draft, app, app.autoscale && instances > 0 ? withinLimits(app.autoscale, instances) : instances);
    yield 0.1;
  }
  return ok(undefined);
}

export const deleteGroup: Change = function* (now, [path = "/"], request) {
  const id = absoluteId(path);
  if (!now.state.root.groups.has(id)) return refused({ kind: "groupNotFound", id });
  const removal = { id, withVolumes: flag(request.query, "deleteVolumes") };
  const edit = synchronousEdit((draft) => removeGroups(draft, [id]));
  return yield* prepareWithResponse(updateRoot(now, edit, { by: request, force: flag(request.query, "force"), removal }));
};

/** Handles PATCH of a group. The only field that can be patched is `enforceRole`, and only on a top-level group. */
export const patchGroup: Change = function* (now, [path = "/"], request) {
  const id = absoluteId(path);
  const node = now.state.root.groups.get(id);
  if (!node) return refused({ kind: "groupNotFound", id });
  if (id === "/" || parentId(id) !== "/") {
    return refused(invalid([violation("/enforceRole", "enforceRole can only be set on top-level groups")]));
  }
  const raw = readJson(groupPatchSchema, request.body);
  if (!raw.ok) return refused(raw.error);
  const enforceRole = raw.value.enforceRole ?? node.enforceRole;
  const edit = synchronousEdit((draft) => draft.groups.set(id, { ...node, version: draft.version, enforceRole }));
  return yield* prepareWithResponse(updateRoot(now, edit, { by: request, force: flag(request.query, "force") }));
};
