import type { AppList, AppResponse, AppWildcardResponse, VersionList } from "@mesolite/api";
import { viewOf, type Caller } from "../permissions/permissions.ts";
import { canViewOutput } from "../permissions/agent-files.ts";
import { readableBy } from "../permissions/hidden-values.ts";
import { appToJson } from "../runspec/app/app-json.ts";
import type { App } from "../runspec/app/app.ts";
import { appAt, appsOf, isPod, podAt } from "../runspec/kinds.ts";
import { absoluteId, isWithin } from "../runspec/path-id.ts";
import { readVersion } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { json, refusalResponse, text } from "./responses.ts";
import { appInfo, appInfoText, parseAppEmbed, selectedInfoText } from "./app-info.ts";
import { plainEmbed, plainListPieces } from "./app-list-blocks.ts";
import { arrayPieces, objectPieces } from "./json-pieces.ts";
import { parseLabelSelector } from "./label-selector.ts";
import type { Read } from "./request.ts";
import { taskList } from "./task-json.ts";
import { textTasks } from "./tasks-text.ts";
import { versionHistory } from "./versions.ts";

/**
 * The accepted prefixes of `?embed=` values. Clients often use the wrong prefix, so all are accepted, including the empty one.
 */
const prefixes = ["group.apps.", "apps.", "app.", ""];

export const listApps: Read = (state, _params, request, nowMs) => {
  const { query } = request;
  const selector = query["label"]?.[0];
  const predicate = selector ? parseLabelSelector(selector) : undefined;
  if (predicate && !predicate.ok) return refusalResponse({ kind: "unprocessable", message: predicate.error });
  const fields = namedFields(query["fields"]);
  if (fields && fields.length > maxFields)
    return refusalResponse({ kind: "unprocessable", message: `The fields parameter must not list more than ${maxFields} names` });
  const [cmd = "", id = ""] = [query["cmd"], query["id"]].map((values) => values?.[0]?.toLowerCase());
  const matches = (app: App): boolean =>
    contains(app.cmd ?? "", cmd) && contains(app.id, id) && (predicate?.value(app.labels) ?? true);
  const embed = parseAppEmbed(query["embed"] ?? [], prefixes, canViewOutput(state, request))
    .add("counts")
    .add("deployments");
  const canView = viewOf(state, request);
  const apps = appsOf(state.root)
    .filter((app) => canView(app.id))
    .map(readableBy(state, request))
    .filter(matches);
  const write = (app: App): string =>
    fields ? selectedInfoText(state, app, embed, nowMs, fields) : appInfoText(state, app, embed, nowMs);
  const isPlain = !fields && !predicate && cmd === "" && id === "" && [...embed].every((name) => plainEmbed.has(name));
  const pieces = isPlain ? plainListPieces(state, apps, nowMs) : arrayPieces(apps, write);
  return { status: 200, body: objectPieces<AppList>("apps", pieces) };
};

/**
 * The maximum number of names in `?fields=`. It is limited because every name is looked up in every object. The value is higher
 * than the number of fields in an app, including nested fields.
 */
const maxFields = 200;

/**
 * Parses `?fields=id,instances`, which selects fields by name at every nesting level. This Mesolite extension exists because a
 * full list of thousands of apps takes megabytes.
 */
function namedFields(values: readonly string[] = []): string[] | null {
  const names = values.flatMap((value) => value.split(",")).filter((name) => name !== "");
  return names.length === 0 ? null : names;
}

/** @param wanted the lowercase text to search for; an empty string matches everything */
function contains(value: string, wanted: string): boolean {
  return wanted === "" || value.toLowerCase().includes(wanted);
}

/** Returns one app. If the ID ends with `/*`, returns all apps below that group under the key "*". */
export const getApp: Read = (state, [path = ""], request, nowMs) => {
  const id = absoluteId(path);
  const { query } = request;
  const embed = parseAppEmbed(query["embed"] ?? [], prefixes, canViewOutput(state, request))
    .add("counts")
    .add("deployments")
    .add("lastTaskFailure")
    .add("tasks");
  const readable = readableBy(state, request);
  const infoOf = (app: App): AppResponse["app"] => appInfo(state, readable(app), embed, nowMs);
  if (id.endsWith("/*") || id === "/*") {
    const apps = appsBelow(state, id.slice(0, -2) || "/", request);
    return json<AppWildcardResponse>({ "*": apps.map(infoOf) });
  }
  const app = appAt(state.root, id);
  return app ? json<AppResponse>({ app: infoOf(app) }) : refusalResponse({ kind: "appNotFound", id });
};

/** Returns the apps below a group that the caller may view. */
export function appsBelow(state: MarathonState, group: string, caller: Caller): readonly App[] {
  const canView = viewOf(state, caller);
  return appsOf(state.root).filter((app) => isWithin(app.id, group) && canView(app.id));
}

export const listAppVersions: Read = (state, [path = ""], { query }) => {
  const id = absoluteId(path);
  const versions = state.versions.get(id);
  if (!versions || podAt(state.root, id)) return refusalResponse({ kind: "appNotFound", id });
  const history = query["embed"]?.includes("history") ? versionHistory(state, id) : undefined;
  return json<VersionList>({ versions: [...versions.keys()].sort().reverse(), history });
};

export const getAppVersion: Read = (state, [path = "", text = ""], request) => {
  const id = absoluteId(path);
  const version = readVersion(text);
  if (!version.ok) return refusalResponse({ kind: "unprocessable", message: version.error });
  const app = state.versions.get(id)?.get(version.value);
  return app && !isPod(app)
    ? json(appToJson(readableBy(state, request)(app)))
    : refusalResponse({ kind: "appNotFound", id, version: version.value });
};

export const listAppTasks: Read = (state, [path = ""], request) => {
  const id = absoluteId(path);
  if (id.endsWith("/*")) {
    const apps = appsBelow(state, id.slice(0, -2) || "/", request);
    return taskList(
      state,
      apps.flatMap((app) => state.instances.ofApp(app.id)),
    );
  }
  const app = appAt(state.root, id);
  if (!app) return refusalResponse({ kind: "appNotFound", id });
  return request.headers["accept"]?.includes("text/plain")
    ? text(textTasks(state, [app]))
    : taskList(state, state.instances.ofApp(id));
};
