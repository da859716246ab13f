/** Compiles the schemas of `@mesolite/api` to zod parsers. */
import type { AnySchema, Parsed } from "@mesolite/api";
import { unreachable } from "@mesolite/base";
import { z } from "zod";

const parsers = new WeakMap<AnySchema, z.ZodType>();

/** Returns the parser of a schema, which is compiled on first use. */
export function parserOf<S extends AnySchema>(schema: S): z.ZodType<Parsed<S>> {
  const parser = parsers.get(schema) ?? compile(schema);
  parsers.set(schema, parser);
  return parser;
}

function compile(schema: AnySchema): z.ZodType {
  const { presence = "required", default: value, isNullable } = schema.annotations;
  const parser = isNullable ? compileShape(schema).nullable() : compileShape(schema);
  // Parse a default value like a value from a client, so that the defaults of its nested fields apply too.
  if (presence === "default") return parser.prefault(value);
  return presence === "required" ? parser : parser.optional();
}

function compileShape(schema: AnySchema): z.ZodType {
  const { shape } = schema;
  switch (shape.type) {
    case "string": {
      const text = shape.pattern ? limited(z.string(), schema).regex(shape.pattern) : limited(z.string(), schema);
      return shape.isLowercased ? respelled(text, (given) => given.toLowerCase()) : text;
    }
    case "number":
      return limited(z.number(), schema);
    case "integer":
      return limited(z.int(), schema);
    case "boolean":
      return z.boolean();
    case "unknown":
      return z.unknown();
    case "enum":
      return compileEnum(shape);
    case "array":
      return limited(z.array(parserOf(shape.items)), schema);
    case "record":
      return z.record(shape.keyPattern ? z.string().regex(shape.keyPattern) : z.string(), parserOf(shape.values));
    case "object":
      return z.object(Object.fromEntries(Object.entries(shape.fields).map(([name, field]) => [name, parserOf(field)])));
    case "union":
      return z.union(shape.options.map(parserOf));
    case "lazy":
      return z.lazy(() => parserOf(shape.resolve()));
    default:
      return unreachable(shape);
  }
}

function compileEnum({ values, ignoresCase, aliases = {} }: Extract<AnySchema["shape"], { type: "enum" }>): z.ZodType {
  const keyOf = (text: string): string => (ignoresCase ? text.toLowerCase() : text);
  const spellings = new Map<string, unknown>(values.map((value) => [keyOf(String(value)), value]));
  for (const [alias, value] of Object.entries(aliases)) spellings.set(keyOf(alias), value);
  return respelled(z.literal(values), (given) => spellings.get(keyOf(given)) ?? given);
}

function respelled(parser: z.ZodType, respell: (given: string) => unknown): z.ZodType {
  return z.preprocess((given) => (typeof given === "string" ? respell(given) : given), parser);
}

function limited<T extends { min(value: number): T; max(value: number): T }>(
  parser: T,
  { annotations: { min, max } }: AnySchema,
): T {
  const atLeast = min === undefined ? parser : parser.min(min);
  return max === undefined ? atLeast : atLeast.max(max);
}
