import { must } from "@mesolite/base";
import type { MessageSchema } from "@mesolite/wire";
import { fieldHead } from "./binary-listing.ts";
import { innerSchema, type Listing } from "./listing.ts";

/**
 * Encodes a listing as a protobuf field of `parent` in two passes: the first computes the length prefixes, and the second sends
 * the bytes. With two passes, the master does not have to keep a large cluster's encoded state in memory while a slow client
 * reads it. The generator yields empty chunks to let other work run.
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

/** @returns the length of the whole field. The content length of each message is stored in `lengths`. */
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
