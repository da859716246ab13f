import { chmodSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SecretBox } from "./secret-box.ts";
import { loadOrCreateSecretKey, readSecretKey } from "./secret-key-file.ts";

const value = Buffer.from("correct horse");

function directory(): string {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-key-"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

function logged() {
  const warnings: string[] = [];
  const log = { error: () => {}, warn: (text: string) => void warnings.push(text), info: () => {}, debug: () => {} };
  return { log, warnings };
}

test("decrypts only what it has encrypted", () => {
  const box = SecretBox.ofThisProcess();
  const closed = box.close(value, "db");
  expect(box.open(closed, "db")).toEqual(value);
  expect(Buffer.from(closed).includes(value)).toBe(false);
  expect(box.close(value, "db")).not.toEqual(closed);
  const changed = Buffer.from(closed);
  changed[changed.length - 1]! ^= 1;
  for (const bytes of [changed, closed.subarray(0, 10), Buffer.alloc(0)]) expect(box.open(bytes, "db")).toBeUndefined();
  expect(box.open(closed, "other")).toBeUndefined();
  expect(SecretBox.ofThisProcess().open(closed, "db")).toBeUndefined();
});

test("creates a key once, readable only by its user", () => {
  const dir = directory();
  const { log, warnings } = logged();
  const path = join(dir, "secret.key");
  const made = loadOrCreateSecretKey(path, log);
  expect(loadOrCreateSecretKey(path, log).keyId).toBe(made.keyId);
  expect([statSync(path).mode & 0o777, readdirSync(dir), warnings]).toEqual([0o600, ["secret.key"], []]);
  chmodSync(path, 0o644);
  expect(readSecretKey(path, log).open(made.close(value))).toEqual(value);
  expect(warnings).toEqual([expect.stringContaining(`chmod 600 ${path}`)]);
});

test("rejects a key file of the wrong length", () => {
  const path = join(directory(), "key");
  writeFileSync(path, "hunter2");
  expect(() => readSecretKey(path, logged().log)).toThrow(/^the key must be 32 bytes long, but the file has 7 bytes\./);
});
