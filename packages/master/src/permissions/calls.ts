import { type AclAction, type Acls, teamOf, userOf } from "@mesolite/http-api";
import type { ExecutorInfo, FrameworkInfo, master, TaskInfo } from "@mesolite/wire";
import { rolesOf } from "../state/framework-info.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";
import { type Permission, permissionProblem } from "./permission.ts";

// The permissions that operator API writes require.

/** Builds the permission check for a call whose ACLs apply to the action as a whole rather than to specific objects. */
export function requires(action: AclAction): () => readonly Permission[] {
  return () => [{ action }];
}

export function drainPermissions({ mark_gone }: master.Call_DrainAgent): readonly Permission[] {
  return [{ action: "drain_agents" }, ...(mark_gone ? [{ action: "mark_agents_gone" as const }] : [])];
}

/** No permission is needed for an unknown framework, because TEARDOWN fails for it anyway. */
export function teardownPermissions({ framework_id }: master.Call_Teardown, { frameworks }: MasterState): readonly Permission[] {
  const framework = frameworks.get(framework_id.value);
  return framework
    ? [{ action: "teardown_frameworks", object: framework.info.principal, scope: { role: teamOf(framework.info) } }]
    : [];
}

export function weightPermissions({ weight_infos = [] }: master.Call_UpdateWeights): readonly Permission[] {
  return weight_infos.map(({ role }) => ({ action: "update_weights", object: role }));
}

export function quotaPermissions(roles: readonly (string | undefined)[]): readonly Permission[] {
  return roles.map((object) => ({ action: "update_quotas", object }));
}

/** A framework needs permission for each of its roles. */
export function frameworkPermissions(info: FrameworkInfo): readonly Permission[] {
  return rolesOf(info).map((role) => ({ action: "register_frameworks", object: role }));
}

/**
 * Returns an error if the framework may not launch the task as its user, which defaults to the framework's user.
 * @param executor the executor of the task's group
 */
export function launchProblem(
  acls: Acls | undefined,
  framework: FrameworkRecord,
  task: TaskInfo,
  executor?: ExecutorInfo,
): string | undefined {
  if (acls === undefined) return undefined;
  const user = userOf(task.command?.user, task.executor?.command?.user, framework.info.user);
  const users = [user, userOf(executor?.command?.user, user)];
  const forbidden = users.find((object) => permissionProblem(acls, framework.info.principal, [{ action: "run_tasks", object }]));
  if (forbidden === undefined) return undefined;
  const message = `Task '${task.task_id.value}' is not authorized to launch as user '${forbidden}'`; // Scripts match on this wording from Mesos.
  return `${message}: its framework lacks the run_tasks permission for that user`;
}
