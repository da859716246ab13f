import {
  type AclAction,
  aclActionNames,
  aclActions,
  aclObjectProblem,
  aclRuleText,
  type Acls,
  decide,
  isAclAction,
  parseAcls,
  principalOfToken,
} from "@mesolite/http-api";
import { nearestNames } from "@mesolite/base";
import { readTextFile } from "@mesolite/runtime";
import { CommandError } from "../report.ts";

/** As typed: `ANY` stands for a principal that nobody authenticated, and for no object in particular. A token stands for whom it names. */
export interface CanQuestion {
  readonly principal: string;
  readonly action: string;
  readonly object: string;
  /** The file with the rules. */
  readonly acls: string;
}

/** A script must not take a typo for a no, which is 1. */
export const mistakeStatus = 2;

/**
 * Whether the rules of a file allow something, and which of them decides.
 * @returns what to print, and the exit status
 * @throws CommandError with a sentence when it can't be said
 */
export function can({ principal, action, object, acls: file }: CanQuestion): {
  readonly text: string;
  readonly exitStatus: 0 | 1;
} {
  if (!isAclAction(action)) throw mistake(`unknown action "${action}": ${nearActions(action)}`);
  const asked = { principal: principalOfToken(principal) ?? nameOf(principal), action, object: nameOf(object) };
  const problem = asked.object === undefined ? undefined : aclObjectProblem(action, asked.object);
  if (problem !== undefined) throw mistake(problem);
  const acls = read(file);
  const { isAllowed, rule } = decide(acls, asked);
  return { text: `${isAllowed ? "yes" : "no"}: ${reason(acls, action, rule)}\n`, exitStatus: isAllowed ? 0 : 1 };
}

function reason({ rules, permissive }: Acls, action: AclAction, place: number | undefined): string {
  const rule = place === undefined ? undefined : rules[action]?.[place];
  if (place === undefined || rule === undefined) return `no ${action} rule matches, and "permissive" is ${permissive}`;
  return `rule ${place + 1} of ${action}, ${aclRuleText(action, rule)}`;
}

function read(file: string): Acls {
  let text: string;
  try {
    text = readTextFile(file);
  } catch (error) {
    throw mistake(`--acls=${file}: cannot read the file: ${(error as Error).message}`);
  }
  const acls = parseAcls(text);
  if (!acls.ok) throw mistake(`--acls=${file}: ${acls.error}`);
  return acls.value;
}

function nameOf(typed: string): string | undefined {
  return typed === "ANY" ? undefined : typed;
}

function nearActions(action: string): string {
  const near = nearestNames(action, aclActionNames);
  return near.length > 0 ? `did you mean ${near.join(" or ")}?` : "see mesolite can --help for a list of actions";
}

function mistake(sentence: string): CommandError {
  return new CommandError(`mesolite can: ${sentence}`, mistakeStatus);
}

/** For the help: each action with what its objects are. */
export function actionList(): string {
  const width = Math.max(...aclActionNames.map((name) => name.length));
  return aclActionNames
    .map((name) => {
      const { kind, member } = aclActions[name];
      return `  ${name.padEnd(width)}  ${kind === "whole" ? "ANY" : member.replace(/s$/, "").replace("_", " ")}`;
    })
    .join("\n");
}
