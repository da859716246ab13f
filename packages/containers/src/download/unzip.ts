/**
 * Unpacks a zip archive into a directory. Accepts archives with leading or trailing bytes, and Windows path separators.
 */
import { isUtf8 } from "node:buffer";
import { createReadStream } from "node:fs";
import { type FileHandle, mkdir, rm, symlink, utimes } from "node:fs/promises";
import { dirname } from "node:path";
import type { Readable } from "node:stream";
import { crc32 } from "node:zlib";
import {
  type Entry,
  fromRandomAccessReaderPromise,
  getFileNameLowLevel,
  RandomAccessReader,
  validateFileName,
  type ZipFile,
} from "yauzl";
import { openTarget } from "./open-target.ts";
import { requireInside } from "./sandbox-bounds.ts";

/** An unsupported compression method, such as the one that Windows Explorer uses for files over 2 GB. */
export class UnknownCompression extends Error {}

interface Span {
  readonly start: number;
  readonly end: number;
}

/**
 * `recordLength` is the length of the end-of-central-directory record. `maxTail` adds the longest comment that may follow the
 * record.
 */
const recordLength = 22;
const maxTail = recordLength + 0xffff;

/** Locates the archive within the file by its end record. Returns undefined if the file is not a zip archive. */
export async function zipSpan(file: FileHandle): Promise<Span | undefined> {
  const { size } = await file.stat();
  const length = Math.min(size, maxTail);
  const tail = Buffer.alloc(length);
  await file.read(tail, 0, length, size - length);
  const at = tail.lastIndexOf("PK\x05\x06", length - recordLength, "latin1");
  if (length < recordLength || at < 0) return undefined;
  const record = size - length + at;
  const end = Math.min(size, record + recordLength + tail.readUInt16LE(at + 20));
  const [listLength, listStart] = [tail.readUInt32LE(at + 12), tail.readUInt32LE(at + 16)];
  const first = Buffer.alloc(4);
  await file.read(first, 0, 4, listStart);
  // Data in front of the archive shifts all its offsets. Detect this by checking whether the central directory is at its recorded
  // offset. A zip64 archive (over 4 GiB) records that offset elsewhere, and is assumed not to be shifted.
  const isAtRecordedOffset = listStart === 0xffffffff || first.toString("latin1") === "PK\x01\x02";
  return { start: isAtRecordedOffset ? 0 : Math.max(0, record - listLength - listStart), end };
}

/** @throws UnknownCompression, or an error with a user-facing message */
export async function unzip(name: string, { start, end }: Span, into: string, signal: AbortSignal): Promise<void> {
  const options = { decodeStrings: false, lazyEntries: true };
  const zip = await fromRandomAccessReaderPromise(new PartOfFile(name, start), end - start, options);
  const links: [target: string, path: string][] = [];
  try {
    for await (const entry of zip.eachEntry()) {
      signal.throwIfAborted();
      const path = into + pathOf(entry).slice(1);
      const mode = entry.externalFileAttributes >>> 16;
      if (path.endsWith("/")) await mkdir(path, { recursive: true });
      else if ((mode & 0o170000) === 0o120000) links.push([await linkTarget(zip, entry), path]);
      else await unpackFile(zip, entry, path, mode);
    }
  } finally {
    zip.close();
  }
  // Create symlinks last, so that no file in the archive is written through one.
  for (const [target, path] of links) {
    await requireInside(dirname(path));
    await mkdir(dirname(path), { recursive: true });
    await rm(path, { force: true });
    await symlink(target, path);
  }
}

function pathOf(entry: Entry): string {
  const raw = entry.fileName as unknown as Buffer; // The name is a Buffer because `decodeStrings` is off.
  const { generalPurposeBitFlag: flags, extraFields } = entry;
  // Many Unix zip tools write UTF-8 names without setting the UTF-8 flag.
  const packed = isUtf8(raw) ? raw.toString() : getFileNameLowLevel(flags, raw, extraFields, false);
  const name = packed.replaceAll("\\", "/").replace(/^([A-Za-z]:)?\/+/, ""); // Like tar, make absolute paths relative.
  if (validateFileName(name) !== null) throw new Error(`the archive contains a path that leads outside the sandbox: "${name}"`);
  return `./${name}`;
}

async function unpackFile(zip: ZipFile, entry: Entry, path: string, mode: number): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const content = await contentOf(zip, entry, path);
  const target = await openTarget(path);
  let sum = 0;
  try {
    for await (const chunk of content as AsyncIterable<Buffer>) {
      sum = crc32(chunk, sum);
      for (let at = 0; at < chunk.length;) at += (await target.write(chunk, at)).bytesWritten;
    }
    if (mode !== 0) await target.chmod((mode & 0o755) | 0o400);
  } finally {
    await target.close();
  }
  if (sum !== entry.crc32) throw new Error(`the archive is damaged: "${path.slice(2)}" does not match its checksum`);
  const modified = entry.getLastModDate();
  await utimes(path, modified, modified);
}

async function contentOf(zip: ZipFile, entry: Entry, path: string): Promise<Readable> {
  if (entry.isEncrypted()) throw new Error(`"${path.slice(2)}" in the archive is encrypted`);
  if (!entry.canDecodeFileData()) throw new UnknownCompression();
  return zip.openReadStreamPromise(entry);
}

async function linkTarget(zip: ZipFile, entry: Entry): Promise<string> {
  const parts: Buffer[] = [];
  let length = 0;
  for await (const chunk of (await zip.openReadStreamPromise(entry)) as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > 4096) throw new Error("the archive contains a link whose target is longer than 4096 bytes");
    parts.push(chunk);
  }
  return Buffer.concat(parts).toString();
}

class PartOfFile extends RandomAccessReader {
  readonly #file: string;
  readonly #start: number;

  constructor(file: string, start: number) {
    super();
    this.#file = file;
    this.#start = start;
  }

  override _readStreamForRange(start: number, end: number): Readable {
    return createReadStream(this.#file, { start: this.#start + start, end: this.#start + end - 1 });
  }
}
