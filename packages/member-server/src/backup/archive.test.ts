import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { decodeArchive } from "./archive.ts";

function framed(bytes: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

/** Returns an archive with a valid checksum. */
function archiveOf(blocks: readonly Buffer[], encryptedKeys = ""): Buffer {
  const header = Buffer.from(JSON.stringify({ createdAtMs: 0, encryptedKeys, passphrase: "operator" }));
  const frames = [header, ...blocks.map((block) => gzipSync(block))].map(framed);
  const body = Buffer.concat([Buffer.from("mesolite-backup 1\n"), Buffer.alloc(6), ...frames]);
  body.writeUIntBE(body.length + 32, 18, 6);
  return Buffer.concat([body, createHash("sha256").update(body).digest()]);
}

function record(section: number, key: string, valueBytes: number): Buffer {
  return Buffer.concat([Buffer.of(section), framed(Buffer.from(key)), framed(Buffer.alloc(valueBytes))]);
}

test.each([
  ["it has too many records", () => archiveOf([Buffer.alloc(8 * 2 ** 20, record(1, "key", 0))])],
  ["a block is too small", () => archiveOf([record(1, "a", 0), record(1, "b", 0)])],
  ["its header is too large", () => archiveOf([], "k".repeat(100_000))],
  ["its cluster state is too large", () => archiveOf([record(0, "state", 3 * 2 ** 20)])],
])("an archive that would exhaust the daemon's memory or time is rejected: %s", async (problem, archive) => {
  await expect(decodeArchive(archive())).rejects.toThrow(problem);
});
