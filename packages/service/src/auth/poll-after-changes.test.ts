import { mkdtempSync, realpathSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { pollAfterChanges } from "./poll-after-changes.ts";

function polling(name: string) {
  const dir = realpathSync(mkdtempSync(join(tmpdir(), "poll-")));
  const file = join(dir, "file");
  writeFileSync(file, "");
  symlinkSync(file, join(dir, "link"));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const check = vi.fn<() => void>();
  const stop = pollAfterChanges(join(dir, name), check);
  onTestFinished(() => {
    stop();
    vi.useRealTimers();
    rmSync(dir, { recursive: true });
  });
  const checksIn = async (ms: number): Promise<number> => {
    // After two rounds of I/O, the event loop has delivered the pending file events.
    await stat(dir).then(() => stat(dir));
    check.mockClear();
    vi.advanceTimersByTime(ms);
    return check.mock.calls.length;
  };
  return { file, stop, checksIn };
}

test("an unchanged file is checked rarely, and a changed one promptly", async ({ skip }) => {
  skip(process.platform !== "linux", "files are watched only on Linux");
  const { file, stop, checksIn } = polling("file");
  const replace = (): void => {
    writeFileSync(`${file}.new`, "new");
    renameSync(`${file}.new`, file);
  };
  for (const change of [replace, () => writeFileSync(file, "changed"), replace, () => rmSync(file)]) {
    await checksIn(10_000);
    expect(await checksIn(200_000)).toBe(40);
    change();
    expect(await checksIn(500)).toBe(2);
  }
  stop();
  expect(await checksIn(10_000)).toBe(0);
});

test.each(["link", "missing"])("a path without reliable events is always checked often: %s", async (name) => {
  expect(await polling(name).checksIn(60_000)).toBe(240);
});
