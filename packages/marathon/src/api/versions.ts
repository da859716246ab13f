/** Routes that report the health of each version, and that roll back a single app or pod. Apache Marathon has no such routes. */
import type { VersionRecord } from "@mesolite/api";
import { rollBackApp } from "../deployments/roll-back.ts";
import { resetDelay } from "../scaling/launch-backoff.ts";
import { forbidden } from "../permissions/permissions.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { readVersion } from "../runspec/timestamp.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { healthOf } from "../versions/version-health.ts";
import { deploymentStarted } from "./responses.ts";
import { prepareWithResponse, refused } from "./change-responses.ts";
import type { Change } from "./request.ts";

/** The stored versions of an app or pod, newest first. */
export function versionHistory(state: MarathonState, id: string): readonly VersionRecord[] {
  const versions = [...(state.versions.get(id)?.values() ?? [])].sort((a, b) => (a.version < b.version ? 1 : -1));
  const current = state.root.apps.get(id)?.version;
  return versions.map((app) => ({
    version: app.version,
    isCurrent: app.version === current,
    health: healthOf(state, app),
    instances: app.onEveryAgent ? undefined : app.instances,
    lastConfigChangeAt: app.versionInfo.lastConfigChangeAt,
    principal: state.authors.of(app.version),
  }));
}

/** Builds the rollback handler for apps or for pods. The handler also works for an app that a running deployment is removing. */
function rollBack(notFound: "appNotFound" | "podNotFound"): Change {
  return function* (now, [path = ""], request) {
    const { root, deployments, versions } = now.state;
    const id = absoluteId(path);
    const refusal = forbidden(now.state, request, "update_apps", id);
    if (refusal) return refused(refusal);
    const app = root.apps.get(id) ?? deployments.ofApp(id).at(-1)?.plan.change.apps[id]?.before;
    if (!app || (app.pod !== undefined) !== (notFound === "podNotFound")) return refused({ kind: notFound, id });
    const text = request.query["version"]?.[0];
    const version = text === undefined ? undefined : readVersion(text);
    if (version?.ok === false) return refused({ kind: "unprocessable", message: version.error });
    const wanted = version && versions.get(id)?.get(version.value);
    if (version && !wanted) return refused({ kind: notFound, id, version: version.value });
    const update = rollBackApp(now, id, wanted, request);
    if (!update.ok) return refused(update.error);
    return yield* prepareWithResponse(update.value, (plan, turn) => {
      resetDelay(turn, id);
      return deploymentStarted(plan);
    });
  };
}

export const rollBackOneApp: Change = rollBack("appNotFound");
export const rollBackOnePod: Change = rollBack("podNotFound");
