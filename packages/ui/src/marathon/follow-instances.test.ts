import { expect, test } from "vitest";
import { readNewLines, sourcesOf } from "./follow-instances.ts";

const instance = (start: string, stagedAt: string) => ({
  id: `web.instance-${start}-4e7e-401e-a804-1f1b1887f774._app.1`,
  host: "a",
  slaveId: "S0",
  state: "TASK_RUNNING",
  stagedAt,
});
const colours = new RegExp(`${String.fromCharCode(27)}\\[[\\d;]*m`, "g");
const plain = (text: string): string[] => text.replaceAll(colours, "").split("\n").slice(0, -1);

test("reads the last lines of a file first, then appended lines, and returns only complete lines", async () => {
  let content = "1\n2\n3\nhal";
  const [found] = sourcesOf([instance("4e7e0a1c", "1")], "F");
  const read = async (_path: string, offset: number) =>
    offset === -1 ? { offset: content.length, data: "" } : { offset, data: content.slice(offset) };
  const source = { ...found!, files: { ...found!.files, read } };
  const { signal } = new AbortController();
  expect(plain(await readNewLines(source, "10:00:00", 2, signal))).toEqual(["         4e7e0a1c.1 2", "         4e7e0a1c.1 3"]);
  expect(await readNewLines(source, "10:00:01", 2, signal)).toBe("");
  content += "f\n";
  expect(plain(await readNewLines(source, "10:00:02", 2, signal))).toEqual(["10:00:02 4e7e0a1c.1 half"]);
});

test("follows both log files of the newest instances when there are many", () => {
  const many = Array.from({ length: 20 }, (_, i) => instance(`4e7e0a${i + 10}`, String(i + 10)));
  const names = sourcesOf(many, "F").map(({ name }) => name);
  expect([names.length, names[0], names[1], names.at(-1)]).toEqual([24, "4e7e0a29.1", "4e7e0a29.1", "4e7e0a18.1"]);
});
