import { err, ok, type Result } from "@mesolite/base";
import type { Labels } from "../runspec/app/app.ts";

type Predicate = (labels: Labels) => boolean;

/**
 * The maximum number of conditions in a selector. It is limited because every condition is evaluated for every app. Real
 * selectors have only a few conditions.
 */
const maxConditions = 100;

/**
 * A key or value consists of letters, digits and `-_.`. Other characters need a backslash. Each character can match in only one
 * way, so the pattern never backtracks.
 */
const token = String.raw`((?:[-A-Za-z0-9_.]|\\.)+)`;
const comparison = new RegExp(`^${token}(?:\\s*(==|!=)\\s*${token})?$`, "s");
const membership = new RegExp(`^${token}\\s+(in|notin)\\s*\\((.*)\\)$`, "s");

/** Parses Marathon's label selector: `k`, `k==v`, `k!=v`, `k in (a,b)`, `k notin (a,b)`, joined by commas that mean AND. */
export function parseLabelSelector(input: string): Result<Predicate> {
  const conditions = new Set(splitAtCommas(input));
  const refuse = (reason: string): Result<Predicate> => err(`Can not parse label selector ${input}. Reason: ${reason}`);
  if (conditions.size > maxConditions) return refuse(`more than ${maxConditions} conditions`);
  const predicates: Predicate[] = [];
  for (const condition of conditions) {
    const predicate = readCondition(condition);
    if (!predicate) return refuse(`expected k, k==v, k!=v, k in (a,b) or k notin (a,b) at "${condition}"`);
    predicates.push(predicate);
  }
  return ok((labels) => predicates.every((predicate) => predicate(labels)));
}

function readCondition(text: string): Predicate | undefined {
  const [, name, operator, operand = ""] = comparison.exec(text) ?? membership.exec(text) ?? [];
  if (name === undefined) return undefined;
  // Intern the label key by using it once as a property name. Without interning, the JavaScript engine would scan the whole
  // string again for every lookup in an app's labels.
  const [key = ""] = Object.keys({ [unescapeToken(name)]: true });
  if (operator === undefined) return (labels) => Object.hasOwn(labels, key);
  const isList = operator === "in" || operator === "notin";
  const values = new Set((isList ? splitAtCommas(operand) : [operand]).map(unescapeToken));
  const isWanted = operator === "==" || operator === "in";
  return (labels) => Object.hasOwn(labels, key) && values.has(labels[key] ?? "") === isWanted;
}

/** Splits at commas that are neither inside parentheses nor escaped with a backslash. */
function splitAtCommas(text: string): string[] {
  const parts: string[] = [];
  let [start, depth] = [0, 0];
  for (let i = 0; i < text.length; i++) {
    const char = text[i];
    if (char === "\\") i++;
    else if (char === "(") depth++;
    else if (char === ")") depth--;
    else if (char === "," && depth === 0) {
      parts.push(text.slice(start, i).trim());
      start = i + 1;
    }
  }
  return [...parts, text.slice(start).trim()];
}

function unescapeToken(escaped: string): string {
  return escaped.replace(/\\(.)/gs, "$1");
}
