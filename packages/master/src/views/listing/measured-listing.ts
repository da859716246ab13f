import { must } from "@mesolite/base";
import type { MessageSchema } from "@mesolite/wire";
import { fieldHead } from "./binary-listing.ts";
import { innerSchema, type Listing } from "./listing.ts";

/**
 * The protobuf bytes of a listing as a field of `parent`, made twice: once to know their lengths, which stand before them, and once when they
 * are sent. So a reader who takes his time holds no copy of a large cluster's state. Empty pieces are pauses.
 */
export function* measuredListing(listing: Listing, parent: MessageSchema): Generator<Uint8Array, MeasuredListing, undefined> {
  const lengths = new Map<Listing, number>();
  const length = yield* measure(listing, parent, lengths);
  return { length, bytes: () => write(listing, parent, lengths) };
}

export interface MeasuredListing {
  readonly length: number;
  readonly bytes: () => Generator<Uint8Array, void, undefined>;
}

const pause = new Uint8Array(0);

/** @returns the length of the whole field; `lengths` has those of the messages' contents */
function* measure(
  listing: Listing,
  parent: MessageSchema,
  lengths: Map<Listing, number>,
): Generator<Uint8Array, number, undefined> {
  let length = 0;
  if (listing.kind === "records") {
    for (const batch of listing.records.bytes()) {
      length += batch.length;
      yield pause;
    }
    return length;
  }
  const schema = innerSchema(parent, listing.field);
  for (const member of listing.members) length += yield* measure(member, schema, lengths);
  lengths.set(listing, length);
  return headOf(listing, parent, length).length + length;
}

function* write(
  listing: Listing,
  parent: MessageSchema,
  lengths: ReadonlyMap<Listing, number>,
): Generator<Uint8Array, void, undefined> {
  if (listing.kind === "records") return yield* listing.records.bytes();
  yield headOf(listing, parent, lengths.get(listing) ?? 0);
  const schema = innerSchema(parent, listing.field);
  for (const member of listing.members) yield* write(member, schema, lengths);
}

function headOf({ field }: Listing, parent: MessageSchema, length: number): Uint8Array {
  return fieldHead(must(parent.byName.get(field), `field '${field}' of ${parent.name}`).id, length);
}
