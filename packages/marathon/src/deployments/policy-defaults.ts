/**
 * Gives changed definitions the role and the default user of their policy. This happens around the comparison with the stored
 * definitions, so that a policy alone neither changes nor restarts an app.
 */
import { defaultUserAfter, defaultUserOf } from "../permissions/app-policies.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes, volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { isResident, residentRole } from "../runspec/app/resident.ts";
import type { RootDraft } from "../runspec/root.ts";
import { inRole, teamRoleOf } from "../runspec/team-role.ts";
import type { Sliced } from "../slices.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { roleOfVolume } from "../state/volume-users.ts";
import { usableBy } from "../volumes/reuse-retained.ts";

/**
 * Before the comparison, replaces Marathon's default role, or the role of a restored version, with the role that the app has, or
 * will have if it is new. An app that mounts an existing named volume gets the role of that volume.
 */
export function keepRoles(state: MarathonState, draft: RootDraft): Sliced<void> {
  return rewrite(state, draft, (app, before) => {
    const role = teamRoleOf(state.config, app.id);
    if (role === undefined) return app;
    const isRestored = app.versionInfo.lastConfigChangeAt !== draft.version;
    const isDefault = app.role !== role && (isRestored || [state.config.mesosRole, residentRole(app.id)].includes(app.role));
    const volumeRole = roleOfNamedVolumes(state, app);
    if (volumeRole !== undefined && (isDefault || app.role === role)) return inRole(app, volumeRole);
    return isDefault ? inRole(app, before?.role ?? roleOfRetainedVolumes(state, app) ?? role) : app;
  });
}

/**
 * After the comparison, moves each app that really changes into its team's role. Its running instances stay in their role until
 * they are replaced. An app with persistent volumes cannot move, because they are reserved for its role.
 * @param isRequested false for Marathon's own changes, which may restore a definition that predates the policy
 */
export function applyPolicyDefaults(state: MarathonState, draft: RootDraft, isRequested: boolean): Sliced<void> {
  return rewrite(state, draft, (app, before) => {
    const role = teamRoleOf(state.config, app.id);
    const isReserved =
      (isResident(app) && isResident(before ?? {})) ||
      (hasNamedVolumes(app) && hasNamedVolumes(before ?? {})) ||
      roleOfNamedVolumes(state, app) === app.role;
    const moved = role !== undefined && app.role === before?.role && !isReserved ? inRole(app, role) : app;
    if (!isRequested) return moved;
    const defaultUser = defaultUserAfter(state.config, before, moved);
    if (defaultUser === defaultUserOf(moved)) return moved;
    return moved.pod ? { ...moved, pod: { ...moved.pod, defaultUser } } : { ...moved, defaultUser };
  });
}

function roleOfNamedVolumes(state: MarathonState, app: App): string | undefined {
  return volumeNamesOf(app).flatMap((name) => roleOfVolume(state, name) ?? [])[0];
}

function roleOfRetainedVolumes({ volumes }: MarathonState, app: App): string | undefined {
  return volumes.retained.ofApp(app.id).find((kept) => usableBy(inRole(app, kept.role), kept).length > 0)?.role;
}

function* rewrite({ config }: MarathonState, draft: RootDraft, change: (app: App, before: App | null) => App): Sliced<void> {
  const hasPolicies = config.acls?.appPolicies !== undefined;
  for (const { before, after } of Object.values(draft.apps.changes())) {
    if (!after || !(hasPolicies || (before && defaultUserOf(before)))) continue;
    const app = change(after, before);
    // A restored definition that is changed here must not replace the stored record of its old version.
    if (app !== after) draft.apps.set(app.id, { ...app, version: draft.version });
    yield 0.5;
  }
}
