import { expect, test } from "vitest";
import { oneLine } from "./one-line.ts";

test.each([
  ["two\r\nlines\t and   blanks ", "two lines and blanks"],
  ["\u001b[31mred\u001b[0m\u0000", "[31mred [0m"],
  ["right \u202eto left", "right to left"],
  ["é→😀", "é→😀"],
  [" a", "a"],
  ["a ", "a"],
  ["a  b", "a b"],
  ["a\u007fb", "a b"],
  ["", ""],
])("converts %j to %j", (text, line) => {
  expect(oneLine(text)).toBe(line);
});

test("truncates long text without splitting a character", () => {
  expect(oneLine("abcdef", 4)).toBe("abc…");
  expect(oneLine("ab😀def", 4)).toBe("ab😀…");
  expect(oneLine("x".repeat(10_000_000))).toHaveLength(500);
});
