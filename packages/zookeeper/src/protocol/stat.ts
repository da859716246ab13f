import type { JuteReader } from "../jute/reader.ts";
import type { JuteWriter } from "../jute/writer.ts";

/** A node's metadata. */
export interface Stat {
  /** The transaction that created the node. */
  readonly czxid: bigint;
  /** The transaction that last changed the data. */
  readonly mzxid: bigint;
  /** Milliseconds since the epoch, by the server's clock. */
  readonly ctimeMs: number;
  readonly mtimeMs: number;
  /** The number of changes to the data. */
  readonly version: number;
  /** The number of changes to the list of children. */
  readonly cversion: number;
  /** The number of changes to the ACL. */
  readonly aversion: number;
  /** The session that owns an ephemeral node, or 0 for a persistent node. */
  readonly ephemeralOwner: bigint;
  readonly dataLength: number;
  readonly numChildren: number;
  /** The transaction that last changed the list of children. */
  readonly pzxid: bigint;
}

export function writeStat(writer: JuteWriter, stat: Stat): void {
  writer.long(stat.czxid);
  writer.long(stat.mzxid);
  writer.long(BigInt(stat.ctimeMs));
  writer.long(BigInt(stat.mtimeMs));
  writer.int(stat.version);
  writer.int(stat.cversion);
  writer.int(stat.aversion);
  writer.long(stat.ephemeralOwner);
  writer.int(stat.dataLength);
  writer.int(stat.numChildren);
  writer.long(stat.pzxid);
}

/** Reads a Stat and returns its `numChildren`. Decoding the 64-bit fields would take longer than copying a small node. */
export function readChildCount(reader: JuteReader): number {
  reader.skip(56);
  const numChildren = reader.int();
  reader.skip(8);
  return numChildren;
}

export function readStat(reader: JuteReader): Stat {
  return {
    czxid: reader.long(),
    mzxid: reader.long(),
    ctimeMs: Number(reader.long()),
    mtimeMs: Number(reader.long()),
    version: reader.int(),
    cversion: reader.int(),
    aversion: reader.int(),
    ephemeralOwner: reader.long(),
    dataLength: reader.int(),
    numChildren: reader.int(),
    pzxid: reader.long(),
  };
}
