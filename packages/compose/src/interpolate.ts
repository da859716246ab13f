/** Replaces `$NAME` and `${NAME}` with the values of variables, as the Compose specification defines it. */
import type { Node, Scope } from "./parse-tree.ts";
import { InvalidValue, type Position, type Problems } from "./problems.ts";

/** The line of an env file that sets a variable. */
export interface EnvLine {
  readonly file: string;
  /** The variables that its value refers to. */
  readonly uses: ReadonlySet<string>;
  /** Whether a stored variable has replaced another value on the line. */
  readonly isOverridden?: boolean;
}

/** @param onLine is called if the value comes from an env file */
export type Variables = (name: string, onLine?: (line: EnvLine) => void) => string | undefined;

/** Variables of an env file can refer to each other, so a short file could otherwise expand to gigabytes. */
const maxLength = 1_000_000;
const maxNesting = 50;

/** @throws InvalidValue for invalid syntax, and for a required variable that has no value */
export function interpolate(template: string, variables: Variables, position: Position, problems: Problems): string {
  const invalid = (message: string): InvalidValue => new InvalidValue(position, message);

  function expand(text: string, depth: number): string {
    if (depth > maxNesting) throw invalid(`variables are nested more than ${maxNesting} levels deep`);
    const reference = /\$(?:\$|([a-z_]\w*)|\{(?:([a-z_]\w*)(\}|:?[-?+]))?)/giu;
    let [result, offset] = ["", 0];
    for (let match; (match = reference.exec(text));) {
      const [whole, bare, braced, operator = "}"] = match;
      const name = bare ?? braced;
      if (name === undefined && whole !== "$$")
        throw invalid("invalid variable; write ${NAME}, ${NAME:-default}, or $$ for a literal dollar sign");
      const start = reference.lastIndex;
      const end = operator === "}" ? start - 1 : closingBrace(text, start);
      if (end < 0) throw invalid('"${" is not closed on its line; write $$ for a literal dollar sign');
      const replacement = name === undefined ? "$" : substitute(name, operator, () => expand(text.slice(start, end), depth + 1));
      problems.budget.spend(position, replacement.length);
      result += text.slice(offset, match.index) + replacement;
      offset = reference.lastIndex = end + 1;
      if (result.length > maxLength) throw invalid(`the value expands to more than ${maxLength} characters`);
    }
    return result + text.slice(offset);
  }

  function substitute(name: string, operator: string, operand: () => string): string {
    const value = variables(name);
    if (operator === "}") {
      if (value === undefined) problems.warn(position, `the variable ${name} is not set, so it is replaced with an empty string`);
      return value ?? "";
    }
    const isSet = value !== undefined && (value !== "" || !operator.startsWith(":"));
    if (operator.endsWith("+")) return isSet ? operand() : "";
    if (isSet) return value;
    const text = operand();
    if (operator.endsWith("?")) throw invalid(`the variable ${name} is required${text === "" ? "" : `: ${text}`}`);
    return text;
  }

  return template.includes("$") ? expand(template, 0) : template;
}

/**
 * Returns the index of the brace that ends an operand, or -1. Compose does not count the character after an opening brace, and takes
 * the last brace of the line if none matches.
 */
function closingBrace(text: string, start: number): number {
  let [depth, last, skipped] = [1, -1, -1];
  for (let i = start; i < text.length && text[i] !== "\n"; i++) {
    if (text[i] === "}") last = i;
    if (i === skipped) continue;
    if (text[i] === "}" && --depth === 0) break;
    if (text[i] === "{") [depth, skipped] = [depth + 1, i + 1];
  }
  return last;
}

/** Interpolates all values of a tree, but not its keys. Extensions other than `x-mesolite` are used only through aliases. */
export function interpolateTree(parsed: Node, scope: Scope, problems: Problems): Node {
  const node = { ...parsed, scope };
  if (node.kind === "scalar") {
    const read = new Set<string>();
    const text = problems.attempt(() => interpolate(node.text, noting(scope.variables, read), node, problems)) ?? "";
    return { ...node, text, ...(read.size > 0 && { variables: [...read] }) };
  }
  if (node.kind === "list") return { ...node, items: node.items.map((item) => interpolateTree(item, scope, problems)) };
  if (node.kind === "null") return node;
  const used = [...node.entries].filter(([key]) => node.path !== "" || !key.startsWith("x-") || key === "x-mesolite");
  return { ...node, entries: new Map(used.map(([key, value]) => [key, interpolateTree(value, scope, problems)])) };
}

/** Adds the name of each variable that is read to `names`. */
export function noting(variables: Variables, names: Set<string>): Variables {
  return (name) => {
    names.add(name);
    return variables(name);
  };
}
