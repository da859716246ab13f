import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { DiskReserve } from "./disk-reserve.ts";

test.each(["bavail", "ffree"] as const)(
  "the reserve is released slowly while %s is 0, and refilled only with ample space",
  async (field) => {
    const dir = mkdtempSync(`${tmpdir()}/reserve-`);
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const space = { bsize: 2 ** 16, blocks: 1000, bavail: 900, files: 1000, ffree: 900 };
    const reserve = new DiskReserve(dir, { warn: () => {}, debug: () => {} }, async () => space);
    let nowMs = 0;
    const partsAfter = async (seconds: number, free: number): Promise<number> => {
      space[field] = free;
      for (let i = 0; i < seconds; i++) await reserve.adjust((nowMs += 1_000));
      return readdirSync(dir).length;
    };
    expect(await partsAfter(10, 900)).toBe(8);
    expect(statSync(`${dir}/0/space`).size).toBe(2 ** 20);
    expect([await partsAfter(1, 0), await partsAfter(10, 0), await partsAfter(60, 150), await partsAfter(5, 900)]).toEqual([
      7, 5, 5, 8,
    ]);
  },
);
