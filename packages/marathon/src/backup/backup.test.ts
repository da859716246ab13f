import { decodeUtf8, encodeUtf8 } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { BackupReader, backupText } from "./backup-lines.ts";
import { readPendingBackup } from "./pending-backup.ts";

const contents = new Map([
  ["versions/web/2026-01-31T08:05:09.250Z", encodeUtf8('{"id":"/web","cmd":"a\\nb"}')],
  ["apps/web", encodeUtf8('{"id":"/web","cpus":0.1}')],
  ["packed", new Uint8Array([0, 255, 10])],
  ["spaced", encodeUtf8('{ "kept": 1.0 }')],
  ["errand", encodeUtf8('{"backup":"/b/x"}')],
]);

const backupLines = (store: typeof contents): string[] => [...backupText(store)].join("").trimEnd().split("\n");

function read(lines: Iterable<string>) {
  const reader = new BackupReader();
  for (const line of lines) reader.take(`${line}\n`);
  return reader.end();
}

describe("a backup", () => {
  test("preserves every byte except the pending backup request, and is human-readable", () => {
    const lines = backupLines(contents);
    expect(lines[1]).toBe('{"key":"apps/web","json":{"id":"/web","cpus":0.1}}');
    const kept = [...contents].filter(([key]) => key !== "errand").sort(([a], [b]) => (a < b ? -1 : 1));
    const found = read(lines);
    expect(found.ok && [...found.value]).toEqual(kept);
  });

  test("with a large value is written and read in small chunks", () => {
    const text = JSON.stringify("é".repeat(300_001));
    const reader = new BackupReader();
    const chunks = [...backupText(new Map([["large", encodeUtf8(text)]]))];
    expect(chunks.every((chunk) => chunk.length < 2 ** 18 && reader.take(chunk))).toBe(true);
    const found = reader.end();
    expect(found.ok && decodeUtf8(found.value.get("large") ?? new Uint8Array()) === text).toBe(true);
  });

  test.each([
    ["not a backup", ["{}"], /not a Mesolite Marathon backup/],
    ["from a later release", backupLines(new Map([["format", encodeUtf8("999")]])), /has format 999, but this version/],
    ["empty", [], /truncated/],
    ["truncated", backupLines(contents).slice(0, 3), /truncated/],
    ["missing a line", backupLines(contents).filter((_, i) => i !== 2), /^line \d+ is invalid/],
    ["followed by extra data", [...backupLines(contents), "{}"], /^line \d+ is invalid/],
  ])("is rejected when it is %s", (_, lines, message) => {
    const found = read(lines);
    expect(found.ok ? "read" : found.error).toMatch(message);
  });
});

test.each([
  ["file:///b/x", { backup: "/b/x" }],
  ["file:/b/x", { backup: "/b/x" }],
  ["file:///b/../etc/passwd", /expected file:\/\/\/DIRECTORY\/FILE/],
  ["file:///b/c/x", /must be in \/b/],
  ["file:///etc/x", /must be in \/b/],
  ["s3://b/x", /expected file:\/\/\/DIRECTORY\/FILE/],
  ["/b/x", /expected file:\/\/\/DIRECTORY\/FILE/],
  ["file:///b/", /expected file:\/\/\/DIRECTORY\/FILE/],
])("DELETE /v2/leader?backup=%s writes only next to --backup_location", (uri, expected) => {
  const request = readPendingBackup({ backup: [uri] }, "/b/location");
  if (expected instanceof RegExp) expect(request.ok ? "taken" : request.error).toMatch(expected);
  else expect(request).toEqual({ ok: true, value: expected });
  expect(readPendingBackup({ backup: [uri] }, undefined).ok).toBe(false);
});
