import { isComposeService } from "@mesolite/base";
import { published } from "../permissions/hidden-values.ts";
import type { App } from "../runspec/app/app.ts";
import { type Root, type RootChange, subjectsOf } from "../runspec/root.ts";
import { markServiceChanged } from "../state/service-state.ts";
import { storeKeys } from "../store-keys.ts";
import type { Turn } from "../turn.ts";
import type { EncodedUpdate } from "./encode-update.ts";

/**
 * Makes `after` the current root group, in memory and in the store, and records the change for rollbacks. Versions beyond the
 * limit are deleted.
 */
export function saveRoot(turn: Turn, after: Root, change: RootChange, encoded: EncodedUpdate): void {
  const { state } = turn;
  state.root = after;
  if (turn.principal !== undefined) state.authors.add(turn, { version: after.version, principal: turn.principal });
  turn.persist(storeKeys.root, after.version);
  // It is safe to bypass `turn.persist`, because no other code writes these keys while this event is handled.
  for (const put of encoded.apps) turn.puts.push(put);
  for (const [id, { before, after: app }] of Object.entries(change.apps)) {
    if (app) keepVersion(turn, app, encoded.evicted.get(id));
    else forgetVersions(turn, id);
    if (before && !app && isComposeService(before)) state.origins.noteRemoval(turn, before);
    publishHealthChecks(turn, id, before, app);
    markServiceChanged(state.services, id);
  }
  // A changed app may have claimed a route of a deleted app that is still draining.
  for (const id of state.services.deletedApps) markServiceChanged(state.services, id);
  for (const [id, { after: group }] of Object.entries(change.groups)) {
    turn.persist(storeKeys.group(id), group ?? undefined);
    if (!group) state.releases.deleteGroup(turn, id);
  }
  state.projects.follow(turn, change);
  keepRootVersion(turn, after.version, change, encoded.rootVersion);
  turn.publish("group_change_success", { groupId: "/", version: after.version }, subjectsOf(change));
}

/** Publishes events for the health checks that a change adds or removes. */
function publishHealthChecks(turn: Turn, appId: string, before: App | null, after: App | null): void {
  const [old, checks] = [before?.healthChecks ?? [], after?.healthChecks ?? []];
  if (old === checks || old.length + checks.length === 0 || JSON.stringify(old) === JSON.stringify(checks)) return;
  if (old.length > 0) turn.publish("remove_health_check_event", { appId });
  for (const healthCheck of after ? published(after).healthChecks : []) {
    turn.publish("add_health_check_event", { appId, version: after?.version, healthCheck });
  }
}

/**
 * Adds a version to the app's history in memory, and removes the evicted versions. The corresponding store writes are part of the
 * `EncodedUpdate`.
 */
function keepVersion(turn: Turn, app: App, evicted: readonly string[] = []): void {
  const { versions, authors } = turn.state;
  const kept = versions.get(app.id) ?? new Map<string, App>();
  if (!kept.has(app.version)) authors.retain(app.version);
  kept.set(app.version, app);
  versions.set(app.id, kept);
  for (const version of evicted) if (kept.delete(version)) authors.release(turn, version);
}

/** The app can still be restored from a root version. */
function forgetVersions(turn: Turn, appId: string): void {
  const { versions, authors } = turn.state;
  for (const version of versions.get(appId)?.keys() ?? []) authors.release(turn, version);
  versions.delete(appId);
}

function keepRootVersion(turn: Turn, version: string, change: RootChange, bytes: Uint8Array): void {
  const { rootVersions, authors, config } = turn.state;
  rootVersions.push({ version, change });
  authors.retain(version);
  turn.persist(storeKeys.rootVersion(version), bytes);
  for (const old of rootVersions.splice(0, Math.max(0, rootVersions.length - config.zkMaxVersions))) {
    turn.persist(storeKeys.rootVersion(old.version), undefined);
    authors.release(turn, old.version);
  }
}
