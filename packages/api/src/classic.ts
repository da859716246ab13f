/** Derives from a schema what the API under `/classic` returns. */
import { classicAliases, classicFields } from "./classic-fields.ts";
import type { AnySchema } from "./schema.ts";

/**
 * The fields to keep in an object, or in each object of an array. A field that maps to undefined is kept with everything in it.
 */
export type FieldFilter = ReadonlyMap<string, FieldFilter | undefined>;

/** The query parameter by which the server tells Marathon's core that a request has arrived under `/classic`. */
export const classicParameter = "classic";

const filters = new WeakMap<AnySchema["shape"], Map<string, FieldFilter | undefined>>();

/** Returns undefined if nothing has to be removed. An object that only Mesolite has keeps all its fields. */
export function classicFilterOf({ shape, annotations }: AnySchema, path = ""): FieldFilter | undefined {
  const { name: given = path } = annotations.component ?? {};
  const name = classicAliases[given] ?? given;
  const known = filters.get(shape) ?? new Map<string, FieldFilter | undefined>();
  if (known.has(name)) return known.get(name);
  filters.set(shape, known);
  const listed = classicFields[name]?.split(/\s+/);
  if (shape.type === "array") return classicFilterOf(shape.items, name);
  if (shape.type === "lazy") return classicFilterOf(shape.resolve(), name);
  if (shape.type === "record") return listed && new Map(listed.map((key) => [key, undefined]));
  if (shape.type === "union") return shape.options.map((option) => classicFilterOf(option, name)).reduce(merged, undefined);
  if (shape.type !== "object") return undefined;
  // The filter is registered before it is filled, because a group contains groups.
  const filter = new Map<string, FieldFilter | undefined>();
  known.set(name, filter);
  for (const [key, field] of Object.entries(shape.fields))
    if (listed?.includes(key) ?? true) filter.set(key, classicFilterOf(field, `${name}.${key}`));
  return filter;
}

function merged(a: FieldFilter | undefined, b: FieldFilter | undefined): FieldFilter | undefined {
  if (!a || !b || a === b) return a ?? b;
  return new Map([...a.keys(), ...b.keys()].map((key) => [key, merged(a.get(key), b.get(key))]));
}
