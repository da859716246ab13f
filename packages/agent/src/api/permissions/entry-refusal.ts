import { containerUserLabel } from "@mesolite/base";
import { type AclAction, allowsUser, appOfScope, appPolicyOf, hasImage, policyOfRole } from "@mesolite/http-api";
import { isConfined } from "../../containers/is-confined.ts";
import type { ApiContext } from "../context.ts";
import { ownerOfContainer, scopeOf } from "./users.ts";

/**
 * Authorizes a call that acts as `user` in a container. A rule for the task's group or role covers only the users of its policy,
 * because the caller chooses the user of a session, and an administrator's task in that role may run as root.
 */
export function entryRefusal(
  context: Pick<ApiContext, "state" | "called" | "viewer">,
  action: AclAction,
  containerId: string,
  user: string,
): string | undefined {
  const { state, viewer } = context;
  const owner = ownerOfContainer(context, containerId);
  if (!owner) return viewer.refusal(action, user);
  const scope = scopeOf(state, owner);
  const refusal = viewer.refusal(action, user, scope);
  if (refusal !== undefined || viewer.may(action, user)) return refusal;
  if (owner.kind === "default") return "The container of a task group has no confined view of the agent. Choose one of its tasks";
  const appId = appOfScope(scope);
  const found = appId === undefined ? policyOfRole(viewer.acls, scope.role ?? "*") : appPolicyOf(viewer.acls, appId);
  if (!found) return `No policy names the users of this task's group or role, so ${action} needs a rule for the user '${user}'`;
  const { info } = "task" in owner ? owner.task : owner;
  // An administrator's task may be privileged, or may see the sandboxes of other teams.
  if (appId === undefined && scope.id !== undefined)
    return "The task runs in the team's role, but its framework does not belong to the team";
  const choosesUser = hasImage(info) && isConfined(info) && info.labels?.labels?.some(({ key }) => key === containerUserLabel);
  if (choosesUser || allowsUser(found.policy, user)) return undefined;
  return `Commands in this task can run only as ${found.policy.users?.join(", ")}, not as '${user}'`;
}
