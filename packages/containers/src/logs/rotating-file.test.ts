import * as fs from "node:fs";
import { tmpdir } from "node:os";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { decodeLogTimes, parseLogIndex } from "@mesolite/base";
import { keptOutput } from "../../test/task-output.ts";
import { RotatingFile } from "./rotating-file.ts";

function newSandbox(rotatedFiles = 2) {
  const root = fs.mkdtempSync(`${tmpdir()}/mesolite-rotation-`);
  const sandboxDir = `${root}/sandbox`;
  fs.mkdirSync(sandboxDir);
  const target = { sandboxDir, sandboxInode: fs.statSync(sandboxDir).ino };
  const drops: string[] = [];
  const file = new RotatingFile(target, "stdout", { maxBytes: 10, rotatedFiles }, (reason) => drops.push(reason));
  onTestFinished(() => {
    file.close();
    fs.rmSync(root, { recursive: true });
  });
  const path = (name: string): string => `${sandboxDir}/${name}`;
  const read = (name: string): string => fs.readFileSync(path(name), "latin1");
  const write = (text: string): void => file.write(Buffer.from(text, "latin1"));
  const offsets = (): number[] => parseLogIndex(read(".stdout.index")).map(({ offset }) => offset);
  return { root, sandboxDir, file, drops, path, read, write, offsets };
}

test("for any writes, the files hold the end of the stream, none exceeds the limit, and the index gives their offsets", async () => {
  const chunk = fc.string({ unit: fc.constantFrom("a", "\xe9", "\n"), maxLength: 25 });
  const property = fc.property(fc.array(fc.tuple(chunk, fc.boolean())), fc.nat(3), (writes, rotatedFiles) => {
    const { sandboxDir, file, path, read, write, offsets } = newSandbox(rotatedFiles);
    const first = "0123456789-";
    write(first);
    for (const [text, isReopened] of writes) {
      write(text);
      if (isReopened) file.close();
    }
    const all = first + writes.map(([text]) => text).join("");
    const starts = offsets().slice(0, rotatedFiles + 1);
    expect(keptOutput(sandboxDir)).toBe(all.slice(starts.at(-1)));
    for (const [position, start] of starts.entries()) {
      const name = position === 0 ? "stdout" : `stdout.${position}`;
      expect(read(name)).toBe(all.slice(start, starts[position - 1]));
      expect(fs.statSync(path(name)).size).toBeLessThanOrEqual(10);
    }
  });
  await fc.assert(property, { numRuns: 40 });
});

test("a file ends after a whole line, unless the line is too long for that", () => {
  const { read, write } = newSandbox(3);
  for (const text of ["one\ntwo\n", "three\n", "a long long line\n"]) write(text);
  expect(["stdout.3", "stdout.2", "stdout.1", "stdout"].map(read)).toEqual(["one\ntwo\n", "three\n", "a long lon", "g line\n"]);
});

test("a rotation that was interrupted is completed", () => {
  const { sandboxDir, file, path, read, write, offsets } = newSandbox();
  write("aaaaaaaaaabbbbbbbbbb");
  file.close();
  // Recreate the state after the index was written and the older file was moved.
  fs.writeFileSync(path(".stdout.next"), "");
  const next = { inode: fs.statSync(path(".stdout.next")).ino, offset: 20 };
  fs.writeFileSync(path(".stdout.index"), JSON.stringify([next, ...parseLogIndex(read(".stdout.index"))]));
  fs.renameSync(path("stdout.1"), path("stdout.2"));
  write("c");
  expect([keptOutput(sandboxDir), offsets()]).toEqual(["aaaaaaaaaabbbbbbbbbbc", [20, 10, 0]]);
});

test("a file that the task has removed is created again, and its offsets continue", () => {
  const { path, read, write, offsets } = newSandbox();
  write("old\n");
  fs.rmSync(path("stdout"));
  write("new\n");
  expect([read("stdout"), offsets()]).toEqual(["new\n", [4, 0]]);
});

test.each([
  ["symbolic", fs.symlinkSync],
  ["hard", fs.linkSync],
])("%s links in the sandbox are replaced, and their target is not written", (_name, link) => {
  const { root, sandboxDir, path, write } = newSandbox();
  fs.writeFileSync(`${root}/outside`, "untouched");
  for (const name of ["stdout", "stdout.1", "stdout.2", ".stdout.next", ".stdout.index", ".stdout.index.next", ".stdout.times"])
    link(`${root}/outside`, path(name));
  write("a".repeat(25));
  expect([fs.readFileSync(`${root}/outside`, "utf8"), keptOutput(sandboxDir)]).toEqual(["untouched", "a".repeat(25)]);
});

test("nothing is written through a link that has replaced the sandbox, and the loss is reported afterwards", () => {
  const { root, sandboxDir, drops, write } = newSandbox(20);
  fs.mkdirSync(`${root}/outside`);
  fs.renameSync(sandboxDir, `${root}/moved`);
  fs.symlinkSync(`${root}/outside`, sandboxDir);
  write("lost");
  write("too");
  expect([fs.readdirSync(`${root}/outside`), drops]).toEqual([[], ["the sandbox directory was replaced"]]);
  fs.rmSync(sandboxDir);
  fs.renameSync(`${root}/moved`, sandboxDir);
  write("kept");
  expect(keptOutput(sandboxDir)).toBe("mesolite: 7 bytes of output were dropped here (the sandbox directory was replaced)\nkept");
});

test("the times of the writes are recorded next to the log, with offsets that continue across rotations and restarts", () => {
  const { sandboxDir, file, path } = newSandbox();
  expect(fs.readdirSync(sandboxDir)).toEqual([]);
  file.write(Buffer.from("one\n"), 1000);
  file.write(Buffer.from("two\n"), 1000);
  file.write(Buffer.from("three\n"), 2000);
  file.close();
  fs.appendFileSync(path(".stdout.times"), "torn");
  file.write(Buffer.from("four\n"), 1_800_000_000_000);
  expect(keptOutput(sandboxDir)).toBe("one\ntwo\nthree\nfour\n");
  expect(decodeLogTimes(fs.readFileSync(path(".stdout.times")))).toEqual([
    { offset: 0, timeMs: 1000 },
    { offset: 8, timeMs: 2000 },
    { offset: 14, timeMs: 1_800_000_000_000 },
  ]);
});

test("only the newest times are kept, in two files of limited size", () => {
  const { file, path } = newSandbox(0);
  for (let timeMs = 0; timeMs < 700; timeMs++) file.write(Buffer.from("a"), timeMs);
  const files = [".stdout.times.1", ".stdout.times"].map((name) => fs.readFileSync(path(name)));
  expect(files.map(({ length }) => length <= 4096)).toEqual([true, true]);
  expect(decodeLogTimes(Buffer.concat(files))).toEqual(
    Array.from({ length: 359 }, (_, index) => ({ offset: 341 + index, timeMs: 341 + index })),
  );
});

test("output is written even if its times cannot be", () => {
  const { drops, path, read, write } = newSandbox();
  fs.mkdirSync(path(".stdout.times"));
  write("kept\n");
  expect([read("stdout"), drops]).toEqual(["kept\n", []]);
});
