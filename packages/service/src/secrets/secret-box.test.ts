import { chmodSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SecretBox } from "./secret-box.ts";
import { loadOrCreateSecretKey, parseSecretKeys, readSecretKey, reloadingSecretKey } from "./secret-key-file.ts";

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

test("follows a rotation in the key file, and never drops the key in use", async () => {
  const path = join(directory(), "key");
  const [oldKey, newKey] = [Buffer.alloc(32, "{"), Buffer.alloc(32, 2)];
  const [old, next, a, b] = [new SecretBox(oldKey), new SecretBox(newKey), oldKey.toString("base64"), newKey.toString("base64")];
  const { log, warnings } = logged();
  writeFileSync(path, oldKey, { mode: 0o600 });
  const box = reloadingSecretKey(path, { ...log, error: log.warn });
  const status = () => [box.keyId, box.verify("x", old.sign("x")), box.verify("x", next.sign("x"))];
  writeFileSync(path, JSON.stringify({ keys: [b] }));
  await expect.poll(() => warnings).toEqual([expect.stringContaining("the key in use")]);
  expect(status()).toEqual([old.keyId, true, false]);
  writeFileSync(path, JSON.stringify({ keys: [a, b] }));
  await expect.poll(status).toEqual([old.keyId, true, true]);
  writeFileSync(path, JSON.stringify({ keys: [b], retired: [a] }));
  await expect.poll(status).toEqual([next.keyId, false, true]);
  expect([box.decrypt(old.encrypt(value)), next.decrypt(box.encrypt(value))]).toEqual([value, value]);
  for (const text of ["{}", '{"keys":[]}', '{"keys":["x"]}', `{"keys":[${a}]}`, `{"keys":["${a}"],"retierd":[]}`])
    expect(() => parseSecretKeys(Buffer.from(text))).toThrow(/^expected .* Base64$/);
});
