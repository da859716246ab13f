import { expect, test } from "vitest";
import { decodeText } from "./decode-text.ts";

const text = '{\n  "PASSWORD": "clé"\n}';
const utf16 = Buffer.from(`\uFEFF${text}`, "utf16le");

test.each([
  ["UTF-8", Buffer.from(text)],
  ["UTF-8 with a byte-order mark", Buffer.from(`\uFEFF${text}`)],
  ["UTF-16 with a byte-order mark", utf16],
  ["UTF-16, the other byte first", Buffer.from(utf16).swap16()],
  ["UTF-16 without a mark", utf16.subarray(2)],
  ["UTF-16 without a mark, the other byte first", Buffer.from(utf16).swap16().subarray(2)],
])("decodes %s", (_name, bytes) => {
  expect(decodeText(bytes)).toEqual({ ok: true, value: text });
});

test("decodes Latin-1 if it is declared, and otherwise rejects it with the error position", () => {
  const latin1 = Buffer.from(text, "latin1");
  expect(decodeText(latin1, "ISO-8859-1")).toEqual({ ok: true, value: text });
  expect(decodeText(latin1)).toMatchObject({
    ok: false,
    error: expect.stringMatching(/^line 2, column 18: .*"cl.*save it as UTF-8/),
  });
});

test("reports an unknown character set by name", () => {
  expect(decodeText(Buffer.from(text), "klingon")).toMatchObject({ ok: false, error: expect.stringContaining("klingon") });
});

test("detects UTF-16 that curl -d truncated to one character", () => {
  expect(decodeText(utf16.subarray(0, 3))).toMatchObject({ ok: false, error: expect.stringContaining("--data-binary") });
});

test("the error quotes the text unless it is secret", () => {
  const bytes = Uint8Array.from("s3cret\xe9", (character) => character.charCodeAt(0));
  expect(decodeText(bytes)).toEqual({ ok: false, error: expect.stringContaining("s3cret") });
  expect(decodeText(bytes, undefined, { isSecret: true })).toEqual({ ok: false, error: expect.not.stringContaining("s3cret") });
});
