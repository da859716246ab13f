import { Reader } from "./reader.ts";
import type { FieldSchema, MessageSchema } from "./schema.ts";

/**
 * Returns the path of the field that contains byte `offset`. It scans the bytes again, so that decoding does not have to track
 * its path.
 */
export function locate(schema: MessageSchema, bytes: Uint8Array, offset: number): string {
  const path: string[] = [];
  try {
    walk(schema, new Reader(bytes), offset, path);
  } catch {
    // The scan is expected to fail where the decoder failed. The path up to that point is the result.
  }
  return path.join(".");
}

function walk(schema: MessageSchema, reader: Reader, offset: number, path: string[]): void {
  const seen = new Map<number, number>();
  while (reader.pos < reader.end) {
    const tag = reader.tag();
    const id = tag >>> 3;
    const field = schema.fields.find((one) => one.id === id);
    const index = seen.get(id) ?? 0;
    seen.set(id, index + 1);
    path.push(step(field, id, index));
    if (field?.message !== undefined && field.label !== "map" && (tag & 7) === 2) {
      const outer = reader.open();
      walk(field.message(), reader, offset, path);
      reader.close(outer);
    } else {
      reader.skip(tag);
    }
    if (reader.pos > offset) return;
    path.pop();
  }
}

function step(field: FieldSchema | undefined, id: number, index: number): string {
  if (field === undefined) return `#${id}`;
  return field.label === "repeated" ? `${field.name}[${index}]` : field.name;
}
