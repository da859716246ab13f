import { expect, test } from "vitest";
import { lineFinder } from "./line-finder.ts";

test.each([
  ["", false, ["one", "", "Two two", "größe"]],
  ["wo", false, ["Two two"]],
  ["öß", false, ["größe"]],
  ["^t", true, ["Two two"]],
  ["e$", false, ["one", "größe"]],
  ["one\\s+Two", false, []],
])("%j (ignoring case: %s) finds %j", async (pattern, ignoreCase, lines) => {
  const block = Buffer.from("one\n\nTwo two\ngröße");
  // On a busy machine, any pattern can miss its time limit.
  await expect
    .poll(() =>
      lineFinder(pattern, ignoreCase)
        .find(block)
        ?.map((span) => block.toString("utf8", ...span)),
    )
    .toEqual(lines);
});

test("gives up on a pattern that would take years", () => {
  expect(lineFinder("(a+)+b").find(Buffer.from("a".repeat(100)))).toBeUndefined();
});
