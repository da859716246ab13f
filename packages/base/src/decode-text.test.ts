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
])("%s is read", (_name, bytes) => {
  expect(decodeText(bytes)).toEqual({ ok: true, value: text });
});

test("Latin-1 is read when it is declared, else refused with the place", () => {
  const latin1 = Buffer.from(text, "latin1");
  expect(decodeText(latin1, "ISO-8859-1")).toEqual({ ok: true, value: text });
  expect(decodeText(latin1)).toMatchObject({
    ok: false,
    error: expect.stringMatching(/^line 2, column 18: .*"cl.*save it as UTF-8/),
  });
});

test("an unknown character set is named", () => {
  expect(decodeText(Buffer.from(text), "klingon")).toMatchObject({ ok: false, error: expect.stringContaining("klingon") });
});

test("of UTF-16 curl -d sends no more than one character", () => {
  expect(decodeText(utf16.subarray(0, 3))).toMatchObject({ ok: false, error: expect.stringContaining("--data-binary") });
});

test("the error quotes the text unless it is secret", () => {
  const bytes = Uint8Array.from("s3cret\xe9", (character) => character.charCodeAt(0));
  expect(decodeText(bytes)).toEqual({ ok: false, error: expect.stringContaining("s3cret") });
  expect(decodeText(bytes, undefined, { isSecret: true })).toEqual({ ok: false, error: expect.not.stringContaining("s3cret") });
});
