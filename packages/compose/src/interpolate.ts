/** Replaces `$NAME` and `${NAME}` with the values of variables, as the Compose specification defines it. */
import type { Node, Scope } from "./parse-tree.ts";
import { InvalidValue, type Position, type Problems } from "./problems.ts";

export type Variables = (name: string) => string | undefined;

/** Variables of an env file can refer to each other, so a short file could otherwise expand to gigabytes. */
const maxLength = 1_000_000;
const maxNesting = 50;

/** @throws InvalidValue for invalid syntax, and for a required variable that has no value */
export function interpolate(text: string, variables: Variables, position: Position, problems: Problems): string {
  const reference = /\$(?:\$|([a-z_]\w*)|\{(?:([a-z_]\w*)(\}|:?[-?+]))?)/iy;
  const literal = /[^${}]+|./sy;
  const invalid = (message: string): InvalidValue => new InvalidValue(position, message);
  let offset = 0;

  /** Reads to the end of the text, or of the enclosing `${…}`. An operand that is not used is only checked for its syntax. */
  function expand(depth: number, isUsed: boolean): string {
    if (depth > maxNesting) throw invalid(`variables are nested more than ${maxNesting} levels deep`);
    let result = "";
    let openBraces = 0;
    while (offset < text.length) {
      reference.lastIndex = literal.lastIndex = offset;
      const match = reference.exec(text);
      const piece = match?.[0] ?? literal.exec(text)?.[0] ?? "";
      offset += piece.length;
      if (piece === "{") openBraces++;
      if (piece === "}" && depth > 0 && openBraces-- === 0) return result;
      const replacement = match ? substitute(match, depth, isUsed) : piece;
      problems.budget.spend(position, match ? replacement.length : 0);
      result += replacement;
      if (result.length > maxLength) throw invalid(`the value expands to more than ${maxLength} characters`);
    }
    if (depth > 0) throw invalid('"${" is not closed; write $$ for a literal dollar sign');
    return result;
  }

  function substitute([whole, bare, braced, operator = "}"]: RegExpExecArray, depth: number, isUsed: boolean): string {
    if (whole === "$$") return "$";
    const name = bare ?? braced;
    if (name === undefined) throw invalid("invalid variable; write ${NAME}, ${NAME:-default}, or $$ for a literal dollar sign");
    const value = isUsed ? variables(name) : undefined;
    if (operator === "}") {
      if (value === undefined && isUsed)
        problems.warn(position, `the variable ${name} is not set, so it is replaced with an empty string`);
      return value ?? "";
    }
    const isSet = value !== undefined && (value !== "" || !operator.startsWith(":"));
    if (operator.endsWith("+")) {
      const replacement = expand(depth + 1, isUsed && isSet);
      return isSet ? replacement : "";
    }
    const operand = expand(depth + 1, isUsed && !isSet);
    if (isSet) return value;
    if (operator.endsWith("?") && isUsed)
      throw invalid(`the variable ${name} is required${operand === "" ? "" : `: ${operand}`}`);
    return operand;
  }

  return text.includes("$") ? expand(0, true) : text;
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
