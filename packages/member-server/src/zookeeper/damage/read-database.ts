/** Verifies the checksums in a server's snapshots and transaction logs, without decoding the nodes. */
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { adler32 } from "@mesolite/zookeeper";
import { openRegularFile } from "../../machine/machine-files.ts";

export interface DataFile {
  readonly name: string;
  /** The transaction ID in the name: the last one in a snapshot, or the first one in a log. */
  readonly zxid: bigint;
}

/** Transactions with consecutive IDs. */
export interface Run {
  readonly first: bigint;
  readonly last: bigint;
  readonly lastAtMs: number;
  readonly endOffset: number;
}

export interface TransactionLog extends DataFile {
  readonly runs: readonly Run[];
  /**
   * What follows the last run. ZooKeeper itself accepts a "clean" end, which includes an incomplete record. An "unreadable" end may
   * be a write that a power cut interrupted. A "corrupt" record was written completely, and has changed since.
   */
  readonly end: "clean" | "unreadable" | "corrupt";
}

/** The files that a server reads when it starts. */
export interface Database {
  /** The newest intact snapshot. */
  readonly snapshot: DataFile | undefined;
  /** The snapshots that are newer than that one. */
  readonly damagedSnapshots: readonly DataFile[];
  /** Oldest first. */
  readonly logs: readonly TransactionLog[];
}

const chunkBytes = 2 ** 20;
/** A snapshot ends with the checksum of all earlier bytes, as a long, and the string "/". */
const sealBytes = 13;
const logHeaderBytes = 16;
/** A record has a checksum as a long, a length, the transaction, and an end marker. */
const recordHeaderBytes = 12;
const endMarker = 0x42;
/** A transaction starts with a session ID, a request ID, its own ID, its time and its type. */
const transaction = { zxidAt: 12, timeAt: 20, minBytes: 32, maxBytes: 2 * 0xf_ffff };
const sectorBytes = 512;

export async function readDatabase(dir: string): Promise<Database> {
  const names = await readdir(dir);
  let snapshot: DataFile | undefined;
  const damagedSnapshots: DataFile[] = [];
  for (const file of newestFirst(names, "snapshot")) {
    if (await isIntactSnapshot(join(dir, file.name)).catch(ifBadSector(false))) snapshot = file;
    if (snapshot) break;
    damagedSnapshots.push(file);
  }
  const logs: TransactionLog[] = [];
  for (const file of newestFirst(names, "log")) {
    const runs: Run[] = [];
    logs.unshift({ ...file, runs, end: await readLog(join(dir, file.name), runs).catch(ifBadSector("corrupt" as const)) });
    if (snapshot && file.zxid <= snapshot.zxid && runs.length > 0) break;
  }
  return { snapshot, damagedSnapshots, logs };
}

function newestFirst(names: readonly string[], kind: "snapshot" | "log"): DataFile[] {
  return names
    .filter((name) => new RegExp(`^${kind}\\.[0-9a-f]+$`).test(name))
    .map((name) => ({ name, zxid: BigInt(`0x${name.slice(kind.length + 1)}`) }))
    .sort((a, b) => Number(b.zxid - a.zxid));
}

async function isIntactSnapshot(path: string): Promise<boolean> {
  let [checksum, seal] = [1, Buffer.alloc(0)];
  for await (const chunk of chunksOf(path)) {
    const bytes = Buffer.concat([seal, chunk]);
    checksum = adler32(bytes.subarray(0, -sealBytes), checksum);
    seal = bytes.subarray(-sealBytes);
  }
  return seal.toString("latin1", 8) === "\0\0\0\u0001/" && seal.readBigInt64BE() === BigInt(checksum);
}

/** Adds the intact transactions at the start of a log to `runs`. */
async function readLog(path: string, runs: Run[]): Promise<TransactionLog["end"]> {
  let [bytes, offset] = [Buffer.alloc(0), 0];
  for await (const chunk of chunksOf(path)) {
    bytes = Buffer.concat([bytes, chunk]);
    if (offset === 0 && bytes.length >= logHeaderBytes) {
      if (bytes.toString("latin1", 0, 4) !== "ZKLG") return isZero(bytes) ? "clean" : "unreadable";
      [bytes, offset] = [bytes.subarray(logHeaderBytes), logHeaderBytes];
    }
    while (offset > 0 && bytes.length >= recordHeaderBytes) {
      const length = bytes.readInt32BE(8);
      if (length === 0) return "clean";
      if (length < transaction.minBytes || length > transaction.maxBytes) return "unreadable";
      const size = recordHeaderBytes + length + 1;
      if (bytes.length < size) break;
      if (bytes[size - 1] !== endMarker) return "clean";
      const body = bytes.subarray(recordHeaderBytes, size - 1);
      if (bytes.readBigInt64BE() !== BigInt(adler32(body)))
        return hasUnwrittenSector(bytes.subarray(0, size), offset) ? "unreadable" : "corrupt";
      [bytes, offset] = [bytes.subarray(size), offset + size];
      const last = body.readBigInt64BE(transaction.zxidAt);
      const continued = runs.at(-1)?.last === last - 1n ? runs.pop() : undefined;
      runs.push({
        first: continued?.first ?? last,
        last,
        lastAtMs: Number(body.readBigInt64BE(transaction.timeAt)),
        endOffset: offset,
      });
    }
  }
  return "clean";
}

/** A log is preallocated with zeros, and a disk may store the sectors of one write in any order. */
function hasUnwrittenSector(record: Buffer, offset: number): boolean {
  for (let at = -(offset % sectorBytes); at < record.length; at += sectorBytes)
    if (isZero(record.subarray(Math.max(0, at), at + sectorBytes))) return true;
  return false;
}

function isZero(bytes: Buffer): boolean {
  return bytes.equals(Buffer.alloc(bytes.length));
}

async function* chunksOf(path: string): AsyncIterable<Buffer> {
  yield* (await openRegularFile(path)).createReadStream({ highWaterMark: chunkBytes });
}

/** Other errors, such as a missing permission, say nothing about the content of the file. */
function ifBadSector<T>(result: T): (error: NodeJS.ErrnoException) => T {
  return (error) => {
    if (error.code !== "EIO") throw error;
    return result;
  };
}
