/**
 * The backup archive. Format 1 consists of:
 * - the line `mesolite-backup 1`
 * - the size of the whole archive (u48; all numbers are big-endian)
 * - frames, each with its length (u32). The first is the header as JSON. The others are gzip blocks of records, which consist of
 *   a section number (u8), the key's length (u32), the key, the value's length (u32) and the value.
 * - the SHA-256 hash of everything before it
 *
 * The header's `mac` authenticates the blocks and the other fields of the header.
 *
 * In format 2, each block is also encrypted, and the header names the cluster. It is for files that leave a master.
 *
 * The sections are the cluster state, Marathon's store and the master's registry. Each has its own format and migrations.
 *
 * Blocks are small, so that neither reading nor writing blocks the event loop.
 */
import { createHash } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { type Infer, integer, object, string } from "@mesolite/api/schema";
import { errorMessage } from "@mesolite/base/error-message";
import { formatOf } from "@mesolite/base/migrations";
import { migrations, storeKeys } from "@mesolite/marathon";
import { type ClusterState, validate, validateClusterState } from "@mesolite/membership";
import { forEachInSlices } from "@mesolite/runtime";
import type { SecretBox } from "@mesolite/service";
import { BackupError } from "./backup-error.ts";

export type Contents = ReadonlyMap<string, Uint8Array>;

export interface Backup {
  readonly createdAtMs: number;
  readonly state: ClusterState;
  readonly marathon: Contents;
  /** The master's registry and usage records. */
  readonly master: Contents;
  /** The result of `encryptKeys`. */
  readonly encryptedKeys: string;
  /** Whether the keys are encrypted under the cluster's recovery passphrase instead of one that the operator chose. */
  readonly hasRecoveryPassphrase: boolean;
  /** Set by `decodeArchive`, unless the backup has no signature. */
  readonly signature?: { readonly digest: Buffer; readonly mac: string } | undefined;
  /** Set by `decodeArchive` for format 2. */
  readonly isEncrypted?: boolean;
}

/** The part of a backup that is readable without a key. */
export interface BackupSummary extends Pick<Backup, "createdAtMs" | "encryptedKeys" | "hasRecoveryPassphrase"> {
  readonly state: Pick<ClusterState, "clusterId" | "name">;
}

export const maxArchiveBytes = 128 * 2 ** 20;
/** The size limit after decompression, which protects the daemon's memory. */
const maxContentBytes = 2 ** 30;
const blockBytes = 256 * 1024;
/** A block exceeds `blockBytes` by at most one value of a store. */
const maxBlockBytes = 65 * 2 ** 20;
/** Each record costs time and heap, however small it is. A real block has at most a few thousand. */
const maxRecords = 2_000_000;
const maxBlockRecords = blockBytes / 8;
/** The header has a few kilobytes, and the cluster state at most 1 MB. Both are parsed in one piece. */
export const maxHeaderBytes = 2 ** 16;
const maxStateBytes = 2 ** 21;

export const archivePrefix = "mesolite-backup ";
const firstLine = Buffer.from(`${archivePrefix}1\n`);
const encryptedFirstLine = Buffer.from(`${archivePrefix}2\n`);
const sizeBytes = 6;
const hashBytes = 32;
const framesAt = firstLine.length + sizeBytes;
const stateKey = "state";
const headerSchema = object({
  createdAtMs: integer(),
  encryptedKeys: string(),
  passphrase: string(),
  definitions: integer().optional(),
  mac: string().optional(),
  cluster: object({ clusterId: string(), name: string() }).optional(),
});

/** @param box selects format 2 @throws BackupError if the archive would be too large to restore */
export async function encodeArchive(backup: Backup, sign?: (digest: Buffer) => string, box?: SecretBox): Promise<Buffer> {
  const { createdAtMs, encryptedKeys } = backup;
  const passphrase = backup.hasRecoveryPassphrase ? "recovery" : "operator";
  const cluster = box && { clusterId: backup.state.clusterId, name: backup.state.name };
  const header = { createdAtMs, encryptedKeys, passphrase, definitions: await countDefinitions(backup.marathon), cluster };
  const size = Buffer.alloc(sizeBytes);
  const blocks: Uint8Array[] = [];
  // A restored cluster must not resume an old upgrade, or accept a session that has been revoked since. If a test of a
  // rebuild used a refresh token, the provider would take that for a theft, and revoke the real cluster's token too.
  const state = {
    ...backup.state,
    upgrade: undefined,
    users: backup.state.users.map((user) => ({ ...user, sessions: undefined, ssoRefreshToken: undefined })),
  };
  const sections = [new Map([[stateKey, Buffer.from(JSON.stringify(state))]]), backup.marathon, backup.master];
  let contentBytes = 0;
  for (const block of blocksOf(sections)) {
    contentBytes += block.length;
    const compressed = await promisify(gzip)(block);
    blocks.push(...framed(box?.encrypt(compressed) ?? compressed));
  }
  const mac = sign?.(await digestOf(header, blocks));
  const pieces = [
    box ? encryptedFirstLine : firstLine,
    size,
    ...framed(Buffer.from(JSON.stringify({ ...header, mac }))),
    ...blocks,
  ];
  const total = pieces.reduce((sum, piece) => sum + piece.length, hashBytes);
  const records = sections.reduce((sum, section) => sum + section.size, 0);
  if (total > maxArchiveBytes || contentBytes > maxContentBytes || records > maxRecords)
    throw new BackupError(
      "limitReached",
      "The cluster's state exceeds the limit for a backup: 2 million records, 1 GiB, or 128 MiB after compression",
    );
  size.writeUIntBE(total, 0, sizeBytes);
  return Buffer.concat([...pieces, await hashOf(pieces)]);
}

/** Verifies an archive as far as that is possible without a key. @throws BackupError `invalidBackup` */
export async function summarizeArchive(bytes: Uint8Array): Promise<BackupSummary> {
  return summaryOf((await verifiedHeader(bytes)).header) ?? decodeArchive(bytes);
}

function summaryOf({ cluster, createdAtMs, encryptedKeys, passphrase }: Infer<typeof headerSchema>): BackupSummary | undefined {
  return cluster && { state: cluster, createdAtMs, encryptedKeys, hasRecoveryPassphrase: passphrase === "recovery" };
}

/** Verifies and parses an archive. @param boxFor provides the keys of format 2 @throws BackupError `invalidBackup` */
export async function decodeArchive(
  bytes: Uint8Array,
  boxFor?: (summary: BackupSummary) => SecretBox | Promise<SecretBox>,
): Promise<Backup> {
  const { header, frames } = await verifiedHeader(bytes);
  const summary = summaryOf(header);
  const box = summary && (await boxFor?.(summary));
  try {
    const { createdAtMs, encryptedKeys, passphrase, mac } = header;
    const signature = mac === undefined ? undefined : { mac, digest: await digestOf(header, [frames.rest]) };
    const [cluster, marathon, master] = await readSections(frames, (block) => (summary ? box?.decrypt(block) : block));
    const stateBytes = cluster.get(stateKey);
    if (stateBytes && stateBytes.length > maxStateBytes) throw new Error("its cluster state is too large");
    const state = validateClusterState(JSON.parse(stateBytes?.toString() ?? "null"));
    if (!state.ok) throw new Error(state.error);
    const tooNew = migrations.problemWith(formatOf(marathon));
    if (tooNew !== undefined) throw new Error(tooNew);
    return {
      createdAtMs,
      state: state.value,
      marathon,
      master,
      encryptedKeys,
      hasRecoveryPassphrase: passphrase === "recovery",
      signature,
      isEncrypted: summary !== undefined,
    };
  } catch (error) {
    throw invalid(`The backup is invalid: ${errorMessage(error)}`);
  }
}

/** Returns the number of apps, pods, jobs and secrets in Marathon's store. */
export async function countDefinitions(marathon: Contents): Promise<number> {
  const prefixes = [storeKeys.app("/"), storeKeys.job(""), storeKeys.secret("")];
  let count = 0;
  await forEachInSlices(marathon.keys(), (key) => void (prefixes.some((prefix) => key.startsWith(prefix)) && count++));
  return count;
}

/** Returns the result of {@link countDefinitions} from the start of an archive, or undefined if the header does not have it. */
export function recordedDefinitions(start: Buffer): number | undefined {
  try {
    return readHeader(new Reader(start.subarray(framesAt))).definitions;
  } catch {
    return undefined;
  }
}

async function verifiedHeader(bytes: Uint8Array): Promise<{ header: Infer<typeof headerSchema>; frames: Reader }> {
  const frames = await verifiedFrames(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  try {
    return { header: readHeader(frames), frames };
  } catch (error) {
    throw invalid(`The backup is invalid: ${errorMessage(error)}`);
  }
}

function readHeader(frames: Reader): Infer<typeof headerSchema> {
  const frame = frames.frame();
  if (frame.length > maxHeaderBytes) throw new Error("its header is too large");
  const header = validate(headerSchema, JSON.parse(frame.toString()));
  if (!header.ok) throw new Error(header.error);
  return header.value;
}

type Section = Map<string, Buffer>;

async function readSections(
  frames: Reader,
  decrypt: (block: Buffer) => Uint8Array | undefined,
): Promise<readonly [Section, Section, Section]> {
  const sections: readonly [Section, Section, Section] = [new Map(), new Map(), new Map()];
  let [contentBytes, count] = [0, 0];
  while (!frames.isAtEnd) {
    const compressed = decrypt(frames.frame());
    if (!compressed) throw new Error("it cannot be decrypted with the cluster's keys");
    const block = await promisify(gunzip)(compressed, { maxOutputLength: maxBlockBytes, chunkSize: blockBytes });
    contentBytes += block.length;
    if (block.length < blockBytes && !frames.isAtEnd) throw new Error("a block is too small");
    if (contentBytes > maxContentBytes) throw new Error("it is larger than 1 GiB after decompression");
    const limit = Math.min(count + maxBlockRecords, maxRecords);
    for (const records = new Reader(block); !records.isAtEnd;) {
      if (++count > limit) throw new Error("it has too many records");
      const section = sections[records.take(1).readUInt8()];
      if (!section) throw new Error("it has an unknown section");
      section.set(records.frame().toString(), records.frame());
    }
  }
  return sections;
}

async function verifiedFrames(archive: Buffer): Promise<Reader> {
  const start = archive.subarray(0, firstLine.length);
  if (![firstLine, encryptedFirstLine].some((line) => start.equals(line.subarray(0, start.length)))) {
    const format = new RegExp(`^${archivePrefix}(\\d+)\n`).exec(archive.toString("latin1", 0, 32))?.[1];
    if (format === undefined) throw invalid("The file is not a backup from `mesolite backup`, or its first bytes are damaged");
    throw invalid(`The backup has format ${format}, which this version of Mesolite cannot read. Upgrade Mesolite`);
  }
  if (archive.length < framesAt + hashBytes) throw invalid(`The backup is truncated: it has only ${archive.length} bytes`);
  const size = archive.readUIntBE(firstLine.length, sizeBytes);
  if (archive.length < size) throw invalid(`The backup is truncated or damaged: it has ${archive.length} of ${size} bytes`);
  const hashed = archive.subarray(0, -hashBytes);
  if (archive.length > size || !(await hashOf([hashed])).equals(archive.subarray(-hashBytes)))
    throw invalid("The backup is damaged: its checksum does not match its content");
  return new Reader(hashed.subarray(framesAt));
}

function* blocksOf(sections: readonly Contents[]): Generator<Buffer> {
  let [pieces, bytes]: [Uint8Array[], number] = [[], 0];
  for (const [section, contents] of sections.entries()) {
    for (const [key, value] of contents) {
      pieces.push(Uint8Array.of(section), ...framed(Buffer.from(key)), ...framed(value));
      bytes += key.length + value.length;
      if (bytes < blockBytes) continue;
      yield Buffer.concat(pieces);
      [pieces, bytes] = [[], 0];
    }
  }
  if (pieces.length > 0) yield Buffer.concat(pieces);
}

function framed(bytes: Uint8Array): Uint8Array[] {
  const length = Buffer.allocUnsafe(4);
  length.writeUInt32BE(bytes.length);
  return [length, bytes];
}

function digestOf(
  { createdAtMs, encryptedKeys, passphrase, definitions }: Infer<typeof headerSchema>,
  blocks: readonly Uint8Array[],
): Promise<Buffer> {
  return hashOf([...framed(Buffer.from(JSON.stringify([createdAtMs, encryptedKeys, passphrase, definitions]))), ...blocks]);
}

async function hashOf(pieces: readonly Uint8Array[]): Promise<Buffer> {
  const hash = createHash("sha256");
  for (const piece of pieces) {
    for (let at = 0; at < piece.length; at += 2 ** 20) {
      hash.update(piece.subarray(at, at + 2 ** 20));
      await setImmediate();
    }
  }
  return hash.digest();
}

class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  get rest(): Buffer {
    return this.#bytes.subarray(this.#at);
  }

  take(length: number): Buffer {
    if (this.#at + length > this.#bytes.length) throw new Error("a record is incomplete");
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  frame(): Buffer {
    return this.take(this.take(4).readUInt32BE());
  }
}

function invalid(message: string): BackupError {
  return new BackupError("invalidBackup", message);
}
