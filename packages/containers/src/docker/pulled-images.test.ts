import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { PulledImages } from "./pulled-images.ts";

function setUp() {
  const directory = mkdtempSync(`${tmpdir()}/pulled-images-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const log = [];
  return { directory, log, open: (name) => new PulledImages(`${directory}/${name}`, (message) => log.push(message)) };
}

test.each(["", "null", '{"version":2,"images":[]}', '{"version":1,"images":[null]}'])(
  "sets the unreadable record %j aside",
  (text) => {
    const { directory, log, open } = setUp();
    writeFileSync(`${directory}/images`, text);
    expect(open("images").list()).toEqual([]);
    expect(log).toEqual([expect.stringContaining("will not be removed")]);
    expect(readFileSync(`${directory}/images.unreadable`, "utf8")).toBe(text);
  },
);

test("repeats a failed write, and lists the least recently launched image first", async () => {
  const { directory, log, open } = setUp();
  const images = open("later/images");
  images.set({ id: "b", tags: [], launchedMs: 2 });
  images.set({ id: "a", tags: ["a:1"], launchedMs: 1 });
  await images.save();
  expect([existsSync(`${directory}/later`), log]).toEqual([false, [expect.stringContaining("Cannot write")]]);
  mkdirSync(`${directory}/later`);
  await images.save();
  expect(
    open("later/images")
      .list()
      .map(({ id }) => id),
  ).toEqual(["a", "b"]);
});
