import { expect, test } from "vitest";
import { readNewLines, type Source, sourcesOf } from "./follow-instances.ts";
import type { LogLine } from "./line-queue.ts";

const instance = (start: string, stagedAt: string) => ({
  id: `web.instance-${start}-4e7e-401e-a804-1f1b1887f774._app.1`,
  host: "a",
  slaveId: "S0",
  state: "TASK_RUNNING",
  stagedAt,
});
const colours = new RegExp(`${String.fromCharCode(27)}\\[[\\d;]*m`, "g");
const plain = (lines: readonly LogLine[]): string[] => lines.map(({ text }) => text.replaceAll(colours, "").slice(0, -1));
const { signal } = new AbortController();

/** A log in which the line that starts at offset N was written N seconds after `startMs`. */
function sourceOf(content: () => string, startMs?: number): Source {
  const [found] = sourcesOf([instance("4e7e0a1c", "1")], "F");
  const read = async (_path: string, offset: number) => {
    if (offset === -1) return { offset: content().length, data: "" };
    const data = content().slice(offset);
    const times =
      startMs === undefined ? undefined : [...data.matchAll(/^./gm)].map(({ index }) => startMs + (offset + index) * 1000);
    return { offset, data, ...(times && { times }) };
  };
  return { ...found!, files: { ...found!.files, read } };
}

test("reads the last lines of a file first, then appended lines, and returns only complete lines", async () => {
  let content = "1\n2\n3\nhal";
  const source = sourceOf(() => content);
  const read = async () => plain(await readNewLines(source, { maxLines: 2, isComplete: false }, signal));
  expect(await read()).toEqual(["         4e7e0a1c.1 2", "         4e7e0a1c.1 3"]);
  expect(await read()).toEqual([]);
  content += "f\n";
  expect(await read()).toEqual([expect.stringMatching(/^\d\d:\d\d:\d\d 4e7e0a1c\.1 half$/)]);
});

test("a line has the time of its first byte, with the date if that is not today", async () => {
  let content = "1\nhal";
  const startMs = new Date(2020, 0, 5, 10).getTime();
  const source = sourceOf(() => content, startMs);
  await readNewLines(source, { maxLines: 2, isComplete: false }, signal);
  content += "f\nend";
  const lines = await readNewLines(source, { maxLines: 2, isComplete: true }, signal);
  expect(lines.map(({ timeMs }) => timeMs)).toEqual([startMs + 2000, startMs + 7000]);
  expect(plain(lines)).toEqual([
    expect.stringMatching(/5.*10:00:02 4e7e0a1c\.1 half$/),
    expect.stringMatching(/10:00:07 \S+ end$/),
  ]);
});

test("follows both log files of the newest instances when there are many", () => {
  const many = Array.from({ length: 20 }, (_, i) => instance(`4e7e0a${i + 10}`, String(i + 10)));
  const names = sourcesOf(many, "F").map(({ name }) => name);
  expect([names.length, names[0], names[1], names.at(-1)]).toEqual([24, "4e7e0a29.1", "4e7e0a29.1", "4e7e0a18.1"]);
});
