import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import type { Task } from "../cluster/task.ts";
import type { LogFile } from "./log-file.ts";
import { logOutput } from "./log-output.ts";
import { printTail } from "./task-logs.ts";

test("the last lines of a growing file are those it had when its size was read", async () => {
  let content = "one\ntwo\nthree\n";
  const file: LogFile = {
    name: "stdout",
    exists: async () => true,
    size: async () => content.length,
    read: async (offset, length = 65_536) => {
      const part = content.slice(offset, offset + length);
      content += "and more\n".repeat(10);
      return { text: part, next: offset + part.length };
    },
    download: async () => ({ start: 0, chunks: (async function* () {})() }),
  };
  const to = new PassThrough();
  const reading = { file, output: logOutput({ to, isTerminal: false, isRed: false }), next: 0 };
  expect(await printTail({ task: {} as Task, readings: [reading] }, 2, undefined)).toBe(true);
  to.end();
  expect(await text(to)).toBe("two\nthree\n");
});
