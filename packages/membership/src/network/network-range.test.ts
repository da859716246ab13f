import { expect, test } from "vitest";
import { maxUsedRanges } from "@mesolite/api";
import {
  capacityText,
  chooseNetworkRange,
  firstOverlap,
  parseNetworkRange,
  rangeAround,
  subnetAt,
  summarizeRanges,
} from "./network-range.ts";

test.each([
  [["10.0.0.0/16", "172.17.0.0/16"], 1, "10.32.0.0/11"],
  [["10.42.0.7/32", "not a range"], 1, "10.96.0.0/11"],
  [["10.0.0.0/8"], 1, "100.64.0.0/11"],
  [["10.0.0.0/8", "100.101.2.3/32"], 256, "172.16.0.0/16"],
  [["10.0.0.0/8", "100.101.2.3/32"], 257, undefined],
  [["10.0.0.0/11", "10.32.0.0/12", "10.64.0.0/10", "10.128.0.0/9", "100.64.0.0/10"], 1, "10.48.0.0/12"],
])("with the routes %j and %i machines, the range is %s", (used, machines, range) => {
  expect(chooseNetworkRange(used, machines)).toBe(range);
});

test.each([
  ["10.0.0.0/8", "10.0.4.0/22", "1500 machines with 1020"],
  ["10.32.0.0/11", "10.32.4.0/22", "1500 machines with 1020"],
  ["172.16.0.0/12", "172.16.2.0/23", "1500 machines with 508"],
  ["192.168.0.0/16", "192.168.1.0/24", "256 machines with 252"],
  ["10.1.4.0/22", "10.1.5.0/24", " 4 machines with 252"],
])("the second subnet of %s is %s", (range, subnet, capacity) => {
  expect(parseNetworkRange(range)).toBeDefined();
  expect(subnetAt(range, 1)).toBe(subnet);
  expect(capacityText(range)).toContain(capacity);
});

test.each([
  "",
  "10.0.0.0",
  "10.0.0.1/16",
  "10.0.0.0/7",
  "10.0.0.0/23",
  "127.0.0.0/8",
  "198.18.0.0/16",
  "172.0.0.0/8",
  "fd00::/64",
])("%j is not a valid range", (text) => expect(parseNetworkRange(text)).toBeUndefined());

test("the summary of many routes covers them, and leaves distant ranges free", () => {
  const routes = Array.from({ length: 5_000 }, (_, i) => rangeAround(10 * 2 ** 24 + i * 100, 1));
  const summary = summarizeRanges(routes);
  expect(summary.length).toBeLessThanOrEqual(maxUsedRanges);
  for (const i of [0, 2_345, 4_999]) expect(firstOverlap(routes[i]!.text, summary)).toBeDefined();
  expect(firstOverlap("10.8.0.0/16", summary)).toBeUndefined();
});
