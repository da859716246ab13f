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
  const encrypted = box.encrypt(value, "db");
  expect(box.decrypt(encrypted, "db")).toEqual(value);
  expect(Buffer.from(encrypted).includes(value)).toBe(false);
  expect(box.encrypt(value, "db")).not.toEqual(encrypted);
  const changed = Buffer.from(encrypted);
  changed[changed.length - 1]! ^= 1;
  for (const bytes of [changed, encrypted.subarray(0, 10), Buffer.alloc(0)]) expect(box.decrypt(bytes, "db")).toBeUndefined();
  expect(box.decrypt(encrypted, "other")).toBeUndefined();
  expect(SecretBox.ofThisProcess().decrypt(encrypted, "db")).toBeUndefined();
});

test("creates a key once, readable only by its user", () => {
  const dir = directory();
  const { log, warnings } = logged();
  const path = join(dir, "secret.key");
  const made = loadOrCreateSecretKey(path, log);
  expect(loadOrCreateSecretKey(path, log).keyId).toBe(made.keyId);
  expect([statSync(path).mode & 0o777, readdirSync(dir), warnings]).toEqual([0o600, ["secret.key"], []]);
  chmodSync(path, 0o644);
  expect(readSecretKey(path, log).decrypt(made.encrypt(value))).toEqual(value);
  expect(warnings).toEqual([expect.stringContaining(`chmod 600 ${path}`)]);
});

test("rejects a key file of the wrong length", () => {
  const path = join(directory(), "key");
  writeFileSync(path, "hunter2");
  expect(() => readSecretKey(path, logged().log)).toThrow(/^the key must be 32 bytes long, but the file has 7 bytes\./);
});
