import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { watchWhitelist } from "./watch-whitelist.ts";

test("reports the hosts at startup and on every change, and keeps them if the file is unreadable", async () => {
  const dir = mkdtempSync(join(tmpdir(), "mesolite-whitelist-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const path = join(dir, "hosts");
  const reported: (readonly string[])[] = [];
  const errors: string[] = [];
  const log = { debug: () => {}, info: () => {}, warn: () => {}, error: (message: string) => void errors.push(message) };
  const end = await watchWhitelist(path, (hosts) => void reported.push(hosts), log);
  expect([reported, errors.length]).toEqual([[], 1]);
  expect(errors[0]).toMatch(/^--whitelist: ENOENT.*; offering all agents until the file can be read$/);
  const poll = async (): Promise<void> => {
    await vi.advanceTimersByTimeAsync(5_000);
    await vi.waitFor(() => expect(vi.getTimerCount()).toBe(1));
  };
  writeFileSync(path, "a\r\n\n b \na\n");
  await poll();
  await poll();
  expect(reported).toEqual([["a", "b"]]);
  rmSync(path);
  await poll();
  await poll();
  expect([reported.length, errors.length]).toEqual([1, 2]);
  writeFileSync(path, "c\rd\r");
  await poll();
  expect(reported.at(-1)).toEqual(["c", "d"]);
  writeFileSync(path, "");
  await poll();
  expect(reported.at(-1)).toEqual([]);
  end();
  expect(vi.getTimerCount()).toBe(0);
});
