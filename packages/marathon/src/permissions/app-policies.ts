/** Enforces `app_policies`. A policy is selected by the ID of the definition, so it applies regardless of the caller. */
import { composeServiceLabel, noNewPrivilegesLabel, oneLine } from "@mesolite/base";
import { type AppPolicy, appPolicyOf } from "@mesolite/http-api";
import type { MarathonConfig } from "../config.ts";
import type { Forbidden } from "../refusal.ts";
import type { App, Labels } from "../runspec/app/app.ts";
import { type HostAccess, hostAccessOf } from "./host-access.ts";
import { aclIdOf } from "./permissions.ts";
import { runsSameCode } from "./runs-same-code.ts";

/**
 * Rejects a definition that violates its policy. A definition that was stored before the policy existed may still be scaled and
 * restarted.
 * @param fieldName translates the path of a field for the error message
 */
export function forbiddenByPolicy(
  { acls }: MarathonConfig,
  before: App | null | undefined,
  after: App | null | undefined,
  fieldName: (path: string) => string = (path) => path,
): Forbidden | undefined {
  const found = after && appPolicyOf(acls, after.id);
  if (!found || found.policy.unrestricted) return undefined;
  const { policy } = found;
  const denied = hostAccessOf(after).find((access) => !isAllowed(policy, access));
  if (!denied || (before && runsSameCode(before, after))) return undefined;
  const { rule, field, value } = denied;
  const allowed = entriesOf(policy, rule);
  const is = value === "" ? "is not set" : `is ${JSON.stringify(oneLine(value, 200))}`;
  const limit = allowed.length > 0 ? `allows only: ${allowed.join(", ")}` : "does not allow it";
  const message = `'${after.id}' is not allowed: ${fieldName(field)} ${is}, but ${ruleText(found, rule)} ${limit}`;
  const lacksComposeUser = rule === "users" && value === "" && after.labels[composeServiceLabel] !== undefined;
  return {
    kind: "forbidden",
    message: lacksComposeUser ? `${message}. Add "x-mesolite: { user: USER }" to the service` : message,
  };
}

/** Names the rule of a policy in an error message. */
export function ruleText({ policy, number }: { readonly policy: AppPolicy; readonly number: number }, rule: string): string {
  return policy.name ?? `"${rule}" of policy ${number} in app_policies`;
}

/**
 * Returns the labels that a policy adds to the tasks of an app or pod. The label prevents a task from gaining privileges. Without
 * it, a setuid program in an image could bypass the policy's `users` rule.
 */
export function policyLabels({ acls }: MarathonConfig, id: string): Labels {
  const policy = appPolicyOf(acls, aclIdOf(id))?.policy;
  return !policy || policy.unrestricted || policy.privileged ? {} : { [noNewPrivilegesLabel]: "true" };
}

/** Returns the values that a rule allows. A boolean rule that is set to true is represented as the wildcard `%`. */
function entriesOf(policy: AppPolicy, rule: HostAccess["rule"]): readonly string[] {
  if (rule === "privileged" || rule === "custom_executors") return policy[rule] ? ["%"] : [];
  if (rule === "read_only_host_paths") return [...(policy[rule] ?? []), ...(policy.host_paths ?? [])];
  return policy[rule] ?? (rule === "networks" ? ["host", "container/bridge"] : []);
}

function isAllowed(policy: AppPolicy, { rule, value }: HostAccess): boolean {
  return entriesOf(policy, rule).some((entry) => entry === "%" || allows(rule, entry, value));
}

function allows(rule: HostAccess["rule"], entry: string, value: string): boolean {
  switch (rule) {
    case "host_paths":
    case "read_only_host_paths":
      return matches(normalizePath(entry), normalizePath(value));
    case "local_fetches":
      return matches(normalizePath(entry), normalizePath(value.replace(/^file:\/\/(localhost)?(?=\/)/i, "")));
    case "external_volumes":
      // A wildcard does not match a volume name with special characters, because some volume drivers parse mount options from
      // such a name.
      return entry === value || (/^[\w.-]+$/.test(value) && matches(entry, value));
    case "docker_parameters":
      return matches(entry, entry.includes("=") ? value : value.slice(0, value.indexOf("=")));
    default:
      return matches(entry, value);
  }
}

/** A `%` at the end of an entry matches any suffix, unless the value contains a `..` path segment. */
function matches(entry: string, value: string): boolean {
  if (!entry.endsWith("%")) return entry === value;
  return value.startsWith(entry.slice(0, -1)) && !/(^|[/=])\.\.($|[/:,])/.test(value);
}

/** Removes `.` segments and repeated or trailing slashes from an absolute path. */
function normalizePath(path: string): string {
  const segments = path.split("/").filter((segment) => segment !== "" && segment !== ".");
  return path.startsWith("/") ? `/${segments.join("/")}` : path;
}
