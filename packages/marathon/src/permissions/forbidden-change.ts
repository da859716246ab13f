import { isComposeService } from "@mesolite/base";
import { appPolicyOf, type Denial, denialsText } from "@mesolite/http-api";
import { affectedApps, type Deployment } from "../model/deployment.ts";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { ancestorsOf, parentId } from "../runspec/path-id.ts";
import type { GroupNode, RootChange } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { forbiddenByPolicy, policyDenials } from "./app-policies.ts";
import { concealed, forbiddenMember, type Requester } from "./conceal.ts";
import { forbiddenAuthApp } from "./forbidden-auth-app.ts";
import { forbiddenClaim } from "./forbidden-claims.ts";
import { forbiddenDependency } from "./forbidden-dependency.ts";
import { forbiddenMount } from "./forbidden-mount.ts";
import { forbiddenNetwork } from "./forbidden-network.ts";
import { forbiddenRouteSecret, forbiddenSecret } from "./forbidden-secrets.ts";
import { forbiddenSidecar } from "./forbidden-sidecar.ts";
import { forbiddenWildcard } from "./forbidden-wildcard.ts";
import { type MarathonAction, viewOf } from "./permissions.ts";
import { forbiddenGrowth } from "./within-quota.ts";

export interface WantedChange extends RootChange {
  /** The apps that the request defines, including those whose definition does not change. */
  readonly named: readonly string[];
  /** The deployments that the change cancels. They may also affect other apps. */
  readonly cancelled: readonly Deployment[];
}

/**
 * Returns an error if the caller may not make this change to the group tree. The check is based on the resulting differences, not
 * on the kind of request. For example, a caller who submits a whole tree or rolls back to an old tree needs permission for every
 * app and group that changes.
 */
export function forbiddenChange(
  state: MarathonState,
  caller: Requester,
  { apps, groups, named, cancelled }: WantedChange,
): Forbidden | undefined {
  if (!state.config.acls) return undefined;
  const refused = (action: MarathonAction, id: string): Forbidden | undefined => forbiddenMember(state, caller, action, id);
  const changedApps = Object.keys(apps);
  const changedGroups = Object.keys(groups).filter((id) => !hasSameSettings(groups[id]));
  if (changedApps.length + changedGroups.length === 0) {
    // Even a request that changes nothing needs permission. The request creates a new version, which evicts an old version.
    const idle = [named, Object.keys(groups), ["/"]].find((ids) => ids.length > 0) ?? [];
    return firstOf(idle, (id) => refused("update_apps", id));
  }
  const ancestors = new Set([...changedApps, ...changedGroups].flatMap(ancestorsOf));
  const ownGroups = changedGroups.filter((id) => !(ancestors.has(id) && isImplicitGroup(state, groups[id])));
  const others = cancelled.flatMap(({ plan }) => affectedApps(plan)).filter((id) => apps[id] === undefined);
  const isGroup = (id: string): boolean => state.root.groups.has(id) || groups[id] !== undefined;
  const ofDependencies = (change: ChangeOf<App | GroupNode>): Forbidden | undefined =>
    forbiddenDependency(state, caller, change?.before?.dependencies, change?.after?.dependencies, isGroup);
  const ofContent = (id: string): Forbidden | undefined => {
    const { before, after } = apps[id] ?? {};
    const refusal =
      forbiddenSecret(state, caller, before, after) ??
      forbiddenMount(state, caller, before, after) ??
      forbiddenRouteSecret(state, caller, before, after) ??
      forbiddenAuthApp(state, caller, before, after) ??
      withOtherServices(state, caller, apps, id, forbiddenByPolicy(state.config, before, after)) ??
      forbiddenNetwork(state, caller, before, after) ??
      forbiddenSidecar(state, caller, before, after, apps) ??
      forbiddenGrowth(state, caller, before, after) ??
      forbiddenClaim(state.config, before, after) ??
      forbiddenWildcard(state.config, before, after) ??
      ofDependencies(apps[id]) ??
      ofDependencies(groups[id]);
    return refusal && concealed(state, caller, "this change", id, refusal);
  };
  return (
    firstOf(changedApps, (id) => refused(actionOf(apps[id]), id)) ??
    firstOf(ownGroups, (id) => refused(actionOf(groups[id]), id)) ??
    firstOf(others, (id) => refused("update_apps", id)) ??
    firstOf([...changedApps, ...changedGroups], ofContent)
  );
}

/** Enough for a monitoring stack, whose services each mount several paths of the machine. */
const maxDenials = 50;

/** Extends the refusal of a Compose service to all that the policy denies its project, so that one request to an administrator is enough. */
function withOtherServices(
  state: MarathonState,
  caller: Requester,
  apps: RootChange["apps"],
  id: string,
  refusal: Forbidden | undefined,
): Forbidden | undefined {
  if (!refusal || !isComposeService(apps[id]?.after)) return refusal;
  const { config } = state;
  const [found, canView] = [appPolicyOf(config.acls, id), viewOf(state, caller)];
  if (!found || !canView(id)) return refusal;
  const denials: Denial[] = [];
  const result = (): Forbidden => ({ kind: "forbidden", message: denialsText(found, denials) });
  for (const [other, { before, after }] of Object.entries(apps)) {
    if (parentId(other) !== parentId(id) || !canView(other) || appPolicyOf(config.acls, other)?.policy !== found.policy) continue;
    for (const denial of policyDenials(config, before, after)) if (denials.push(denial) >= maxDenials) return result();
    const ofClaim = forbiddenClaim(config, before, after);
    if (ofClaim && denials.push(ofClaim) >= maxDenials) break;
  }
  return result();
}

function firstOf(ids: readonly string[], refused: (id: string) => Forbidden | undefined): Forbidden | undefined {
  for (const id of ids) {
    const refusal = refused(id);
    if (refusal) return refusal;
  }
  return undefined;
}

type ChangeOf<T> = { readonly before: T | null; readonly after: T | null } | undefined;

function actionOf(change: ChangeOf<unknown>): MarathonAction {
  if (change?.before === null) return "create_apps";
  return change?.after === null ? "delete_apps" : "update_apps";
}

/**
 * Whether the change creates or removes a group that has only default settings. Such a group is just a parent for its members, so
 * creating or removing it needs no separate permission.
 */
function isImplicitGroup({ config }: MarathonState, change: ChangeOf<GroupNode>): boolean {
  const group = change?.before ?? change?.after;
  if (!group || (change?.before && change.after)) return false;
  const enforcesRole = config.newGroupEnforceRole === "top" && parentId(group.id) === "/";
  return group.dependencies.length === 0 && group.enforceRole === enforcesRole;
}

/** Whether the group is unchanged apart from its version. */
function hasSameSettings(change: ChangeOf<GroupNode>): boolean {
  const { before, after } = change ?? {};
  if (!before || !after || before.enforceRole !== after.enforceRole) return false;
  return before.dependencies.join() === after.dependencies.join();
}
