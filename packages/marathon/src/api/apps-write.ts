import type { App as AppJson, AppStatus } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import {
  type Edit,
  synchronousEdit,
  markRestart,
  nextVersion,
  type RootUpdate,
  updateRoot,
  type UpdateOptions,
} from "../deployments/update-root.ts";
import { withoutInstances } from "../every-agent/requested-instances.ts";
import { resetDelay } from "../scaling/launch-backoff.ts";
import type { ApiRequestEvent } from "../messages.ts";
import type { DeploymentPlan } from "../model/deployment.ts";
import { invalid, type Refusal } from "../refusal.ts";
import { forbiddenIfHidden } from "../permissions/conceal.ts";
import { published } from "../permissions/hidden-values.ts";
import { forbidden } from "../permissions/permissions.ts";
import { appToJson } from "../runspec/app/app-json.ts";
import type { RawApp, App } from "../runspec/app/app.ts";
import { checkRawApp, newApp, readRawApp, updatedApp } from "../runspec/app/read-app.ts";
import { withKeptSettings, withoutStalePin } from "../runspec/app/compose-settings.ts";
import { violation } from "../runspec/failure.ts";
import { appAt, podAt } from "../runspec/kinds.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { readApps } from "../runspec/read-group.ts";
import { putApp, putScaled, type Root } from "../runspec/root.ts";
import { readVersion } from "../runspec/timestamp.ts";
import type { Sliced } from "../slices.ts";
import { shownApp } from "../state/coverage.ts";
import { storeKeys } from "../store-keys.ts";
import type { ReadContext, Turn } from "../turn.ts";
import { deploymentHeader, deploymentStarted, flag, json } from "./responses.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import { withFormatHint } from "./format-hint.ts";
import type { Change } from "./request.ts";

export const createApp: Change = function* (now, _params, request) {
  const sent = readRawApp(request.body);
  const { root, config } = now.state;
  const raw = sent.ok ? withoutInstances(now.state, sent.value, undefined, true) : sent;
  const app = raw.ok ? newApp(raw.value, "/", config, nextVersion(now), root.groups) : raw;
  if (!app.ok) return refused(withFormatHint(app.error, request.body));
  const { id } = app.value;
  const refusal = forbidden(now.state, request, "create_apps", id);
  if (refusal) return refused(refusal);
  const existing = root.apps.get(id);
  if (existing) return refused(idIsTaken(existing));
  const update = updateRoot(now, put([app.value]), { by: request, force: flag(request.query, "force") });
  return yield* prepareWithResponse(update, (plan, turn) => {
    const stored = turn.state.root.apps.get(id) ?? app.value;
    announceApp(turn, request, stored);
    return json<AppJson>({ ...appToJson(shownApp(turn.state, stored)), ...newAppInfo(plan) }, 201, {
      ...deploymentHeader(plan),
      Location: `/v2/apps/${id}`,
    });
  });
};

/** Apps and pods share one ID namespace. */
export function idIsTaken({ id, pod }: App): Refusal {
  return { kind: "conflict", code: "alreadyExists", message: `${pod ? "A pod" : "An app"} with id [${id}] already exists.` };
}

function newAppInfo({ id }: DeploymentPlan): AppStatus {
  return { tasksStaged: 0, tasksRunning: 0, tasksHealthy: 0, tasksUnhealthy: 0, deployments: [{ id }], tasks: [] };
}

/** @param scaledManually the IDs of the apps whose instance count applies even if they have `autoscale` */
export function put(apps: readonly App[], scaledManually: readonly string[] = []): Edit {
  return synchronousEdit((draft) => {
    for (const app of apps) putApp(draft, app);
    for (const id of scaledManually) draft.scaledManually.add(id);
  });
}

/** An update that contains `autoscale` is a definition, in which `instances` is only the initial count. */
function scalesManually({ instances, autoscale }: RawApp): boolean {
  return instances !== undefined && autoscale === undefined;
}

export function announceApp(turn: Turn, request: ApiRequestEvent, app: App): void {
  keepUnknownFields(turn, app.id, request.unknownFields);
  const fields = { clientIp: request.remoteAddress, uri: request.path, appDefinition: appToJson(published(app)) };
  turn.publish("api_post_event", fields, app.id);
}

/** Stores the unknown-field warnings of a request, so that `explain` can later show why the app does not behave as intended. */
export function keepUnknownFields(turn: Turn, appId: string, texts: readonly string[] | undefined): void {
  const { unknownFields } = turn.state;
  if (texts === undefined && !unknownFields.has(appId)) return;
  const found = texts && { appId, texts };
  if (found) unknownFields.set(appId, found);
  else unknownFields.delete(appId);
  turn.persist(storeKeys.unknownFields(appId), found);
}

/** Handles PUT and PATCH of one app, which differ only in whether they may create the app. */
function changeApp(mayCreate: boolean): Change {
  return function* (now, [path = ""], request) {
    const id = absoluteId(path);
    const raw = readRawApp(request.body);
    if (!raw.ok) return refused(raw.error);
    const isNew = !now.state.root.apps.has(id);
    const refusal = forbidden(now.state, request, isNew && mayCreate ? "create_apps" : "update_apps", id);
    if (refusal) return refused(refusal);
    const partial = flag(request.query, "partialUpdate", true);
    const app = resolveApp(now, { ...raw.value, id }, { mayCreate, partial });
    if (!app.ok) return refused(app.error);
    const edit = put([app.value], scalesManually(raw.value) ? [id] : []);
    const isRestore = partial && !isNew && raw.value.version !== undefined;
    const update = updateRoot(now, edit, { by: request, force: flag(request.query, "force"), isRestore });
    return yield* prepareWithResponse(update, (plan, turn) => {
      const stored = turn.state.root.apps.get(id);
      if (stored) announceApp(turn, request, stored);
      return isNew ? deploymentStarted(plan, 201, { Location: `/v2/apps/${id}` }) : deploymentStarted(plan);
    });
  };
}

export const putOneApp: Change = changeApp(true);
export const patchOneApp: Change = changeApp(false);

/** Handles PUT and PATCH of several apps as one update of the root group, with one deployment. */
function changeApps(mayCreate: boolean): Change {
  return function* (now, _params, request) {
    const raws = yield* readApps(request.body);
    if (!raws.ok) return refused(raws.error);
    const partial = flag(request.query, "partialUpdate", true);
    const apps: App[] = [];
    const scaledManually: string[] = [];
    for (const raw of raws.value) {
      if (raw.id === undefined)
        return refused({ kind: "unprocessable", code: "invalidField", message: "App Update must have app id set" });
      const id = absoluteId(raw.id);
      const refusal = forbiddenIfHidden(now.state, request, id, mayCreate && !now.state.root.apps.has(id));
      if (refusal) return refused(refusal);
      const checked = checkRawApp(raw);
      const app = checked.ok ? resolveApp(now, checked.value, { mayCreate, partial }) : checked;
      if (!app.ok) return refused(app.error);
      apps.push(app.value);
      if (scalesManually(raw)) scaledManually.push(id);
      yield 1;
    }
    return yield* prepareWithResponse(
      updateRoot(now, put(apps, scaledManually), { by: request, force: flag(request.query, "force") }),
    );
  };
}

export const putApps: Change = changeApps(true);
export const patchApps: Change = changeApps(false);

interface ResolveOptions {
  readonly mayCreate: boolean;
  readonly partial: boolean;
  /** `version` and `groups` are set if the app is being added to a draft of the root group. They come from that draft. */
  readonly version?: string;
  readonly groups?: Root["groups"];
}

/** Returns the app that an update describes: a modified existing app, an earlier version, or a new app. */
export function resolveApp(now: ReadContext, sent: RawApp, options: ResolveOptions): Result<App, Refusal> {
  const { root, config, versions } = now.state;
  const id = absoluteId(sent.id ?? "/");
  const { mayCreate, partial, version = nextVersion(now), groups = root.groups } = options;
  const current = root.apps.get(id);
  if (current?.pod) return err(idIsTaken(current));
  const counted = withoutInstances(now.state, sent, current, !partial);
  if (!counted.ok) return counted;
  const raw = counted.value;
  // `version` triggers a rollback only in a partial update. In a request that replaces the whole definition, the field is assumed
  // to be left over from an export.
  if (raw.version !== undefined && current && partial) {
    const others = Object.entries(raw).filter(([key, value]) => value !== undefined && key !== "id" && key !== "version");
    if (others.length > 0) return err(invalid([violation("/", "The 'version' field may only be combined with the 'id' field.")]));
    const wanted = readVersion(raw.version);
    if (!wanted.ok) return err({ kind: "unprocessable", message: wanted.error });
    const earlier = versions.get(id)?.get(wanted.value);
    return earlier
      ? ok({ ...earlier, version, versionInfo: { lastScalingAt: version, lastConfigChangeAt: version } })
      : err({ kind: "appNotFound", id, version: wanted.value });
  }
  if (!current) return mayCreate ? newApp(raw, "/", config, version, groups) : err({ kind: "appNotFound", id });
  const next = withoutStalePin(withKeptSettings(raw, current, !partial), current);
  return partial ? ok(updatedApp(current, next, config, version, groups)) : newApp({ ...next, id }, "/", config, version, groups);
}

/**
 * Builds the restart handler for apps or for pods.
 * @param find returns the app or pod with this ID, if it is of the expected kind
 */
function restart(find: (root: Root, id: string) => App | undefined, notFound: "appNotFound" | "podNotFound"): Change {
  return function* (now, [path = ""], request) {
    const id = absoluteId(path);
    const refusal = forbidden(now.state, request, "update_apps", id);
    if (refusal) return refused(refusal);
    const app = find(now.state.root, id);
    if (!app) return refused({ kind: notFound, id });
    const edit = put([markRestart(app, nextVersion(now))]);
    return yield* prepareWithResponse(
      updateRoot(now, edit, { by: request, force: flag(request.query, "force") }),
      (plan, turn) => {
        resetDelay(turn, id);
        return deploymentStarted(plan);
      },
    );
  };
}

export const restartApp: Change = restart(appAt, "appNotFound");
/** Restarts a pod. This is a Mesolite extension: Apache Marathon can restart only apps. */
export const restartPod: Change = restart(podAt, "podNotFound");

/** `force` defaults to true here, as it always has in Marathon. */
export const deleteApp: Change = function* (now, [path = ""], request) {
  const id = absoluteId(path);
  const refusal = forbidden(now.state, request, "delete_apps", id);
  if (refusal) return refused(refusal);
  if (!appAt(now.state.root, id)) return refused({ kind: "appNotFound", id });
  const removal = { id, withVolumes: flag(request.query, "deleteVolumes") };
  const edit = synchronousEdit((draft) => draft.apps.delete(id));
  return yield* prepareWithResponse(updateRoot(now, edit, { by: request, force: flag(request.query, "force", true), removal }));
};

/** Scales apps down by removing specific instances. Used when tasks are killed with `scale=true`. */
export function scaleDown(
  now: ReadContext,
  toKill: ReadonlyMap<string, readonly string[]>,
  options: Omit<UpdateOptions, "toKill">,
): Sliced<RootUpdate> {
  const edit = synchronousEdit((draft) => {
    for (const [appId, ids] of toKill) {
      const app = draft.apps.whole.get(appId);
      if (app) putScaled(draft, app, Math.max(0, app.instances - ids.length));
    }
  });
  return updateRoot(now, edit, { ...options, toKill: Object.fromEntries(toKill) });
}
