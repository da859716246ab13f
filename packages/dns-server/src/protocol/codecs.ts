/**
 * The codecs of dns-packet for single names and records, which its type declarations omit. Its codec for whole messages is not
 * used, because it neither compresses names nor stops at a size limit.
 */
import packet, { type SoaData, type SrvData } from "dns-packet";

/** A codec for record data writes the length before the data. */
export interface Codec<Value> {
  /** `bytes` is the size of the last encoded value. */
  readonly encode: ((value: Value, buffer: Buffer, offset: number) => void) & { readonly bytes: number };
}

export const { name, a, aaaa, ns, ptr, soa, srv } = packet as unknown as {
  readonly name: Codec<string>;
  readonly a: Codec<string>;
  readonly aaaa: Codec<string>;
  readonly ns: Codec<string>;
  readonly ptr: Codec<string>;
  readonly soa: Codec<SoaData>;
  readonly srv: Codec<SrvData>;
};
