import { expect, test } from "vitest";
import { diffLines, differencesOf } from "./differences.ts";

test("compares objects field by field, compares lists of values and resized lists as a whole, and ignores fields that Marathon sets", () => {
  const before = {
    id: "/x",
    mem: 4096,
    version: "1",
    constraints: [["a"]],
    container: { docker: { image: "n:1", a: 1 } },
    containers: [{ a: 1, b: 1 }],
    fetch: [],
  };
  const after = {
    id: "/x",
    mem: 3584,
    version: "2",
    constraints: [["a"]],
    container: { docker: { image: "n:2" } },
    containers: [{ a: 1, b: 2 }],
    fetch: [{}],
    cmd: "x",
  };
  expect(differencesOf(before, after)).toEqual([
    { path: "/mem", before: 4096, after: 3584 },
    { path: "/container/docker/image", before: "n:1", after: "n:2" },
    { path: "/container/docker/a", before: 1 },
    { path: "/containers(0)/b", before: 1, after: 2 },
    { path: "/fetch", before: [], after: [{}] },
    { path: "/cmd", after: "x" },
  ]);
});

test("renders a difference as a removed and an added line, and a long value as several lines", () => {
  expect(diffLines([{ path: "/mem", before: 1, after: 2 }])).toEqual([
    { sign: "-", text: '"mem": 1' },
    { sign: "+", text: '"mem": 2' },
  ]);
  expect(diffLines([{ path: "/labels", after: { a: "b" } }])).toEqual([
    { sign: "+", text: '"labels": {' },
    { sign: "+", text: '  "a": "b"' },
    { sign: "+", text: "}" },
  ]);
});
