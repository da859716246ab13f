import { expect, test } from "vitest";
import { SharedCalls } from "./shared-calls.ts";

test("only concurrent callers with the same key share a call", async () => {
  const calls = new SharedCalls<number>();
  let started = 0;
  const run = (key: string): Promise<number> => calls.run(key, () => Promise.resolve(++started));
  expect(await Promise.all([run("a"), run("a"), run("b")])).toEqual([1, 1, 2]);
  expect(await run("a")).toBe(3);
});

test("a failed call is not cached", async () => {
  const calls = new SharedCalls<number>();
  await expect(calls.run("a", () => Promise.reject(new Error("down")))).rejects.toThrow("down");
  expect(await calls.run("a", () => Promise.resolve(1))).toBe(1);
});
