import { readFileSync, rmSync } from "node:fs";
import { expect, test } from "vitest";
import { openLab } from "../../test/lab.ts";
import { FromFiles } from "./from-files.ts";

test("reloads the value when the files change, and keeps the old one while they are invalid", () => {
  const { write } = openLab();
  const file = write("number", "1");
  const notes: string[] = [];
  let nowMs = 0;
  const make = (): number => {
    const number = Number(readFileSync(file, "utf8"));
    if (Number.isNaN(number)) throw new Error("no number");
    return number;
  };
  const made = new FromFiles({
    files: [file],
    make,
    log: { info: (line) => notes.push(line), warn: (line) => notes.push(`! ${line}`) },
    nowMs: () => nowMs,
  });
  const after = (ms: number): number => {
    nowMs += ms;
    return made.current;
  };
  write("number", "22");
  expect(after(999)).toBe(1); // The files are checked at most once a second.
  expect(after(1)).toBe(22);
  write("number", "half");
  expect(after(1_000)).toBe(22);
  expect(notes).toEqual([`${file}: reloaded after a change`]); // No warning yet, because a copy may be in progress.
  expect(after(1_000) + after(1_000)).toBe(44);
  expect(notes.slice(1)).toEqual(["! no number. The previously loaded files remain in use"]);
  rmSync(file);
  expect(after(1_000)).toBe(22);
  write("number", "333");
  expect(after(1_000)).toBe(333);
});
