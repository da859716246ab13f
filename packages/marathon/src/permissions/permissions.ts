/** Authorization with the rules of `--acls`, which grant permission to view and change apps and groups by ID. */
import { jobIdOfApp } from "@mesolite/api/job-id";
import { type AclAction, allowsAll, decide, denialMessage, refusalText, Viewer } from "@mesolite/http-api";
import type { Forbidden } from "../refusal.ts";
import { ancestorsOf, isRunSpecId, parentId } from "../runspec/path-id.ts";
import { allApps, newRoot, type Root } from "../runspec/root.ts";
import type { AppAccess } from "../runspec/service/validate-claims.ts";
import type { MarathonState } from "../state/marathon-state.ts";

/** The client that sent a request. `principal` is absent if authentication is disabled. */
export interface Caller {
  readonly principal?: string | undefined;
}

type AclState = { readonly config: Pick<MarathonState["config"], "acls"> };

/** A predicate for whether the caller may view the app or group with this ID. */
export type CanView = (id: string) => boolean;

/**
 * Returns a predicate for what the caller may view. The predicate caches its decisions, because an event subscriber may be
 * checked against every app of a deployment at each deployment step.
 */
export function viewOf({ config: { acls } }: AclState, { principal }: Caller): CanView {
  if (!acls) return () => true;
  const viewer = new Viewer(acls, principal);
  return (id) => viewer.may("view_apps", aclIdOf(id));
}

export function accessOf(state: AclState, caller: Caller): AppAccess {
  return { canView: viewOf(state, caller), canUpdate: (id) => !forbidden(state, caller, "update_apps", id) };
}

/** Returns the ID that ACLs are checked against. A job run uses the ID of its job. */
export function aclIdOf(id: string): string {
  return isRunSpecId(id) ? parentId(id) : id;
}

/** Returns an error unless the caller may view all apps, including any that are created later. */
export function forbiddenToViewAll(state: AclState, caller: Caller): Forbidden | undefined {
  const named = (state.config.acls?.rules.view_apps ?? []).flatMap(({ objects }) => (typeof objects === "string" ? [] : objects));
  const canView = viewOf(state, caller);
  if ([allApps, ...named].every((id) => id === "/" || canView(id))) return undefined;
  return { kind: "forbidden", message: denialMessage({ principal: caller.principal, action: "view_apps", object: allApps }) };
}

/** Returns the root group filtered to what the caller may view. The ancestors of visible apps and groups are included. */
export function visibleRoot(state: AclState, root: Root, caller: Caller): Root {
  if (!state.config.acls) return root;
  const canView = viewOf(state, caller);
  const apps = new Map([...root.apps].filter(([id]) => canView(id)));
  const shown = [...apps.keys(), ...[...root.groups.keys()].filter(canView)];
  const included = new Set(["/", ...shown, ...shown.flatMap(ancestorsOf)]);
  return newRoot({ version: root.version, apps, groups: new Map([...root.groups].filter(([id]) => included.has(id))) });
}

export type MarathonAction = Extract<AclAction, `${string}_apps` | `${string}_marathon`>;

/** ACLs treat a secret like an app of the same name: `eng/db` is checked as `/eng/db`. */
export function secretPath(name: string): string {
  return `/${name}`;
}

/**
 * Returns an error if the ACLs deny the action, and otherwise undefined.
 * @param object the ID of an app or group, or the name of a part of Marathon
 */
export function forbidden(
  { config: { acls } }: AclState,
  { principal }: Caller,
  action: MarathonAction,
  object: string,
): Forbidden | undefined {
  const message = acls && refusalText(acls, { principal, action, object });
  if (message === undefined) return undefined;
  const own = action === "create_apps" ? inOwnGroup({ config: { acls } }, { principal }, action, object) : undefined;
  const hint = own && `. Use a name in your group, such as '${own}' (for a job, '${jobIdOfApp(own)}')`;
  return { kind: "forbidden", message: message + (hint ?? "") };
}

/** Moves the last segment of a path into the group of a team in which the caller has the permission, if there is one. */
export function inOwnGroup(
  { config: { acls } }: AclState,
  { principal }: Caller,
  action: MarathonAction,
  path: string,
): string | undefined {
  const name = path.slice(path.lastIndexOf("/") + 1);
  return acls?.appPolicies
    ?.flatMap(({ role, apps }) => (role !== undefined && apps.includes(`/${role}/%`) ? [`/${role}/${name}`] : []))
    .find((object) => decide(acls, { principal, action, object }).isAllowed);
}

/** Returns an error unless a rule allows the caller to fetch the private keys of a proxy group. The group `*` means all. */
export function forbiddenCertificateKeys(
  { config: { acls } }: AclState,
  { principal }: Caller,
  group: string,
): Forbidden | undefined {
  const request = { principal, action: "fetch_certificate_keys", object: group } as const;
  if (!acls) return undefined;
  if (group === "*" ? allowsAll(acls, principal, request.action) : decide(acls, request).isAllowed) return undefined;
  return {
    kind: "forbidden",
    message: `${denialMessage(request)}. This permission requires an explicit rule in Marathon's --acls`,
  };
}

/**
 * Returns an error unless the caller may open the service watch stream. The stream shows every app, and a watcher can delay every
 * kill.
 * @param kind absent for an observer, which cannot delay kills
 */
export function forbiddenToWatch(state: AclState, caller: Caller, kind: string | undefined): Forbidden | undefined {
  return kind === undefined ? forbiddenToViewAll(state, caller) : forbiddenOnAllApps(state, caller, "watch_services", kind);
}

/** Returns an error unless the caller may start and end evacuations, which can stop the instances of any app. */
export function forbiddenToEvacuate(state: AclState, caller: Caller): Forbidden | undefined {
  return forbiddenOnAllApps(state, caller, "update_marathon", "evacuations");
}

/**
 * Checks a permission that affects all apps. An ACL file that predates the permission must not grant it to every principal, so
 * `permissive` applies only if the caller may view and update all apps.
 */
function forbiddenOnAllApps(
  { config: { acls } }: AclState,
  { principal }: Caller,
  action: "watch_services" | "update_marathon",
  object: string,
): Forbidden | undefined {
  if (!acls) return undefined;
  const request = { principal, action, object };
  const permissive = acls.permissive && allowsAll(acls, principal, "view_apps") && allowsAll(acls, principal, "update_apps");
  return decide({ ...acls, permissive }, request).isAllowed ? undefined : { kind: "forbidden", message: denialMessage(request) };
}
