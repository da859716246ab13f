import type { AppList } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import { rootAt } from "../deployments/old-root.ts";
import type { Refusal } from "../refusal.ts";
import { forbidden, viewOf, visibleRoot, type Caller } from "../permissions/permissions.ts";
import { canViewOutput } from "../permissions/agent-files.ts";
import { readableBy } from "../permissions/hidden-values.ts";
import { appsOf } from "../runspec/kinds.ts";
import { absoluteId, isWithin } from "../runspec/path-id.ts";
import { type Root, subjectsOf } from "../runspec/root.ts";
import { readVersion } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { json, refusalResponse } from "./responses.ts";
import { parseAppEmbed, appInfo } from "./app-info.ts";
import { groupPieces, parseGroupEmbed } from "./group-json.ts";
import type { Read } from "./request.ts";

export const getGroup: Read = (state, [path = "/"], request, nowMs) => {
  const id = absoluteId(path);
  const visible = visibleRootWith(state, state.root, id, request);
  if (!visible.ok) return refusalResponse(visible.error);
  const embed = parseGroupEmbed(request.query["embed"] ?? [], canViewOutput(state, request));
  return { status: 200, body: groupPieces(state, visible.value, id, embed, readableBy(state, request), nowMs) };
};

/**
 * Returns a copy of the group tree that has only what the caller may view. Returns an error if the group `id` is not in that
 * copy.
 */
function visibleRootWith(
  state: MarathonState,
  root: Root | undefined,
  id: string,
  caller: Caller,
  version?: string,
): Result<Root, Refusal> {
  const visible = root && visibleRoot(state, root, caller);
  if (visible?.groups.has(id)) return ok(visible);
  const refusal = forbidden(state, caller, "view_apps", id);
  return err(refusal ?? { kind: "groupNotFound", id, ...(version === undefined ? {} : { version }) });
}

export const listGroupApps: Read = (state, [path = "/"], request, nowMs) => {
  const id = absoluteId(path);
  const visible = visibleRootWith(state, state.root, id, request);
  if (!visible.ok) return refusalResponse(visible.error);
  const embed = parseAppEmbed(request.query["embed"] ?? [], ["group.apps.", "apps.", "app."], canViewOutput(state, request))
    .add("counts")
    .add("deployments");
  const apps = appsOf(visible.value).filter((app) => isWithin(app.id, id));
  return json<AppList>({ apps: apps.map(readableBy(state, request)).map((app) => appInfo(state, app, embed, nowMs)) });
};

export const listGroupVersions: Read = (state, [path = "/"], request) => {
  const id = absoluteId(path);
  const visible = visibleRootWith(state, state.root, id, request);
  if (!visible.ok) return refusalResponse(visible.error);
  const versions = versionsOf(state, id).reverse();
  if (!request.query["embed"]?.includes("history")) return json(versions);
  const canView = viewOf(state, request);
  const seen = new Set(state.rootVersions.flatMap(({ version, change }) => (subjectsOf(change).some(canView) ? version : [])));
  const history = versions.map((version) => ({ version, principal: seen.has(version) ? state.authors.of(version) : undefined }));
  return json({ versions, history });
};

/** Returns the root versions that changed something inside the group, oldest first. */
function versionsOf(state: MarathonState, id: string): string[] {
  const touches = (ids: readonly string[]): boolean => id === "/" || ids.some((changed) => isWithin(changed, id));
  return state.rootVersions
    .filter(({ change }) => touches([...Object.keys(change.apps), ...Object.keys(change.groups)]))
    .map(({ version }) => version);
}

export const getGroupVersion: Read = (state, [path = "/", text = ""], request, nowMs) => {
  const id = absoluteId(path);
  const read = readVersion(text);
  if (!read.ok) return refusalResponse({ kind: "unprocessable", message: read.error });
  const version = read.value;
  const visible = visibleRootWith(state, rootAt(state, version), id, request, version);
  if (!visible.ok) return refusalResponse(visible.error);
  const embed = parseGroupEmbed(request.query["embed"] ?? [], canViewOutput(state, request));
  return { status: 200, body: groupPieces(state, visible.value, id, embed, readableBy(state, request), nowMs) };
};
