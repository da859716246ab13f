import { expect, test } from "vitest";
import { nameParts } from "./name-parts.ts";

test.each([
  ["stdout", "stdout"],
  ["été 100% #1?.txt", "été 100% #1?.txt"],
  ["שלום", "שלום"],
  ["a\nb\t", "a[\\n]b[\\t]"],
  ["\u202egpj.exe", "[U+202E]gpj.exe"],
  ["caf\u{10FEE9}", "caf[\\xE9]"],
  ["\u200b", "[U+200B]"],
])("%j is shown as %s", (name, shown) => {
  expect(
    nameParts(name)
      .map(({ text, isPlaceholder }) => (isPlaceholder ? `[${text}]` : text))
      .join(""),
  ).toBe(shown);
});
