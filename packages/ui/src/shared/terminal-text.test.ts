import { expect, test } from "vitest";
import { plain, terminalPieces } from "./terminal-text.ts";

const pieces = (line: string) => terminalPieces(line, plain).pieces.map(({ text, style }) => [text, style]);

test("converts colour codes to styles that carry over to the next line", () => {
  expect(pieces("a \u001b[1;31mred\u001b[0m b")).toEqual([
    ["a ", {}],
    ["red", { isBold: true, colour: 1 }],
    [" b", {}],
  ]);
  const { after } = terminalPieces("\u001b[32mgreen", plain);
  expect(terminalPieces("still", after).pieces).toEqual([{ text: "still", style: { colour: 2 } }]);
  expect(pieces("\u001b[38;5;196mx\u001b[38;2;0;0;250my")).toEqual([
    ["x", { colour: 9 }],
    ["y", { colour: 12 }],
  ]);
});

test("strips cursor and title sequences, and keeps only the last state of a progress bar", () => {
  expect(pieces("\u001b]0;title\u0007\u001b[2K\u001b[1Adone\u001b(B")).toEqual([["done", {}]]);
  expect(pieces("10 %\r50 %\r100 %\r")).toEqual([["100 %", {}]]);
  expect(pieces("")).toEqual([["", {}]]);
});

test("treats everything else in a line as plain text", () => {
  expect(pieces('<img src=x onerror="alert(1)"> [31m')).toEqual([['<img src=x onerror="alert(1)"> [31m', {}]]);
});
