import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readTextFile } from "./read-text-file.ts";

function fileOf(bytes: Uint8Array): string {
  const directory = mkdtempSync(join(tmpdir(), "mesolite-text-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "f"), bytes);
  return join(directory, "f");
}

const text = "rack:é;zone:b\r\n";

test.each([
  ["UTF-8", Buffer.from(text)],
  ["UTF-8 with a byte-order mark", Buffer.from(`\uFEFF${text}`)],
  ["UTF-16, as PowerShell writes it", Buffer.from(`\uFEFF${text}`, "utf16le")],
])("reads a file in %s", (_encoding, bytes) => {
  expect(readTextFile(fileOf(bytes))).toBe(text);
});

test("rejects a legacy encoding and reports the position", () => {
  const path = fileOf(Buffer.from(`mem:1\n${text}`, "latin1"));
  expect(() => readTextFile(path)).toThrow("line 2, column 6: invalid UTF-8 character");
});
