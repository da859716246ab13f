/** Enforces `app_policies`. A policy is selected by the ID of the definition, so it applies regardless of the caller. */
import { composeServiceLabel, noNewPrivilegesLabel } from "@mesolite/base";
import { accessDenialText, appPolicyOf, deniedAccess } from "@mesolite/http-api";
import type { MarathonConfig } from "../config.ts";
import type { Forbidden } from "../refusal.ts";
import type { App, Labels } from "../runspec/app/app.ts";
import { hostAccessOf } from "./host-access.ts";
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
  const denied = deniedAccess(found.policy, hostAccessOf(after));
  if (!denied || (before && runsSameCode(before, after))) return undefined;
  const { rule, field, value } = denied;
  const message = `'${after.id}' is not allowed: ${accessDenialText(found, { ...denied, field: fieldName(field) })}`;
  const lacksComposeUser = rule === "users" && value === "" && after.labels[composeServiceLabel] !== undefined;
  return {
    kind: "forbidden",
    message: lacksComposeUser ? `${message}. Add "x-mesolite: { user: USER }" to the service` : message,
  };
}

/**
 * Returns the labels that a policy adds to the tasks of an app or pod. The label prevents a task from gaining privileges. Without
 * it, a setuid program in an image could bypass the policy's `users` rule.
 */
export function policyLabels({ acls }: MarathonConfig, id: string): Labels {
  const policy = appPolicyOf(acls, aclIdOf(id))?.policy;
  return !policy || policy.unrestricted || policy.privileged ? {} : { [noNewPrivilegesLabel]: "true" };
}
