import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { FetchCache, type CacheFill } from "./fetch-cache.ts";
import type { FetchOutcome } from "./fetch-processes.ts";

const directory = mkdtempSync(join(tmpdir(), "mesolite-cache-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const never = new AbortController().signal;

/** Creates a cache whose file sizes the test chooses, and records which keys were downloaded. */
function cacheOf(maxBytes: number) {
  const cache = new FetchCache(maxBytes);
  const filled: string[] = [];
  const fill = async (key: string, size: number, { file, onRoom }: CacheFill): Promise<FetchOutcome> => {
    filled.push(key);
    writeFileSync(file, key);
    return (await onRoom(size, 2 * size)) < size ? { kind: "noRoom" } : { kind: "done", bytes: size };
  };
  const read = async (key: string, size = 100) => {
    const got = await cache.read(key, join(directory, key), never, (filling) => fill(key, size, filling));
    if (got.kind !== "cached") throw new Error(got.kind);
    return got.value;
  };
  return { cache, filled, read };
}

test("shares one download among waiters, and evicts the least recently used file but never one in use", async () => {
  const { cache, filled, read } = cacheOf(250);
  const [first, second] = await Promise.all([read("a"), read("a")]);
  expect([filled, first.file === second.file]).toEqual([["a"], true]);
  first.release();
  second.release();
  (await read("b")).release();
  (await read("a")).release();
  const held = await read("c");
  expect(cache.bytes).toBe(200); // b was evicted, because a was used more recently and c is in use.
  expect(["a", "b", "c"].map((name) => existsSync(join(directory, name)))).toEqual([true, false, true]);
  await expect(read("big", 151)).rejects.toThrow("noRoom");
  (await read("a")).release(); // Nothing was evicted, because that would not have freed enough space.
  (await read("most", 150)).release();
  expect([cache.bytes, filled]).toEqual([250, ["a", "b", "c", "big", "most"]]);
  held.release();
});

test("does not cache a failed download", async () => {
  const cache = new FetchCache(100);
  let tries = 0;
  const fail = async () => ({ kind: "failed" as const, error: `no ${++tries}` });
  const read = () => cache.read("a", join(directory, "failed"), never, fail);
  expect([await read(), await read()]).toEqual([
    { kind: "failed", error: "no 1" },
    { kind: "failed", error: "no 2" },
  ]);
});

test("a download continues while tasks wait for it, and is cancelled with the last of them", async () => {
  const cache = new FetchCache(100);
  const fillings: CacheFill[] = [];
  const fill = (filling: CacheFill) => {
    fillings.push(filling);
    writeFileSync(filling.file, "part");
    return new Promise<FetchOutcome>((resolve) => {
      filling.signal.addEventListener("abort", () => resolve({ kind: "cancelled" }));
    });
  };
  const [one, other] = [new AbortController(), new AbortController()];
  const file = join(directory, "shared");
  const waiting = [one, other].map(({ signal }) => cache.read("a", file, signal, fill));
  one.abort();
  expect(await waiting[0]).toEqual({ kind: "cancelled" });
  expect([fillings.length, fillings[0]?.signal.aborted]).toEqual([1, false]);
  expect(await fillings[0]?.onRoom(60, 60)).toBe(60);
  expect(cache.bytes).toBe(60);
  other.abort();
  expect(await waiting[1]).toEqual({ kind: "cancelled" });
  expect(fillings[0]?.signal.aborted).toBe(true);
  const late = new AbortController();
  const again = cache.read("a", join(directory, "again"), late.signal, fill);
  expect(fillings).toHaveLength(2); // The new reader does not join the download that is being cancelled.
  late.abort();
  await again;
  await expect.poll(() => [cache.bytes, existsSync(file)]).toEqual([0, false]);
});
