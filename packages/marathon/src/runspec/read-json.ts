import type { AnySchema, Parsed } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { z } from "zod";
import { groupByPath, type Refused, violation, type Violation } from "./failure.ts";
import { parserOf } from "./parser-of.ts";

/** Whoever wrote an app by hand reads no further; a generated one may be wrong in a hundred thousand places. */
const mostIssues = 1000;

/** Of one app, pod or job, with all that is in it. People write a hundred; what is checked value by value takes as long as there are. */
const mostValues = 10_000;
/** Of a long text these count as one value. */
const charsOfValue = 100;

/** As {@link readJson}, for one definition: a body may have anything in its place. */
export function readDefinition<S extends AnySchema>(schema: S, value: unknown): Result<Parsed<S>, Refused> {
  if (countUpTo(mostValues + 1, value) <= mostValues) return readJson(schema, value);
  return err({ kind: "json", violations: [violation("/", tooLarge)] });
}

const tooLarge = `is too large: a definition can have at most ${mostValues} values, and every ${charsOfValue} characters of a string count as one value`;

/** How many values there are in a value, itself included; beyond `most` nobody counts on. */
function countUpTo(most: number, value: unknown): number {
  if (typeof value === "string") return 1 + Math.floor(value.length / charsOfValue);
  if (typeof value !== "object" || value === null) return 1;
  let count = 1;
  for (const key in value) {
    if (count >= most) break;
    count += countUpTo(most - count, (value as Record<string, unknown>)[key]);
  }
  return count;
}

/**
 * Reads a parsed JSON value with a schema. A `null` field counts as absent, as for Marathon; unknown fields are dropped.
 * Errors carry the codes that clients of Marathon map to texts (`error.path.missing`, `error.expected.jsnumber`, ...).
 */
export function readJson<S extends AnySchema>(schema: S, value: unknown): Result<Parsed<S>, Refused> {
  return parseJson(parserOf(schema), value);
}

/** As {@link readJson}, for documents that are not part of the API. */
export function parseJson<T>(parser: z.ZodType<T>, value: unknown): Result<T, Refused> {
  const parsed = parser.safeParse(withoutNulls(value), { reportInput: true });
  if (parsed.success) return ok(parsed.data);
  const violations = parsed.error.issues.slice(0, mostIssues).flatMap((issue) => flatten(value, issue, []));
  return err({ kind: "json", violations: groupByPath(violations) });
}

function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, field]) => field !== null)
      .map(([key, field]) => [key, withoutNulls(field)]),
  );
}

type Issue = z.core.$ZodIssue;

/** A failed union reports what the alternative that got furthest reports. */
function flatten(document: unknown, issue: Issue, prefix: readonly PropertyKey[]): Violation[] {
  const path = [...prefix, ...issue.path];
  if (issue.code === "invalid_union") {
    const best = [...issue.errors].sort((a, b) => depth(b) - depth(a))[0];
    if (best) return best.slice(0, mostIssues).flatMap((inner) => flatten(document, inner, path));
  }
  return [{ path: pathText(path), errors: errorsOf(document, issue, path) }];
}

function depth(issues: readonly Issue[]): number {
  return issues.reduce((deepest, issue) => Math.max(deepest, issue.path.length), 0);
}

function pathText(path: readonly PropertyKey[]): string {
  const text = path.map((part) => (typeof part === "number" ? `(${part})` : `/${String(part)}`)).join("");
  return text === "" ? "/" : text;
}

const expectedCodes: Readonly<Record<string, string>> = {
  string: "error.expected.jsstring",
  number: "error.expected.jsnumber",
  int: "error.expected.int",
  boolean: "error.expected.jsboolean",
  array: "error.expected.jsarray",
  tuple: "error.expected.jsarray",
  object: "error.expected.jsobject",
  record: "error.expected.jsobject",
};

function errorsOf(document: unknown, issue: Issue, path: readonly PropertyKey[]): readonly string[] {
  if (issue.input === undefined && (issue.code === "invalid_type" || issue.code === "invalid_value")) {
    const parent = path.slice(0, -1).reduce<unknown>((value, key) => (value as Record<PropertyKey, unknown>)[key], document);
    return path.length === 0 ? ["error.path.missing"] : missingField(String(path.at(-1)), parent);
  }
  if (issue.code !== "invalid_value") return [codeOf(issue)];
  return ["error.unknown.enum.literal", `expected one of: ${issue.values.map(String).join(", ")}`];
}

/** An object may be as long as a body. */
const mostShown = 1000;

/** The sentence of Marathon since 1.5, and the code that it sent before: clients look for either. */
export function missingField(name: string, parent: unknown): readonly string[] {
  const object = JSON.stringify(parent);
  const shown = object.length > mostShown ? `${object.slice(0, mostShown)}…` : object;
  return [`'${name}' is undefined on object: ${shown}`, "error.path.missing"];
}

function codeOf(issue: Exclude<Issue, { code: "invalid_value" }>): string {
  switch (issue.code) {
    case "invalid_type":
      return expectedCodes[issue.expected] ?? "error.expected.value";
    case "too_small":
      return issue.origin === "string" || issue.origin === "array" ? "error.minLength" : "error.min";
    case "too_big":
      return issue.origin === "string" || issue.origin === "array" ? "error.maxLength" : "error.max";
    case "invalid_format":
      return "error.pattern";
    default:
      return issue.message;
  }
}
