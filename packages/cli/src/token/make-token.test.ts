import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readOperatorToken } from "@mesolite/http-api";
import { parseTokenKeys } from "@mesolite/net";
import { afterAll, expect, test } from "vitest";
import { makeToken } from "./make-token.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-token-"));
afterAll(() => rmSync(dir, { recursive: true }));
const key = join(dir, "key");
const secret = Buffer.alloc(32, 7);
writeFileSync(key, secret);
const usual = { expires: "8h", key, audience: "mesolite" };
const nowMs = 1_700_000_000_000;
const hourSec = 3_600;

test.each([
  ["8h", 8 * hourSec],
  ["8hrs", 8 * hourSec],
  ["90 d", 90 * 24 * hourSec],
  ["30mins", hourSec / 2],
  ["1.5m", 90],
])("a token with --expires=%s is valid for that long", (expires, sec) => {
  const token = makeToken("ann", { ...usual, expires }, nowMs);
  const keys = parseTokenKeys(secret);
  const at = (afterSec: number) => keys.ok && readOperatorToken(token, keys.value, "mesolite", nowMs / 1_000 + afterSec);
  expect([at(sec), at(sec + 60)]).toEqual([
    { ok: true, value: "ann" },
    { ok: false, error: "has expired" },
  ]);
});

test.each([
  ["", usual, /^Specify the principal/],
  ["ann", { ...usual, expires: "8" }, /^--expires=8: expected a positive duration, such as 8h/],
  ["ann", { ...usual, expires: "-1h" }, /^--expires=-1h: expected/],
  ["ann", { ...usual, key: "/nowhere" }, /^--key=\/nowhere: cannot read the file: ENOENT/],
  ["ann", { ...usual, key: "/dev/null" }, /^--key=\/dev\/null: the file is empty\. Generate a secret with `head -c 32/],
])("rejects the principal %j with %j", (principal, options, message) => {
  expect(() => makeToken(principal, options, nowMs)).toThrow(message);
});
