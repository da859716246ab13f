import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { print } from "./print.ts";

async function printed(content: string | Uint8Array): Promise<string> {
  const to = new PassThrough();
  await print(content, to);
  return String(to.read());
}

test("text keeps its lines, tabs and letters, and control characters become visible", async () => {
  expect(await printed("é\t中 👩‍💻\r\nnext\n")).toBe("é\t中 👩‍💻\nnext\n");
  expect(await printed("\u001b]0;title\u0007 \u009b2J \r \u202e")).toBe(String.raw`\u001b]0;title\u0007 \u009b2J \u000d \u202e`);
});

test("printed JSON has the same value", async () => {
  const value = { name: "\u001b\u007f\u009b\\\u202e\r\n" };
  const text = await printed(JSON.stringify(value));
  expect(text).toMatch(/^[ -~]+$/);
  expect(JSON.parse(text)).toEqual(value);
});

test("bytes are printed unchanged", async () => {
  expect(await printed(Buffer.from("\u001b[31m\r"))).toBe("\u001b[31m\r");
});

test("commands write only through print.ts, apart from the usage and version texts", () => {
  const source = join(import.meta.dirname, "..");
  const files = readdirSync(source, { recursive: true, encoding: "utf8" }).filter((name) => /(?<!\.test)\.ts$/.test(name));
  const writes = /\bstd(out|err)\.write\(|\bto\.write\(|\bconsole\./;
  expect(files.filter((name) => writes.test(readFileSync(join(source, name), "utf8"))).toSorted()).toEqual([
    "mesolite.ts",
    "terminal/print.ts",
  ]);
});
