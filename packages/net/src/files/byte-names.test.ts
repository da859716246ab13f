import * as fc from "fast-check";
import { expect, test } from "vitest";
import { bytesOfText, textOfBytes } from "./byte-names.ts";

const bytes = (...parts: (string | number)[]): string =>
  Buffer.concat(parts.map((part) => (typeof part === "number" ? Buffer.from([part]) : Buffer.from(part)))).toString("latin1");

test.each(["plain.txt", "é→😀", "a\nb%#?\"' \u202e", "\u{10FE7F}"])("leaves the UTF-8 name %j unchanged", (name) => {
  expect(textOfBytes(bytes(name))).toBe(name);
});

test("encodes invalid bytes as private-use characters and keeps the valid characters", () => {
  expect(textOfBytes(bytes("caf", 0xe9, " é", 0xff))).toBe("caf\u{10FEE9} é\u{10FEFF}");
  expect(textOfBytes(bytes(0xe2, 0x82))).toBe("\u{10FEE2}\u{10FE82}");
});

test("distinguishes a real private-use character from the byte that it would encode", () => {
  const literal = textOfBytes(bytes("\u{10FEE9}"));
  expect(literal).not.toBe(textOfBytes(bytes(0xe9)));
  expect(bytesOfText(literal)).toBe(bytes("\u{10FEE9}"));
});

test("every name round-trips, including through JSON and a URL", async () => {
  // Favor UTF-8 lead and continuation bytes.
  const byte = fc.oneof(fc.integer({ min: 1, max: 255 }), fc.constantFrom(0xf4, 0x8f, 0xb8, 0xbb, 0xa9, 0xc3, 0xe2, 0x80));
  await fc.assert(
    fc.property(fc.array(byte), (name) => {
      const text = textOfBytes(bytes(...name));
      const query = new URLSearchParams({ path: JSON.parse(JSON.stringify(text)) as string }).toString();
      expect(bytesOfText(new URLSearchParams(query).get("path") ?? "")).toBe(bytes(...name));
    }),
  );
});
