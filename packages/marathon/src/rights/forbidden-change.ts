import { affectedApps, type Deployment } from "../model/deployment.ts";
import type { Forbidden } from "../refusal.ts";
import type { App } from "../runspec/app/app.ts";
import { ancestorsOf, parentId } from "../runspec/path-id.ts";
import type { GroupNode, RootChange } from "../runspec/root.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import { forbiddenByPolicy } from "./app-policies.ts";
import { concealed, forbiddenMember, type Requester } from "./conceal.ts";
import { forbiddenDependency } from "./forbidden-dependency.ts";
import { forbiddenSecret } from "./forbidden-secrets.ts";
import type { MarathonAction } from "./rights.ts";

export interface WantedChange extends RootChange {
  /** Apps of which the request says what they are to be, also where they are that already. */
  readonly named: readonly string[];
  /** Deployments that end because of it, with whatever else they were about to do. */
  readonly cancelled: readonly Deployment[];
}

/**
 * Why somebody may not change the tree so. What is different afterwards counts, whichever request it comes from: whoever sends a whole
 * tree, or goes back to an old one, needs rights for what that changes.
 */
export function forbiddenChange(
  state: MarathonState,
  visitor: Requester,
  { apps, groups, named, cancelled }: WantedChange,
): Forbidden | undefined {
  if (!state.config.acls) return undefined;
  const refused = (action: MarathonAction, id: string): Forbidden | undefined => forbiddenMember(state, visitor, action, id);
  const changedApps = Object.keys(apps);
  const changedGroups = Object.keys(groups).filter((id) => !isAlike(groups[id]));
  if (changedApps.length + changedGroups.length === 0) {
    // It makes a new version all the same, which pushes out an old one.
    const idle = [named, Object.keys(groups), ["/"]].find((ids) => ids.length > 0) ?? [];
    return firstOf(idle, (id) => refused("update_apps", id));
  }
  const around = new Set([...changedApps, ...changedGroups].flatMap(ancestorsOf));
  const ownGroups = changedGroups.filter((id) => !(around.has(id) && isPlain(state, groups[id])));
  const others = cancelled.flatMap(({ plan }) => affectedApps(plan)).filter((id) => apps[id] === undefined);
  const isGroup = (id: string): boolean => state.root.groups.has(id) || groups[id] !== undefined;
  const ofDependencies = (change: ChangeOf<App | GroupNode>): Forbidden | undefined =>
    forbiddenDependency(state, visitor, change?.before?.dependencies, change?.after?.dependencies, isGroup);
  const ofContent = (id: string): Forbidden | undefined => {
    const { before, after } = apps[id] ?? {};
    const refusal =
      forbiddenSecret(state, visitor, before, after) ??
      forbiddenByPolicy(state.config, before, after) ??
      ofDependencies(apps[id]) ??
      ofDependencies(groups[id]);
    return refusal && concealed(state, visitor, "this change", id, refusal);
  };
  return (
    firstOf(changedApps, (id) => refused(actionOf(apps[id]), id)) ??
    firstOf(ownGroups, (id) => refused(actionOf(groups[id]), id)) ??
    firstOf(others, (id) => refused("update_apps", id)) ??
    firstOf([...changedApps, ...changedGroups], ofContent)
  );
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

/** A group that says nothing of its own comes and goes with what is in it: that takes no right. */
function isPlain({ config }: MarathonState, change: ChangeOf<GroupNode>): boolean {
  const group = change?.before ?? change?.after;
  if (!group || (change?.before && change.after)) return false;
  const enforcesRole = config.newGroupEnforceRole === "top" && parentId(group.id) === "/";
  return group.dependencies.length === 0 && group.enforceRole === enforcesRole;
}

/** At most its version is different. */
function isAlike(change: ChangeOf<GroupNode>): boolean {
  const { before, after } = change ?? {};
  if (!before || !after || before.enforceRole !== after.enforceRole) return false;
  return before.dependencies.join() === after.dependencies.join();
}
