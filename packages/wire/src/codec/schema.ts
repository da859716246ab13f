// The run-time description of a message. It is used to parse JSON, to list missing fields, and to locate decoding errors.
// Encoding, decoding and JSON output are generated code and do not use it.

type ScalarKind = "double" | "float" | "int32" | "int64" | "uint32" | "uint64" | "bool" | "string" | "bytes";
export type FieldKind = ScalarKind | "enum" | "message";
export type FieldLabel = "required" | "optional" | "repeated" | "map";

export interface FieldSchema {
  readonly name: string;
  readonly id: number;
  readonly label: FieldLabel;
  /** The kind of the value. For a map, this is the kind of its values; keys are always strings. */
  readonly kind: FieldKind;
  /** For an enum field, returns the enum's numbers by name. */
  readonly numbers?: (() => EnumNumbers) | undefined;
  /** For a message field, returns its schema. This is a function because messages can refer to each other cyclically. */
  readonly message?: (() => MessageSchema) | undefined;
  /** The oneof that this field is a member of: setting it clears the other members. */
  readonly oneof?: string | undefined;
}

export type EnumNumbers = Readonly<Record<string, number>>;

export interface MessageSchema {
  /** Full name, such as `mesos.v1.TaskInfo`. */
  readonly name: string;
  readonly fields: readonly FieldSchema[];
  readonly byName: ReadonlyMap<string, FieldSchema>;
}

/** Returns a map from enum number to name. */
export function enumNames<Name extends string>(numbers: Readonly<Record<Name, number>>): ReadonlyMap<number, Name> {
  const names = new Map<number, Name>();
  for (const name of Object.keys(numbers) as Name[]) names.set(numbers[name], name);
  return names;
}

/**
 * The maximum number of missing fields to list. A 500 KB message can lack 200,000 fields, and a few names are enough for
 * debugging.
 */
const maxNames = 20;

/**
 * Returns the paths of all missing required fields, including nested ones, outermost first. A truncated list ends with "and
 * more".
 */
export function missingFields(schema: MessageSchema, value: object): string[] {
  const missing: string[] = [];
  gather(schema, value, "", missing);
  return missing.length > maxNames ? [...missing.slice(0, maxNames), "and more"] : missing;
}

/** Collects the paths of missing fields in `missing`. Stops soon after it has found more than `maxNames` of them. */
function gather(schema: MessageSchema, value: object, prefix: string, missing: string[]): void {
  const fields = value as Readonly<Record<string, unknown>>;
  for (const field of schema.fields) {
    if (field.label === "required" && fields[field.name] === undefined) missing.push(prefix + field.name);
  }
  for (const field of schema.fields) {
    const held = fields[field.name];
    if (held === undefined || held === null || field.message === undefined) continue;
    for (const [at, item] of itemsOf(field, held)) {
      if (missing.length > maxNames) return;
      gather(field.message(), item, `${prefix}${field.name}${at}.`, missing);
    }
  }
}

/** Yields the messages in a field, each with its path suffix (an index or a key). */
function* itemsOf(field: FieldSchema, held: unknown): Iterable<readonly [at: string, item: object]> {
  if (field.label === "repeated") {
    let i = 0;
    for (const item of held as readonly object[]) yield [`[${i++}]`, item];
  } else if (field.label === "map") {
    for (const [key, item] of Object.entries(held as Readonly<Record<string, object>>)) yield [`[${key}]`, item];
  } else {
    yield ["", held as object];
  }
}
