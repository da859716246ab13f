import * as fc from "fast-check";
import { expect, test } from "vitest";
import { lineFinder } from "./line-finder.ts";

function found(pattern: string, ignoreCase: boolean, block: Buffer): string[] | undefined {
  const finder = lineFinder(pattern, ignoreCase);
  // On a busy machine, any pattern can miss its time limit.
  for (let attempt = 0; attempt < 10; attempt++) {
    const spans = finder.find(block);
    if (spans) return spans.map((span) => block.toString("utf8", ...span));
  }
  return undefined;
}

test.each([
  ["", false, ["one", "", "Two two", "größe"]],
  ["wo", false, ["Two two"]],
  ["öß", false, ["größe"]],
  ["^t", true, ["Two two"]],
  ["e$", false, ["one", "größe"]],
  ["one\\s+Two", false, []],
  ["one(?!\\s)", false, ["one"]],
  ["^$", false, [""]],
])("%j (ignoring case: %s) finds %j", (pattern, ignoreCase, lines) => {
  expect(found(pattern, ignoreCase, Buffer.from("one\n\nTwo two\ngröße"))).toEqual(lines);
});

test.each([
  ["échec", "Échec du paiement"],
  ["ОШИБКА", "Ошибка диска"],
  ["οδοσ", "ΟΔΟΣ οδος"],
  ["Gr[öo]ße", "Größe"],
  ["^.{2}$", "错😀"],
  ["^\\p{Script=Han}+$", "错误"],
  ["^back.soon$", "Back\u2028soon"],
  ["failed$", "failed\r"],
  ['{"a"\\:\\-1', '{"a":-1}'],
])("%j finds %j after bytes that are not UTF-8", (pattern, line) => {
  const block = Buffer.concat([Buffer.from([0xff, 0xff, 0xe4, 0xb8, 0x0a]), Buffer.from(`über\n${line}\nlast\n`)]);
  expect(found(pattern, true, block)).toEqual([line]);
});

test("finds the lines that the expression matches one by one", async () => {
  const textOf = (parts: string): fc.Arbitrary<string> =>
    fc.array(fc.constantFrom(...parts.split(" ")), { maxLength: 7 }).map((chosen) => chosen.join(""));
  const pattern = textOf(String.raw`a b é É 😀 . \. \| \s \x61 \u0062 \1 [ab|] [^a] (a|b) (?!a) (?<!\s) | * + ? {0} {1,2} ^ $`);
  await fc.assert(
    fc.property(pattern, fc.boolean(), textOf("a b ab é É 😀 . | \n \n"), (source, ignoreCase, text) => {
      let expression: RegExp;
      try {
        expression = new RegExp(source, ignoreCase ? "iu" : "u");
      } catch {
        return;
      }
      const lines = text.split("\n").filter((line) => expression.test(line));
      expect(found(source, ignoreCase, Buffer.from(`${text}\n`))).toEqual(lines);
    }),
    { numRuns: 500 },
  );
});

test("finds lines throughout a large block", () => {
  const lines = Array.from({ length: 9_000 }, (_, i) => `Größe ${i}`);
  expect(found("ÖßE \\d*77$", true, Buffer.from(lines.join("\n")))).toEqual(lines.filter((line) => line.endsWith("77")));
});

test("a long line without the pattern's text costs no backtracking", () => {
  expect(found(".*error|\\w+ failed", true, Buffer.from(`${"a".repeat(150_000)}\nan error`))).toEqual(["an error"]);
});

test("gives up on a pattern that would take years", () => {
  expect(lineFinder("(a+)+b").find(Buffer.from(`${"a".repeat(100)} b`))).toBeUndefined();
});
