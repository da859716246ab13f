import { promisify } from "node:util";
import { deflateRaw, inflateRaw } from "node:zlib";
import { StoreError } from "../interfaces.ts";
import { maxPartBytes } from "./store-layout.ts";

const deflate = promisify(deflateRaw);
const inflate = promisify(inflateRaw);

/** The size from which values are compressed. For smaller values, decompression would slow down loading for little gain. */
const deflateFromBytes = 64 * 1024;
/** The maximum size of a value. The store is not meant for large files. */
const maxValueBytes = 64 * 2 ** 20;

/** The first byte of a node's data identifies the encoding of the rest. */
const form = { plain: 0, deflated: 1, partsPlain: 2, partsDeflated: 3 } as const;

/** A value encoded as node data. */
export interface StoredValue {
  /** The data of the key's node: the encoding byte, followed by the value unless it is split into parts. */
  readonly head: Uint8Array;
  /** The data of the node's children. */
  readonly parts: readonly Uint8Array[];
}

/** @throws StoreError "io", with the key and size, if the value is larger than 64 MiB */
export async function encodeValue(key: string, value: Uint8Array): Promise<StoredValue> {
  if (value.length > maxValueBytes) {
    throw new StoreError(
      "io",
      `the value of "${key}" is ${value.length} bytes, more than the ZooKeeper store's limit of ${maxValueBytes}`,
    );
  }
  const isLarge = value.length > deflateFromBytes;
  const bytes = isLarge ? await deflate(value, { level: 1 }) : value;
  if (bytes.length < maxPartBytes) return { head: withForm(isLarge ? form.deflated : form.plain, bytes), parts: [] };
  return { head: Uint8Array.of(form.partsDeflated), parts: split(bytes) };
}

/** Returns the value if it needs neither decompression nor further reads. */
export function plainValue(head: Uint8Array): Uint8Array | undefined {
  return head[0] === form.plain ? head.subarray(1) : undefined;
}

/** @param readParts reads the children in order */
export async function decodeValue(path: string, head: Uint8Array, readParts: () => Promise<Uint8Array>): Promise<Uint8Array> {
  const body = head.subarray(1);
  try {
    switch (head[0]) {
      case form.plain:
        return body;
      case form.deflated:
        return await inflate(body);
      case form.partsPlain:
        return await readParts();
      case form.partsDeflated:
        return await inflate(await readParts());
    }
  } catch (error) {
    if (!(error instanceof Error && "code" in error && String(error.code).startsWith("Z_"))) throw error;
  }
  throw new StoreError(
    "corrupt",
    `the ZooKeeper node ${path} does not contain a valid value; check whether another program wrote to it`,
  );
}

/** Whether the value of a key's node is stored in the node's children. */
export function hasParts(head: Uint8Array): boolean {
  return head[0] === form.partsPlain || head[0] === form.partsDeflated;
}

/** Splits `bytes` into pieces of at most {@link maxPartBytes}. */
export function split(bytes: Uint8Array): Uint8Array[] {
  const count = Math.ceil(bytes.length / maxPartBytes);
  return Array.from({ length: count }, (_, i) => bytes.subarray(i * maxPartBytes, (i + 1) * maxPartBytes));
}

function withForm(first: number, bytes: Uint8Array): Uint8Array {
  const node = Buffer.allocUnsafe(1 + bytes.length); // Small buffers share one allocation.
  node[0] = first;
  node.set(bytes, 1);
  return node;
}
