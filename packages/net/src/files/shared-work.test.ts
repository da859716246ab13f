import { expect, test } from "vitest";
import { SharedWork } from "./shared-work.ts";

interface Begun {
  readonly signal: AbortSignal;
  readonly end: (result: string) => void;
}

/** Sets up work that only finishes when the test completes it. */
function rig(): { join: (stamp: string, reader?: AbortController, key?: string) => Promise<string>; begun: Begun[] } {
  const work = new SharedWork<string>();
  const begun: Begun[] = [];
  const act = (signal: AbortSignal): Promise<string> => new Promise((end) => begun.push({ signal, end }));
  return { begun, join: (stamp, { signal } = new AbortController(), key = "k") => work.join(key, stamp, signal, act) };
}
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("concurrent callers share a result, and a later caller starts new work", async () => {
  const { join, begun } = rig();
  const readers = [join("a"), join("a"), join("a", undefined, "other")];
  await turn();
  readers.push(join("a"));
  expect(begun).toHaveLength(2);
  begun[0]?.end("first");
  begun[1]?.end("other");
  expect(await Promise.all(readers)).toEqual(["first", "first", "other", "first"]);
  void join("a");
  await turn();
  expect(begun).toHaveLength(3);
});

test("work continues while a caller is waiting and is cancelled when the last one leaves", async () => {
  const { join, begun } = rig();
  const leaving = [new AbortController(), new AbortController()];
  const readers = leaving.map((reader) => join("a", reader));
  await turn();
  leaving[0]?.abort();
  await expect(readers[0]).rejects.toThrow("aborted");
  expect(begun[0]?.signal.aborted).toBe(false);
  leaving[1]?.abort();
  await expect(readers[1]).rejects.toThrow("aborted");
  expect(begun[0]?.signal.aborted).toBe(true);
  void join("a");
  await turn();
  expect(begun).toHaveLength(2);
});

test("a changed stamp reruns the work once for all waiting callers", async () => {
  const { join, begun } = rig();
  const old = join("a");
  await turn();
  const readers = ["b", "b", "c"].map((stamp) => join(stamp));
  await turn();
  expect(begun).toHaveLength(1);
  begun[0]?.end("old");
  expect(await old).toBe("old");
  await turn();
  expect(begun).toHaveLength(2);
  begun[1]?.end("new");
  expect(await Promise.all(readers)).toEqual(["new", "new", "new"]);
});

test("an already cancelled caller starts no work", async () => {
  const { join, begun } = rig();
  const gone = new AbortController();
  gone.abort();
  await expect(join("a", gone)).rejects.toThrow("aborted");
  expect(begun).toEqual([]);
});
