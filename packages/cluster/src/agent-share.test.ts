import type { Resource } from "@mesolite/wire";
import { expect, test } from "vitest";
import { agentShare } from "./agent-share.ts";

const whole: Resource[] = [
  { name: "cpus", type: "SCALAR", scalar: { value: 4 } },
  { name: "ports", type: "RANGES", ranges: { range: [{ begin: 31000, end: 32000 }] } },
];

test("a single agent gets all resources", () => {
  expect(agentShare(whole, 0, 1)).toEqual(whole);
});

test("three agents get equal shares and disjoint ports", () => {
  const shares = [0, 1, 2].map((index) => agentShare(whole, index, 3));
  expect(shares.map((share) => share[0]?.scalar?.value)).toEqual([1.333, 1.333, 1.333]);
  const ranges = shares.map((share) => share[1]?.ranges?.range?.[0]);
  expect(ranges.map((range) => range?.begin)).toEqual([31000, 31333, 31666]);
  expect(ranges.map((range) => range?.end)).toEqual([31332, 31665, 31998]);
});

test("each agent gets the full amount of explicit resources, but port ranges are split", () => {
  const given: Resource[] = [
    { name: "cpus", type: "SCALAR", scalar: { value: 4 } },
    { name: "mem", type: "SCALAR", scalar: { value: 1000 } },
    {
      name: "ports",
      type: "RANGES",
      ranges: {
        range: [
          { begin: 1, end: 3 },
          { begin: 11, end: 13 },
        ],
      },
    },
  ];
  const shares = [0, 1].map((index) => agentShare(given, index, 2, new Set(["cpus", "ports"])));
  expect(shares.map(([cpus, mem]) => [cpus?.scalar?.value, mem?.scalar?.value])).toEqual([
    [4, 500],
    [4, 500],
  ]);
  expect(shares.map(([, , ports]) => ports?.ranges?.range)).toEqual([[{ begin: 1, end: 3 }], [{ begin: 11, end: 13 }]]);
  expect(agentShare(given, 1, 3)[2]?.ranges?.range).toEqual([
    { begin: 3, end: 3 },
    { begin: 11, end: 11 },
  ]);
});
