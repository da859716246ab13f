import { Random } from "@mesolite/base";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { firstResourceVersion, isEarlierVersion, isOfSameRun, nextResourceVersion } from "./resource-version.ts";

const bytesOf = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text.replaceAll("-", ""), "hex"));
const someTime = fc.integer({ min: 0, max: 2 ** 47 });

describe("resource versions of an agent", () => {
  test("are ordered by creation, even if the clock goes back", async () => {
    await fc.assert(
      fc.property(fc.integer(), fc.array(someTime, { minLength: 2, maxLength: 20 }), (seed, [first = 0, ...times]) => {
        const versions = [firstResourceVersion(new Random(seed), first)];
        for (const timeMs of times) versions.push(nextResourceVersion(versions.at(-1) ?? "", timeMs));
        for (const [i, version] of versions.entries()) {
          expect(version).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-1[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
          for (const [k, other] of versions.entries()) {
            expect(isEarlierVersion(bytesOf(version), bytesOf(other))).toBe(i < k);
            expect(isOfSameRun(bytesOf(version), bytesOf(other))).toBe(true);
          }
        }
      }),
    );
  });

  test("belong to a new run after a restart, and are unordered for Apache Mesos agents", () => {
    const random = new Random(1);
    const [before, after] = [firstResourceVersion(random, 1_000), firstResourceVersion(random, 2_000)].map(bytesOf);
    expect(isOfSameRun(before, after)).toBe(false);
    expect(isEarlierVersion(before, after)).toBe(true);
    const [one, other] = [random.uuid(), random.uuid()].map(bytesOf);
    expect([isEarlierVersion(one, other), isEarlierVersion(other, one)]).toEqual([false, false]);
    expect(isOfSameRun(one, one)).toBe(false);
  });
});
