import type { AnySchema, Parsed } from "@mesolite/api";
import { err, ok, type Result } from "@mesolite/base";
import type { z } from "zod";
import { groupByPath, type Refused, violation, type Violation } from "./failure.ts";
import { parserOf } from "./parser-of.ts";

/**
 * The maximum number of errors to report. A generated definition may have a hundred thousand errors, and users read only the
 * first few.
 */
export const maxIssues = 1000;

/**
 * The maximum number of values in one app, pod or job, including nested ones. Handwritten definitions have about a hundred, and
 * validation time grows with the number of values.
 */
const maxValues = 10_000;
/** This many characters of a string count as one value. */
const charsPerValue = 100;

/** Like {@link readJson}, but for a single definition. Checks its size first, because a request body may be arbitrarily large. */
export function readDefinition<S extends AnySchema>(schema: S, value: unknown): Result<Parsed<S>, Refused> {
  if (countUpTo(maxValues + 1, value) <= maxValues) return readJson(schema, value);
  return err({ kind: "json", violations: [violation("/", tooLarge)] });
}

const tooLarge = `is too large: a definition can have at most ${maxValues} values. Every ${charsPerValue} characters of a string count as one value`;

/** Counts the values in a JSON value, including the value itself. Counting stops at `limit`. */
function countUpTo(limit: number, value: unknown): number {
  if (typeof value === "string") return 1 + Math.floor(value.length / charsPerValue);
  if (typeof value !== "object" || value === null) return 1;
  let count = 1;
  for (const key in value) {
    if (count >= limit) break;
    count += countUpTo(limit - count, (value as Record<string, unknown>)[key]);
  }
  return count;
}

/**
 * Validates a parsed JSON value against a schema. As in Marathon, a `null` field counts as absent, and unknown fields are
 * dropped. Errors contain the codes that Marathon clients translate to messages (`error.path.missing`, `error.expected.jsnumber`,
 * ...).
 */
export function readJson<S extends AnySchema>(schema: S, value: unknown): Result<Parsed<S>, Refused> {
  return parseJson(parserOf(schema), value);
}

/** Like {@link readJson}, for documents that are not part of the API. */
export function parseJson<T>(parser: z.ZodType<T>, value: unknown): Result<T, Refused> {
  const parsed = parser.safeParse(withoutNulls(value), { reportInput: true });
  if (parsed.success) return ok(parsed.data);
  const violations = parsed.error.issues.slice(0, maxIssues).flatMap((issue) => flatten(value, issue, []));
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

/** For a failed union, reports the errors of the alternative that matched most deeply. */
function flatten(document: unknown, issue: Issue, prefix: readonly PropertyKey[]): Violation[] {
  const path = [...prefix, ...issue.path];
  if (issue.code === "invalid_union") {
    const best = [...issue.errors].sort((a, b) => depth(b) - depth(a))[0];
    if (best) return best.slice(0, maxIssues).flatMap((inner) => flatten(document, inner, path));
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

/**
 * The maximum length of a JSON object that is quoted in an error message. The limit is needed because the object may be as large
 * as the whole request body.
 */
const maxShownLength = 1000;

/**
 * Returns the errors for a missing field: the message that Marathon 1.5 and later send, and the error code that earlier versions
 * sent. Both are included, because clients may match on either.
 */
export function missingField(name: string, parent: unknown): readonly string[] {
  const object = JSON.stringify(parent);
  const shown = object.length > maxShownLength ? `${object.slice(0, maxShownLength)}…` : object;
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
