import { expect, onTestFinished, test, vi } from "vitest";
import type { Task } from "../cluster/task.ts";
import { type LogFile, LogProblem } from "./log-file.ts";
import type { LogChoice, OpenedTask } from "./task-logs.ts";
import { Timeline } from "./timeline.ts";

/** A log in which each line starts with its time. The file returns pages of 5 bytes, so that lines span pages. */
function fileOf(content: () => string): LogFile {
  const timeAt = (offset: number): number | null =>
    Number.parseInt(content().slice(offset === 0 ? 0 : content().lastIndexOf("\n", offset - 1) + 1)) || null;
  return {
    name: "stdout",
    exists: async () => true,
    size: async () => content().length,
    read: async (offset, length = 5) => {
      const text = content().slice(offset, offset + Math.min(length, 5));
      const times = [...text.matchAll(/[^\n]*\n|[^\n]+/g)].map(({ index }) => timeAt(offset + index));
      return { text, next: offset + text.length, times };
    },
    startSince: async () => 0,
    download: async () => ({ start: 0, chunks: [] }),
  };
}

function setUp(choice: Partial<LogChoice>, ...files: readonly LogFile[]) {
  const printed: string[] = [];
  const output = {
    write: async (bytes: Uint8Array) => void printed.push(...Buffer.from(bytes).toString().split("\n").slice(0, -1)),
    end: async () => {},
  };
  const tasks = files.map((file, index): OpenedTask => ({
    task: { id: `t${index}`, hasEnded: false } as Task,
    readings: [{ file, output, next: 0 }],
  }));
  return { printed, tasks, timeline: new Timeline(choice as LogChoice, true) };
}

test("merges logs by time, with untimed lines first, and includes an unterminated last line", async () => {
  const files = [fileOf(() => "10 a\n30 a long line\n31 a\n50 a"), fileOf(() => "old\n20 b\n40 b\n")];
  const { printed, tasks, timeline } = setUp({}, ...files);
  expect(await timeline.printTails(tasks, Infinity, false)).toEqual({ isSilent: false, hasUntimed: true });
  expect(printed).toEqual(["old", "10 a", "20 b", "30 a long line", "31 a", "40 b", "50 a"]);
});

test("--since drops older lines, and --timestamps marks an unknown time", async () => {
  const { printed, tasks, timeline } = setUp(
    { since: 20, timestamps: true },
    fileOf(() => "old\n19 a\n20 a\n"),
  );
  await timeline.printTails(tasks, Infinity, false);
  expect(printed).toEqual([`${"-".padEnd(24)} old`, "1970-01-01T00:00:00.020Z 20 a"]);
});

test("--grep matches a long line as one text", async () => {
  const line = `10 Échec ${"x".repeat(70_000)} 😀`;
  const file = {
    ...fileOf(() => `${line}\n20 b\n`),
    read: async (offset: number) => {
      const text = `${line}\n20 b\n`.slice(offset, offset + 66_000);
      return { text, next: offset + text.length };
    },
  };
  const { printed, tasks, timeline } = setUp({ grep: "échec x+ .$", ignoreCase: true }, file);
  await timeline.printTails(tasks, Infinity, false);
  expect(printed.map((text) => text === line)).toEqual([true]);
});

test("an unreachable agent is reported, and the other logs are printed", async () => {
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());
  const broken = { ...fileOf(() => ""), size: () => Promise.reject(new LogProblem("no response")) };
  const { printed, tasks, timeline } = setUp(
    {},
    broken,
    fileOf(() => "10 b\n"),
  );
  await timeline.printTails(tasks, Infinity, false);
  expect([printed, stderr.mock.calls]).toEqual([["10 b"], [[expect.stringContaining("cannot read stdout of t0: no response")]]]);
});

test("while following, a line waits for an older line that the same poll has missed", async () => {
  let polls = 0;
  const late = fileOf(() => (polls > 1 ? "10 b\n" : ""));
  const counted = { ...late, size: () => (polls++, late.size()) };
  const { printed, tasks, timeline } = setUp(
    {},
    fileOf(() => "20 a\n"),
    counted,
  );
  await Promise.all(tasks.map((task) => timeline.follow(task, () => polls > 0)));
  expect(printed).toEqual(["10 b", "20 a"]);
});
