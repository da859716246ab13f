/** Parses the `--acls` file: `{"permissive": false, "run_tasks": [{"principals": …, "users": …}, …], …}`. */
import { err, ok, parseJsonText, repeatedName, type Result } from "@mesolite/base";
import { type AclAction, aclActionNames, aclActions, aclPaths, isAclAction, marathonParts } from "./acl-actions.ts";
import { appProblem, isRecord, isStringArray, suggestionFor, unknownMemberIn } from "./acl-syntax.ts";
import type { AclEntity, AclRule, Acls } from "./decide.ts";
import { parseAppPolicies } from "./parse-app-policies.ts";

/**
 * @returns the ACLs or an error message. Unknown fields are errors, because ignoring a typo would silently allow or deny access
 */
export function parseAcls(text: string): Result<Acls> {
  const parsed = parseJsonText(text);
  if (!parsed.ok) return parsed;
  const { value } = parsed;
  if (!isRecord(value)) return err('expected an object, such as {"permissive":true,"run_tasks":[]}');
  // The JSON parser would silently keep only the last duplicate. The search is slow, so it is skipped for a generated file.
  const twice = JSON.stringify(value) === text.trim() ? undefined : repeatedName(text);
  if (twice !== undefined) return err(twice);
  const { permissive = true, app_policies, ...actions } = value;
  if (typeof permissive !== "boolean") return err('"permissive" must be true or false');
  const rules: { [A in AclAction]?: readonly AclRule[] } = {};
  for (const [action, listed] of Object.entries(actions)) {
    if (!isAclAction(action))
      return err(`unknown action "${action}"${suggestionFor(action, [...aclActionNames, "permissive", "app_policies"])}`);
    const read = rulesOf(action, listed);
    if (!read.ok) return read;
    rules[action] = read.value;
  }
  if (app_policies === undefined) return ok({ permissive, rules });
  const policies = parseAppPolicies(app_policies);
  return policies.ok ? ok({ permissive, rules, appPolicies: policies.value }) : policies;
}

/** Formats a rule as it appears in the file. */
export function aclRuleText(action: AclAction, { principals, objects }: AclRule): string {
  return JSON.stringify({ principals: entityJson(principals), [aclActions[action].member]: entityJson(objects) });
}

function entityJson(entity: AclEntity): unknown {
  return typeof entity === "string" ? { type: entity } : { values: entity };
}

function rulesOf(action: AclAction, listed: unknown): Result<readonly AclRule[]> {
  if (!Array.isArray(listed)) return err(`"${action}" must be a list of rules`);
  const rules: AclRule[] = [];
  for (const [index, value] of listed.entries()) {
    const rule = ruleOf(action, value);
    if (!rule.ok) return err(`rule ${index + 1} of "${action}": ${rule.error}`);
    rules.push(rule.value);
  }
  return ok(rules);
}

function ruleOf(action: AclAction, rule: unknown): Result<AclRule> {
  const { member, kind } = aclActions[action];
  if (!isRecord(rule)) return err(`expected an object with "principals" and "${member}"`);
  const unknownMember = unknownMemberIn(rule, ["principals", member]);
  if (unknownMember !== undefined) return err(unknownMember);
  const principals = entityOf("principals", rule["principals"]);
  if (!principals.ok) return principals;
  const objects = entityOf(member, rule[member]);
  if (!objects.ok) return objects;
  if (kind === "whole" && typeof objects.value === "object")
    return err(`this action does not apply to individual objects, so "${member}" must be {"type":"ANY"} or {"type":"NONE"}`);
  const named = typeof objects.value === "object" ? objects.value : [];
  const problem = named.map((object) => aclObjectProblem(action, object)).find((message) => message !== undefined);
  if (problem !== undefined) return err(problem);
  return ok({ principals: principals.value, objects: objects.value });
}

/** Returns why a rule with this object could never match, or undefined if the object is valid. */
export function aclObjectProblem(action: AclAction, object: string): string | undefined {
  if (aclActions[action].kind === "app") return appProblem(object);
  if (action === "view_marathon" || action === "update_marathon") return partProblem(object, marathonParts[action]);
  if (action !== "get_endpoints" || aclPaths.includes(object)) return undefined;
  return `the path "${object}" cannot be used in a rule${suggestionFor(object, aclPaths)}`;
}

function partProblem(part: string, known: readonly string[]): string | undefined {
  return known.includes(part) ? undefined : `the resource "${part}" cannot be used in a rule${suggestionFor(part, known)}`;
}

function entityOf(member: string, entity: unknown): Result<AclEntity> {
  const expected = `expected {"type":"ANY"}, {"type":"NONE"} or {"values":["…"]}`;
  if (entity === undefined) return err(`"${member}" is missing: ${expected}`);
  if (!isRecord(entity)) return err(`"${member}": ${expected}`);
  const unknownMember = unknownMemberIn(entity, ["type", "values"]);
  if (unknownMember !== undefined) return err(`"${member}": ${unknownMember}`);
  const { type = "SOME", values } = entity;
  if (type === "SOME") return isStringArray(values) ? ok(values) : err(`"${member}": ${expected}`);
  if (type !== "ANY" && type !== "NONE") return err(`"${member}" has the invalid type ${JSON.stringify(type)}: ${expected}`);
  // Reject a `values` list if the type is ANY or NONE. Apache Mesos would ignore the list, which is probably not what the file's
  // author intended.
  if (values !== undefined && !(isStringArray(values) && values.length === 0))
    return err(`"${member}" cannot combine "type":"${type}" with a "values" list: ${expected}`);
  return ok(type);
}
