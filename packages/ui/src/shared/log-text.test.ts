import * as fc from "fast-check";
import { expect, test } from "vitest";
import { appendText, lineText, linesWith, noText } from "./log-text.ts";

const linesOf = (log: typeof noText): string[] => [...log.blocks.flatMap(({ lines }) => lines.map(lineText)), log.rest];

test("produces the same lines however a log is split into chunks", async () => {
  const line = fc.string({ unit: fc.constantFrom("a", "b", " ") });
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 600 }), fc.array(fc.nat(2_000)), (lines, cuts) => {
      const text = lines.join("\n");
      const at = [0, ...cuts.map((cut) => cut % (text.length + 1)).sort((a, b) => a - b), text.length];
      const pieces = at.slice(1).map((end, i) => text.slice(at[i], end));
      const whole = pieces.reduce((log, piece) => appendText(log, piece), noText);
      expect(linesOf(whole).join("\n")).toBe(text);
      expect(whole.blocks.every(({ from }, i) => from === i * 200)).toBe(true);
    }),
  );
});

test("reuses unchanged blocks and drops the oldest ones", () => {
  const log = appendText(noText, "x\n".repeat(450));
  const more = appendText(log, "Error: y\n");
  expect(more.blocks.slice(0, 2).every((block, i) => block === log.blocks[i])).toBe(true);
  expect(linesWith(more, "error")).toEqual([450]);
  expect(appendText(log, "z\n".repeat(50_000)).blocks).toHaveLength(100);
});

test("limits the line length for a file without line breaks", () => {
  const log = Array.from({ length: 50 }, () => "x".repeat(1_000)).reduce((all, piece) => appendText(all, piece), noText);
  expect(Math.max(...linesOf(log).map(({ length }) => length))).toBeLessThanOrEqual(20_000);
});
