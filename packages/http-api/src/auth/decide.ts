import { parseRunPrincipal, type RunPrincipal } from "@mesolite/base";
import { type AclAction, aclActions, type AclObjects } from "./acl-actions.ts";
import { isWithinPath } from "./task-scope.ts";

/** The principals or objects of a rule: all, none, or a list of names. */
export type AclEntity = "ANY" | "NONE" | readonly string[];

export interface AclRule {
  readonly principals: AclEntity;
  readonly objects: AclEntity;
}

/** The parsed ACL file. It must be plain data, because it is stored with the flags when a master's events are recorded. */
export interface Acls {
  /** Whether to allow an action that no rule matches. */
  readonly permissive: boolean;
  /** The rules of each action, in file order. */
  readonly rules: { readonly [A in AclAction]?: readonly AclRule[] };
  /** The policies in file order. */
  readonly appPolicies?: readonly AppPolicy[];
}

/**
 * Restricts what the apps, pods and jobs whose IDs match `apps` may use. The field names are those of the ACL file, and are
 * described in docs/classic/authorization.md.
 */
export interface AppPolicy {
  /** Replaces the policy's position and rule in error messages. */
  readonly name?: string;
  readonly apps: readonly string[];
  /** The team that `mesolite team set` changes. Error messages then name that command. */
  readonly team?: string;
  /** The role that new apps must use. The policy also applies to the frameworks in this role and its sub-roles. */
  readonly role?: string;
  /** Whether the tasks of `role` and its sub-roles may be preempted. */
  readonly preemptible?: boolean;
  readonly unrestricted?: boolean;
  /** The user of a task that sets none. It is one of `users`. */
  readonly default_user?: string;
  /** Whether an image may run as any user, including root, in a container that is isolated from the agent. */
  readonly container_root?: boolean;
  /** Whether confined commands get their own `/tmp` and `/dev/shm`, and their sandbox as `HOME`. */
  readonly private_tmp?: boolean;
  /** The highest resource limits of one task, by resource name. Higher limits are lowered at launch. */
  readonly task_limits?: Readonly<Record<string, number>>;
  /** Whether agents stop the writers of `role` once it stores more than `task_limits.disk`. */
  readonly enforces_disk_limit?: boolean;
  readonly users?: readonly string[];
  readonly host_paths?: readonly string[];
  readonly read_only_host_paths?: readonly string[];
  readonly local_fetches?: readonly string[];
  readonly external_volumes?: readonly string[];
  readonly docker_parameters?: readonly string[];
  readonly networks?: readonly string[];
  readonly hosts?: readonly string[];
  /** The hosts on which the apps may add routes although another team uses them. */
  readonly shared_hosts?: readonly string[];
  readonly listen_ports?: readonly string[];
  readonly virtual_ips?: readonly string[];
  readonly privileged?: boolean;
  readonly custom_executors?: boolean;
}

/** An authorization request. */
export interface AclRequest {
  /** The authenticated or claimed principal. If absent, only rules for ANY and NONE match. */
  readonly principal?: string | undefined;
  readonly action: AclAction;
  /** A role, user, path or similar. Absent if the action has no specific object, or applies to all objects. */
  readonly object?: string | undefined;
}

export interface AclDecision {
  readonly isAllowed: boolean;
  /** The 0-based index of the deciding rule among the action's rules. Absent if no rule matched. */
  readonly rule?: number;
}

/**
 * Decides a request by the first rule that matches both the principal and the object. In a rule, NONE matches every principal or
 * object, and a matching rule that contains NONE denies the request.
 */
export function decide(acls: Acls, { principal, action, object }: AclRequest): AclDecision {
  const run = parseRunPrincipal(principal);
  if (run)
    return isDelegated(run, action, object)
      ? decide(acls, { principal: run.parent || undefined, action, object })
      : { isAllowed: false };
  const { rules, permissive } = acls;
  const { kind, needsRule } = aclActions[action];
  const named = kind === "whole" ? undefined : object;
  for (const [rule, { principals, objects }] of (rules[action] ?? []).entries())
    if (coversPrincipal(principals, principal) && matches(objects, named, kind))
      return { isAllowed: principals !== "NONE" && objects !== "NONE", rule };
  return { isAllowed: permissive && !needsRule };
}

/** The framework of a task gets two permissions from the framework that launched the task. */
function isDelegated({ role }: RunPrincipal, action: AclAction, object: string | undefined): boolean {
  return action === "run_tasks" || (action === "register_frameworks" && (role === "*" || isWithinPath(object, role)));
}

/**
 * Whether an action is allowed on every object. Use this when the object is unknown. The result is conservative: if one rule
 * allows an object and a later rule denies it, the result may be false even though the first rule takes precedence.
 */
export function allowsAll({ rules, permissive }: Acls, principal: string | undefined, action: AclAction): boolean {
  if (parseRunPrincipal(principal)) return false;
  for (const { principals, objects } of rules[action] ?? []) {
    if (!coversPrincipal(principals, principal)) continue;
    if (principals === "NONE" || objects === "NONE") return false;
    if (objects === "ANY") return true;
  }
  return permissive && !aclActions[action].needsRule;
}

/** Whether the action may be allowed on at least one object. If not, individual objects need not be checked. */
export function allowsSome({ rules, permissive }: Acls, principal: string | undefined, action: AclAction): boolean {
  if (parseRunPrincipal(principal)) return true;
  for (const { principals, objects } of rules[action] ?? []) {
    if (!coversPrincipal(principals, principal)) continue;
    if (principals !== "NONE" && objects !== "NONE" && objects.length > 0) return true;
    if (typeof objects === "string") return false;
  }
  return permissive && !aclActions[action].needsRule;
}

/** Whether the first rule for a principal names it, and denies the action on every object. */
export function deniesExplicitly({ rules }: Acls, principal: string | undefined, action: AclAction): boolean {
  const first = rules[action]?.find(({ principals }) => coversPrincipal(principals, principal));
  return first?.objects === "NONE" && first.principals !== "ANY" && first.principals !== "NONE";
}

/** Returns the error message for the caller if the rules deny the request, otherwise undefined. */
export function refusalText(acls: Acls, request: AclRequest): string | undefined {
  return decide(acls, request).isAllowed ? undefined : denialMessage(request);
}

/** The error message for a denied request, which names the missing permission. */
export function denialMessage({ principal, action, object }: AclRequest): string {
  const who = principal === undefined ? "An unauthenticated client" : `Principal '${principal}'`;
  return `${who} is not authorized for ${object === undefined ? action : `${action} of '${object}'`}`;
}

/** Whether a list of IDs and patterns such as `/eng/%` covers an ID. */
export function coversApp(apps: readonly string[], id: string): boolean {
  return matches(apps, id, "app");
}

/** The only pattern for principals. It lets the ACLs of a cluster from `mesolite init` stay the same when a machine joins. */
export const allMachines = "machine/%";

/** Whether a rule applies to a principal. */
export function coversPrincipal(principals: AclEntity, principal: string | undefined): boolean {
  if (matches(principals, principal, "name")) return true;
  return principal !== undefined && isBelow(principal, allMachines) && principals.includes(allMachines);
}

function matches(entity: AclEntity, name: string | undefined, kind: AclObjects["kind"]): boolean {
  if (typeof entity === "string") return true;
  if (name === undefined) return false;
  if (entity.includes(name) || ((kind === "role" || kind === "app") && entity.some((value) => isBelow(name, value)))) return true;
  return (
    kind === "app" && entity.some((value) => value.endsWith("%") && !value.endsWith("/%") && name.startsWith(value.slice(0, -1)))
  );
}

/** @param value a pattern; `eng/%` matches all names below `eng`, but not `eng` itself */
function isBelow(name: string, value: string): boolean {
  return value.endsWith("/%") && name.length >= value.length && name.startsWith(value.slice(0, -1));
}
