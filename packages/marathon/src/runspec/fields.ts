/** Builds and compares app and pod definitions, using the field tables `appFields` and `podFields` from `@mesolite/api`. */
import { isSameJson } from "@mesolite/base";
import type { AnySchema, Fields, Infer, Parsed } from "@mesolite/api";

type Table = AnySchema & { readonly fields: Fields };

/** The fields that the normaliser must convert, because their type after parsing is not assignable to their stored type. */
type Converted<Raw, Stored> = {
  [K in keyof Stored & keyof Raw]-?: NonNullable<Raw[K]> extends Stored[K] ? never : K;
}[keyof Stored & keyof Raw];

type Normalised<T extends Table> = Partial<Infer<T>> & { readonly [K in Converted<Parsed<T>, Infer<T>>]: Infer<T>[K] };

/**
 * Builds a definition with its fields in table order. Each field is taken from `normalised` if present, otherwise from `sent`,
 * and otherwise from its default.
 */
export function definitionOf<T extends Table>(table: T, sent: Parsed<T> & object, normalised: Normalised<T>): Infer<T> {
  const [given, converted] = [sent as Record<string, unknown>, normalised as Record<string, unknown>];
  const definition: Record<string, unknown> = {};
  for (const [name, { annotations }] of Object.entries(table.fields)) {
    if (annotations.presence === "deprecated") continue;
    definition[name] = name in converted ? converted[name] : (given[name] ?? annotations.default);
  }
  return definition;
}

/** Fills in the defaults of fields that a stored definition lacks, so that a new field needs no migration. */
export function withNewFields<T extends Table>(table: T, stored: Infer<T> & object): Infer<T> {
  const definition: Record<string, unknown> = { ...(stored as object) };
  for (const [name, { annotations }] of Object.entries(table.fields)) definition[name] ??= annotations.default;
  return definition;
}

/** The fields that can change without restarting the running tasks. */
const keepsTasks: ReadonlySet<string> = new Set([
  "instances",
  "scaling",
  "autoscale",
  "expose",
  "drainSeconds",
  "version",
  "versionInfo",
]);

/**
 * Whether two definitions run the same tasks, so that a change between them needs only scaling, not a restart. An absent field
 * equals `undefined`.
 */
export function runsSameTasks<T extends Table>(table: T, a: Infer<T>, b: Infer<T>): boolean {
  const [left, right] = [a as Record<string, unknown>, b as Record<string, unknown>];
  return Object.keys(table.fields).every((name) => keepsTasks.has(name) || isSameJson(left[name], right[name]));
}
