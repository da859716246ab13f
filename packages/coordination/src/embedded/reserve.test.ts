import { Random } from "@mesolite/base";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { SimDisk } from "../disk/sim-disk.ts";
import type { Put, Store } from "../interfaces.ts";
import { openEmbeddedStore, type ReservingStore } from "./embedded-store.ts";

const reserveFileBytes = 2_000;

function open(disk: SimDisk, compactAtBytes = 100_000): Promise<ReservingStore> {
  return openEmbeddedStore({ disk: disk.mount(), dir: "/s", reserveFileBytes, compactAtBytes });
}

function put(key: string, text: string | undefined): Put {
  return { key, value: text === undefined ? undefined : new TextEncoder().encode(text) };
}

async function contentsOf(store: Store): Promise<Record<string, string>> {
  return Object.fromEntries([...(await store.load())].map(([key, value]) => [key, new TextDecoder().decode(value)]));
}

/** A store with one key and its reserve, on a disk where another process immediately takes every byte that becomes free. */
async function onFullDisk(): Promise<{ disk: SimDisk; store: ReservingStore }> {
  const disk = new SimDisk(new Random(1));
  const store = await open(disk);
  await store.commit([put("old", "1"), put("kept", "1")]);
  await store.reserve.refill();
  disk.capacityBytes = 0;
  return { disk, store };
}

test("on a full disk the store commits many times the size of its reserve, also across restarts", async () => {
  const full = await onFullDisk();
  const { disk } = full;
  let { store } = full;
  await store.commit([put("old", undefined)]);
  for (let i = 0; i < 1_000; i++) {
    await store.commit([put(`task-${i}`, "x".repeat(100)), put(`task-${i - 1}`, undefined)]);
    if (i % 97 > 0) continue;
    disk.crash();
    store = await open(disk);
  }
  expect(await contentsOf(store)).toEqual({ kept: "1", "task-999": "x".repeat(100) });
});

test("a commit that is larger than the reserve is rejected, and smaller ones still succeed", async () => {
  const { store } = await onFullDisk();
  await expect(store.commit([put("large", "x".repeat(reserveFileBytes))])).rejects.toMatchObject({ fault: "full" });
  await store.commit([put("small", "1")]);
  expect(await contentsOf(store)).toEqual({ old: "1", kept: "1", small: "1" });
});

test("growing data uses up both files; with free space the reserve is allocated again and serves the next shortage", async () => {
  const { disk, store } = await onFullDisk();
  let committed = 0;
  const grow = async (): Promise<void> => {
    for (let i = 0; i < 100; i++, committed++) await store.commit([put(`k${committed}`, "x".repeat(173))]);
  };
  for (const round of [1, 2]) {
    await expect(grow()).rejects.toMatchObject({ fault: "full" });
    expect(committed).toBe(20 * round);
    await expect(store.reserve.refill()).rejects.toMatchObject({ code: "ENOSPC" });
    expect(store.reserve.isComplete).toBe(false);
    disk.capacityBytes = Infinity;
    await store.reserve.refill();
    disk.capacityBytes = 0;
  }
  disk.crash();
  expect((await (await open(disk)).load()).size).toBe(2 + committed);
});

const step = fc.oneof(
  {
    weight: 20,
    arbitrary: fc.record({
      kind: fc.constant("commit" as const),
      key: fc.integer({ min: 0, max: 3 }),
      size: fc.option(fc.integer({ min: 100, max: 450 }), { nil: undefined }),
      /** The index of the disk call at which the fault is injected during this commit. */
      faultAt: fc.integer({ min: 0, max: 19 }),
      fault: fc.constantFrom("none", "none", "powerCut", "ENOSPC", "EIO"),
    }),
  },
  { weight: 1, arbitrary: fc.constant({ kind: "refill" as const }) },
);

test("whichever disk call fails or is cut by a power loss, acknowledged commits survive and the store opens", async () => {
  const steps = fc.array(step, { minLength: 40, maxLength: 120 });
  await fc.assert(
    fc.property(fc.integer(), fc.constantFrom(1_500, 100_000), steps, async (seed, compactAtBytes, actions) => {
      const disk = new SimDisk(new Random(seed));
      let store = await open(disk, compactAtBytes);
      let acknowledged: Record<string, string | undefined> = {};
      for (const [version, action] of [{ kind: "refill" } as const, ...actions].entries()) {
        if (action.kind === "refill") {
          disk.capacityBytes = Infinity;
          await store.reserve.refill();
          disk.capacityBytes = 0;
          continue;
        }
        let calls = 0;
        disk.faultOf = () => {
          if (action.fault === "none" || calls++ !== action.faultAt) return undefined;
          if (action.fault === "powerCut") disk.crash();
          return action.fault === "ENOSPC" ? "ENOSPC" : "EIO";
        };
        const [key, text] = [`k${action.key}`, action.size === undefined ? undefined : `${version}`.padEnd(action.size)];
        const applied = { ...acknowledged, [key]: text };
        const fault = await store.commit([put(key, text)]).catch((error: { fault: string }) => error.fault);
        disk.faultOf = () => undefined;
        if (fault === undefined) acknowledged = applied;
        if (fault === undefined && action.fault !== "powerCut") continue;
        disk.crash();
        store = await open(disk, compactAtBytes);
        const found = await contentsOf(store);
        if (found[key] === text) acknowledged = applied; // A commit that was not acknowledged may have been stored.
        expect(found).toEqual(acknowledged);
      }
      disk.crash();
      expect(await contentsOf(await open(disk))).toEqual(acknowledged);
    }),
    { numRuns: 200 },
  );
});
