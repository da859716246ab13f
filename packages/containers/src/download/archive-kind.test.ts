import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { archiveKind } from "./archive-kind.ts";

/** Builds a pre-POSIX tar header, which has a checksum but no magic number. */
function oldTarHeader(): Buffer {
  const header = Buffer.alloc(512);
  header.write("file");
  const sum = header.reduce((total, byte) => total + byte, 8 * 32);
  header.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148);
  return header;
}

test.each([
  ["empty", Buffer.alloc(0)],
  ["zip", Buffer.from("PK\x03\x04…")],
  ["zip", Buffer.from("PK\x05\x06")],
  ["gzip", gzipSync("x")],
  ["bzip2", Buffer.from("BZh9")],
  ["xz", Buffer.from("fd377a585a0000", "hex")],
  ["zstd", Buffer.from("28b52ffd00", "hex")],
  ["tar", oldTarHeader()],
  ["tar", Buffer.alloc(512)],
  ["unknown", Buffer.alloc(511)],
  ["unknown", Buffer.from("#!/bin/sh\n".padEnd(512))],
  ["unknown", Buffer.from("B")],
])("%s", (kind, head) => {
  expect(archiveKind(head)).toBe(kind);
});
