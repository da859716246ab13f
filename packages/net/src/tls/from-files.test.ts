import { readFileSync, rmSync } from "node:fs";
import { expect, test } from "vitest";
import { openLab } from "../../test/lab.ts";
import { FromFiles } from "./from-files.ts";

test("what files make is made again when they change, and stays while they are no good", () => {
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
  expect(after(999)).toBe(1); // Nobody looks twice a second.
  expect(after(1)).toBe(22);
  write("number", "half");
  expect(after(1_000)).toBe(22);
  expect(notes).toEqual([`${file}: reloaded after a change`]); // Somebody may be copying.
  expect(after(1_000) + after(1_000)).toBe(44);
  expect(notes.slice(1)).toEqual(["! no number. The previously loaded files remain in use"]);
  rmSync(file);
  expect(after(1_000)).toBe(22);
  write("number", "333");
  expect(after(1_000)).toBe(333);
});
