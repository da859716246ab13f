import { type AclAction, aclActions, type AclObjects } from "./acl-actions.ts";

/** Whom, or what, a rule is about: everybody, nobody, or those with these names. */
export type AclEntity = "ANY" | "NONE" | readonly string[];

export interface AclRule {
  readonly principals: AclEntity;
  readonly objects: AclEntity;
}

/** Who may do what. Plain data: a recorded master has it among its flags. */
export interface Acls {
  /** Whether that is allowed of which no rule speaks. */
  readonly permissive: boolean;
  /** In the order of the file. */
  readonly rules: { readonly [A in AclAction]?: readonly AclRule[] };
  /** In the order of the file. */
  readonly appPolicies?: readonly AppPolicy[];
}

/** What the definitions with certain ids may use, with the member names of the file. docs/operations/authorization.md describes each member. */
export interface AppPolicy {
  readonly apps: readonly string[];
  readonly unrestricted?: boolean;
  readonly users?: readonly string[];
  readonly host_paths?: readonly string[];
  readonly read_only_host_paths?: readonly string[];
  readonly local_fetches?: readonly string[];
  readonly external_volumes?: readonly string[];
  readonly docker_parameters?: readonly string[];
  readonly networks?: readonly string[];
  readonly privileged?: boolean;
  readonly custom_executors?: boolean;
}

/** Somebody wants to do something. */
export interface AclQuestion {
  /** Who was authenticated, or is believed. Of anybody else only rules for ANY and NONE speak. */
  readonly principal?: string | undefined;
  readonly action: AclAction;
  /** A role, a user, a path…; absent when it is about nothing in particular, or about everything. */
  readonly object?: string | undefined;
}

export interface AclDecision {
  readonly isAllowed: boolean;
  /** The place, from 0, of the rule that decides among those of its action; absent when none speaks of it. */
  readonly rule?: number;
}

/** The first rule that speaks of both decides. One that says NONE speaks of everybody, to forbid it. */
export function decide({ rules, permissive }: Acls, { principal, action, object }: AclQuestion): AclDecision {
  const { kind } = aclActions[action];
  const named = kind === "whole" ? undefined : object;
  for (const [rule, { principals, objects }] of (rules[action] ?? []).entries())
    if (speaksOf(principals, principal, "name") && speaksOf(objects, named, kind))
      return { isAllowed: principals !== "NONE" && objects !== "NONE", rule };
  return { isAllowed: permissive };
}

/**
 * Whether an action is allowed whatever it is done to. It may say no where a later rule forbids only what an earlier one has allowed: it is
 * asked where nobody knows to what something is done.
 */
export function allowsAll({ rules, permissive }: Acls, principal: string | undefined, action: AclAction): boolean {
  for (const { principals, objects } of rules[action] ?? []) {
    if (!speaksOf(principals, principal, "name")) continue;
    if (principals === "NONE" || objects === "NONE") return false;
    if (objects === "ANY") return true;
  }
  return permissive;
}

/** Whether there may be something that an action is allowed to be done to: where not, nobody needs to ask. */
export function allowsSome({ rules, permissive }: Acls, principal: string | undefined, action: AclAction): boolean {
  for (const { principals, objects } of rules[action] ?? []) {
    if (!speaksOf(principals, principal, "name")) continue;
    if (principals !== "NONE" && objects !== "NONE" && objects.length > 0) return true;
    if (typeof objects === "string") return false;
  }
  return permissive;
}

/** Why the rules forbid it, to whoever asked; undefined when they allow it. */
export function refusalText(acls: Acls, question: AclQuestion): string | undefined {
  return decide(acls, question).isAllowed ? undefined : refusalSentence(question);
}

/** What whoever is refused reads: the right that is missing. */
export function refusalSentence({ principal, action, object }: AclQuestion): string {
  const who = principal === undefined ? "An unauthenticated client" : `Principal '${principal}'`;
  return `${who} is not authorized for ${object === undefined ? action : `${action} of '${object}'`}`;
}

/** Whether ids and patterns such as `/eng/%` include an id. */
export function coversApp(apps: readonly string[], id: string): boolean {
  return speaksOf(apps, id, "app");
}

function speaksOf(entity: AclEntity, name: string | undefined, kind: AclObjects["kind"]): boolean {
  if (typeof entity === "string") return true;
  if (name === undefined) return false;
  return entity.includes(name) || ((kind === "role" || kind === "app") && entity.some((value) => isBelow(name, value)));
}

/** @param value `eng/%` has all names below `eng`, but not `eng` itself */
function isBelow(name: string, value: string): boolean {
  return value.endsWith("/%") && name.length >= value.length && name.startsWith(value.slice(0, -1));
}
