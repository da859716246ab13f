import { type AclAction, type Acls, userOf } from "@mesolite/http-api";
import type { ExecutorInfo, FrameworkInfo, master, TaskInfo } from "@mesolite/wire";
import { rolesOf } from "../state/framework-info.ts";
import type { FrameworkRecord } from "../state/framework.ts";
import type { MasterState } from "../state/master-state.ts";
import { type Right, rightsProblem } from "./permission.ts";

// What the writes of the operator API take.

/** Of a call whose objects the rules do not tell apart. */
export function whole(action: AclAction): () => readonly Right[] {
  return () => [{ action }];
}

export function drainRights({ mark_gone }: master.Call_DrainAgent): readonly Right[] {
  return [{ action: "drain_agents" }, ...(mark_gone ? [{ action: "mark_agents_gone" as const }] : [])];
}

/** A framework that is unknown belongs to nobody: the call itself says so. */
export function teardownRights({ framework_id }: master.Call_Teardown, { frameworks }: MasterState): readonly Right[] {
  const framework = frameworks.get(framework_id.value);
  return framework ? [{ action: "teardown_frameworks", object: framework.info.principal }] : [];
}

export function weightRights({ weight_infos = [] }: master.Call_UpdateWeights): readonly Right[] {
  return weight_infos.map(({ role }) => ({ action: "update_weights", object: role }));
}

export function quotaRights(roles: readonly (string | undefined)[]): readonly Right[] {
  return roles.map((object) => ({ action: "update_quotas", object }));
}

/** A framework must be allowed all of its roles. */
export function registrationRights(info: FrameworkInfo): readonly Right[] {
  return rolesOf(info).map((role) => ({ action: "register_frameworks", object: role }));
}

/**
 * Why a framework must not launch a task as the user whom it names, or as its own; undefined when it may.
 * @param executor of the task's group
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
  const forbidden = users.find((object) => rightsProblem(acls, framework.info.principal, [{ action: "run_tasks", object }]));
  if (forbidden === undefined) return undefined;
  const sentence = `Task '${task.task_id.value}' is not authorized to launch as user '${forbidden}'`; // The original's, which scripts look for.
  return `${sentence}: its framework lacks the run_tasks permission for that user`;
}
