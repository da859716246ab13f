/** The routes that read, stop, start and restart projects. Apache Marathon has none of them. */
import type { Project, ProjectList } from "@mesolite/api";
import { ok } from "@mesolite/base";
import { type Edit, markRestart, type UpdateOptions, updateRoot } from "../deployments/update-root.ts";
import { type CanView, forbidden, viewOf } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { ownAppsOf, putApp, putScaled, type RootDraft } from "../runspec/root.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { isActive, isRemoved, type StoredProject } from "../state/project-state.ts";
import type { Turn } from "../turn.ts";
import { releasesOf } from "../versions/release-history.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import { arrayPieces, objectPieces } from "./json-pieces.ts";
import { releaseJson } from "./releases.ts";
import type { Change, Read } from "./request.ts";
import { deploymentStarted, flag, json, refusalResponse } from "./responses.ts";

export const listProjects: Read = (state, _params, request) => {
  const canView = viewOf(state, request);
  const visible = state.projects.all().filter((project) => !isRemoved(project) && isVisible(project, canView));
  const projects = visible.toSorted((a, b) => (`${a.id}/` < `${b.id}/` ? -1 : 1));
  const write = (project: StoredProject): string => JSON.stringify(projectJson(state, project, canView));
  return { status: 200, body: objectPieces<ProjectList>("projects", arrayPieces(projects, write)) };
};

export const getProject: Read = (state, [path = ""], request) => {
  const [id, canView] = [absoluteId(path), viewOf(state, request)];
  const project = state.projects.get(id);
  // The record outlives the services.
  if (project && [id, ...project.services].some(canView)) return json<Project>(projectJson(state, project, canView));
  return refusalResponse(forbidden(state, request, "view_apps", id) ?? { kind: "groupNotFound", id });
};

function isVisible({ id, services }: StoredProject, canView: CanView): boolean {
  return services.length > 0 ? services.some(canView) : canView(id);
}

function projectJson(state: MarathonState, project: StoredProject, canView: CanView): Project {
  const services = project.services.filter(canView);
  const [release, expiry] = [releasesOf(state, project.id).at(-1), state.projects.expiries.get(project.id)];
  const { suppliers: _suppliers, filledFields: _filledFields, ...record } = project;
  return {
    ...record,
    services,
    stopped: services.filter((appId) => state.projects.stopped.get(appId)),
    release: release && releaseJson(release, canView),
    expiresAt: expiry && timestampOf(expiry.atMs),
  };
}

interface Action extends Pick<UpdateOptions, "reorder"> {
  edit(draft: RootDraft, app: App, state: MarathonState): void;
  /** @param app as it was before */
  record?(turn: Turn, app: App): void;
}

function onEachApp(action: Action): Change {
  return function* (now, [path = ""], request) {
    const [{ state }, id] = [now, absoluteId(path)];
    const refusal = forbidden(state, request, "update_apps", id);
    if (refusal) return refused(refusal);
    const apps = [state.root.apps.get(id) ?? ownAppsOf(state.root, id)].flat();
    if (id === "/" || apps.length === 0) return refused({ kind: "groupNotFound", id });
    const edit: Edit = function* (draft) {
      for (const app of apps) {
        putApp(draft, { ...app }); // A request that changes nothing then needs only the permission for these apps.
        draft.scaledManually.add(app.id); // It retries no failed app either.
        action.edit(draft, app, state);
        yield 0.1;
      }
      return ok(undefined);
    };
    const options = { by: request, force: flag(request.query, "force"), ...(action.reorder && { reorder: action.reorder }) };
    return yield* prepareWithResponse(updateRoot(now, edit, options), (plan, turn) => {
      for (const app of apps) action.record?.(turn, app);
      return deploymentStarted(plan);
    });
  };
}

export const stopProject: Change = onEachApp({
  // A service stops before its database.
  reorder: (steps) => steps.toReversed(),
  edit(draft, app) {
    if (isActive(app)) putScaled(draft, withSchedule(app.onEveryAgent ? { ...app, onEveryAgent: undefined } : app, false), 0);
  },
  record(turn, app) {
    if (isActive(app))
      turn.state.projects.stopped.put(turn, { id: app.id, instances: app.instances, onEveryAgent: app.onEveryAgent });
  },
});

export const startProject: Change = onEachApp({
  edit(draft, app, { projects }) {
    const { instances, onEveryAgent } = projects.stopped.get(app.id) ?? {};
    if (instances !== undefined) putScaled(draft, withSchedule(onEveryAgent ? { ...app, onEveryAgent } : app, true), instances);
  },
});

export const restartProject: Change = onEachApp({
  edit(draft, app) {
    if (app.instances > 0 && app.lifecycle !== "once") putApp(draft, markRestart(app, draft.version));
  },
});

/** An enabled schedule gets its shortest form again, so that the next `apply` finds nothing to change. */
function withSchedule(app: App, isEnabled: boolean): App {
  if (app.schedule === undefined) return app;
  const { enabled: _, ...settings } = typeof app.schedule === "string" ? { cron: app.schedule, enabled: true } : app.schedule;
  const isPlain = Object.values(settings).filter((value) => value !== undefined).length === 1;
  return { ...app, schedule: isEnabled ? (isPlain ? settings.cron : settings) : { ...settings, enabled: false } };
}
