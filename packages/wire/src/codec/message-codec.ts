import { readJson } from "./json-reader.ts";
import { locate } from "./locate.ts";
import { Reader } from "./reader.ts";
import { type FieldSchema, type MessageSchema, missingFields } from "./schema.ts";
import { WireError } from "./wire-error.ts";
import { Writer } from "./writer.ts";

/**
 * The operations on one message type. For every message type `M`, this package exports a codec constant that is also named `M`.
 */
export interface MessageCodec<M> {
  /** The protobuf name, which is also the message's name on a libprocess connection: `mesos.v1.TaskInfo`. */
  readonly name: string;
  readonly schema: MessageSchema;
  /**
   * Encodes to protobuf. Throws WireError if a required field is missing or an enum value is unknown, which is a bug in the
   * caller.
   */
  encode(message: M): Uint8Array<ArrayBuffer>;
  /** Decodes protobuf bytes, which may be untrusted. Throws WireError with the byte offset and field path. */
  decode(bytes: Uint8Array): M;
  /**
   * Returns the message as a JSON value in Mesos's format. This parses the output of `toJsonText`, so prefer that method if you
   * need text.
   */
  toJson(message: M): unknown;
  /** Returns the message as JSON text in Mesos's format: snake_case, enum names, and explicit defaults included. */
  toJsonText(message: M): string;
  /** Converts a parsed JSON value by Mesos's lenient rules. Throws WireError with the wording of the v1 APIs. */
  fromJson(value: unknown): M;
}

/** A field description in generated code. `reference` and `oneof` are present only where they apply. */
export type FieldRow = readonly [
  name: string,
  id: number,
  label: FieldSchema["label"],
  kind: FieldSchema["kind"],
  reference?: (() => { readonly schema: MessageSchema } | Readonly<Record<string, number>>) | undefined,
  oneof?: string | undefined,
];

// All codecs share one writer, which is safe because encoding is synchronous and not reentrant.
const writer = new Writer();

/** Used by generated code only. */
export function messageCodec<M extends object>(
  name: string,
  write: (writer: Writer, message: M) => void,
  read: (reader: Reader) => M,
  text: (message: M) => string,
  rows: readonly FieldRow[],
): MessageCodec<M> {
  const schema = schemaOf(name, rows);
  return {
    name,
    schema,
    encode: (message) => encode(schema, write, message),
    decode: (bytes) => decode(schema, read, bytes),
    toJson: (message) => JSON.parse(text(message)),
    toJsonText: text,
    fromJson: (value) => readJson(schema, value) as M,
  };
}

function encode<M extends object>(
  schema: MessageSchema,
  write: (writer: Writer, message: M) => void,
  message: M,
): Uint8Array<ArrayBuffer> {
  writer.reset();
  try {
    write(writer, message);
    return writer.finish();
  } catch (error) {
    const missing = missingFields(schema, message);
    if (missing.length > 0) throw new WireError(`Missing required fields: ${missing.join(", ")}`, { message: schema.name });
    throw error;
  }
}

function decode<M extends object>(schema: MessageSchema, read: (reader: Reader) => M, bytes: Uint8Array): M {
  const reader = new Reader(bytes);
  let message: M;
  try {
    message = read(reader);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    const path = locate(schema, bytes, error.offset ?? 0);
    throw new WireError(error.reason, { offset: error.offset, path, message: schema.name });
  }
  if (reader.incomplete) {
    const missing = missingFields(schema, message);
    // The list can be empty even though `incomplete` is set. A message field may occur twice, and the second occurrence may
    // supply the fields that the first one lacked.
    if (missing.length > 0) {
      throw new WireError(`Missing required fields: ${missing.join(", ")}`, { message: schema.name, offset: bytes.length });
    }
  }
  return message;
}

function schemaOf(name: string, rows: readonly FieldRow[]): MessageSchema {
  const fields = rows.map(fieldOf);
  return { name, fields, byName: new Map(fields.map((field) => [field.name, field])) };
}

function fieldOf([name, id, label, kind, reference, oneof]: FieldRow): FieldSchema {
  return {
    name,
    id,
    label,
    kind,
    numbers: kind === "enum" ? (reference as FieldSchema["numbers"]) : undefined,
    message: kind === "message" ? () => (reference as () => { schema: MessageSchema })().schema : undefined,
    oneof,
  };
}
