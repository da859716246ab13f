import { spawnSync } from "node:child_process";
import { createSecureContext } from "node:tls";
import { expect, test } from "vitest";
import { freeSecureContext, isChunked } from "./node-internals.ts";
import { makeCa } from "./tls/make-certificates.ts";

test("this Node.js can free a secure context", () => {
  const { certificate: cert, key } = makeCa({ name: "test", from: new Date(0), until: new Date(1e12), keyType: "ec" });
  const context = createSecureContext({ cert, key });
  expect(context.context.getCertificate()).toBeTruthy();
  freeSecureContext(context);
  expect(context.context.getCertificate()).toBeFalsy();
});

test("this V8 knows the flags", () => {
  const flags = [
    "--no-parallel-scavenge",
    "--optimize-for-size",
    "--incremental-marking-soft-trigger=30",
    "--heap-growing-percent=30",
    "--semi-space-growth-factor=1",
    "--wasm-tiering-budget=9",
  ];
  const result = spawnSync(process.execPath, [...flags, "--expose-gc", "-e", "gc({ type: 'minor' })"], { encoding: "utf8" });
  expect(result).toMatchObject({ status: 0, stderr: "" });
});

test("missing members select the fallbacks", () => {
  for (const context of [undefined, {}]) expect(() => freeSecureContext({ context })).not.toThrow();
  expect(isChunked({})).toBe(false);
});
