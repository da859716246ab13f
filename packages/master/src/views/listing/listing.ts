import { must } from "@mesolite/base";
import { arrayParts } from "@mesolite/http-api";
import type { MessageCodec, MessageSchema } from "@mesolite/wire";
import { paused } from "../paused.ts";

/**
 * Describes a potentially large v1 API response, so that it can be streamed as either JSON or protobuf. A listing is a tree whose
 * inner nodes are messages and whose leaves are lists of records. The records are encoded lazily as the stream reaches them. As
 * in Mesos, the JSON of these responses includes empty lists.
 */
export type Listing =
  | { readonly kind: "message"; readonly field: string; readonly members: readonly Listing[] }
  | { readonly kind: "records"; readonly field: string; readonly records: Records };

export interface Records {
  texts(): Iterable<string>;
  /** Yields the encoded records in batches. Concatenated, they form the repeated protobuf field. */
  bytes(): Iterable<Uint8Array>;
}

/**
 * The default number of records to encode between two yields, which takes one or two milliseconds. Frameworks use a smaller
 * batch, because encoding one framework may include thousands of offers.
 */
const defaultBatch = 100;

interface RecordOptions<M> {
  /** Overrides the codec's JSON. */
  readonly toText?: (message: M) => string;
  /** The number of records encoded between two yields. */
  readonly batch?: number;
  /** Computes the data that `toMessage` needs. The generator runs in slices each time the records are encoded. */
  readonly prepare?: () => Generator<void, void, undefined>;
}

/** Describes the repeated `field` of a `parent` message. `toMessage` is called lazily for each record. */
export function records<P extends object, T, M>(
  parent: MessageCodec<P>,
  field: keyof P & string,
  items: Iterable<T>,
  codec: MessageCodec<M>,
  toMessage: (item: T) => M,
  { toText = codec.toJsonText, batch = defaultBatch, prepare }: RecordOptions<M> = {},
): Listing {
  return {
    kind: "records",
    field,
    records: {
      *texts() {
        if (prepare) yield* paused(prepare(), "");
        yield* arrayParts(items, (item) => toText(toMessage(item)));
      },
      *bytes() {
        if (prepare) yield* paused(prepare(), new Uint8Array(0));
        // The cast is safe only if the caller ensures two things: `field` holds messages of the type that `codec` encodes, and
        // the parent message has no other required field.
        const encode = (messages: M[]): Uint8Array => parent.encode({ [field]: messages } as P);
        let pending: M[] = [];
        for (const item of items) {
          if (pending.push(toMessage(item)) < batch) continue;
          yield encode(pending);
          pending = [];
        }
        yield encode(pending);
      },
    },
  };
}

/** The schema of a message field. */
export function innerSchema(parent: MessageSchema, field: string): MessageSchema {
  return must(parent.byName.get(field)?.message, `message field '${field}' of ${parent.name}`)();
}
