import { expect, test } from "vitest";
import { shareNeedles } from "./share-needles.ts";

test("shows one mark per instance for up to 48 instances", () => {
  const runs = [
    { tone: "ok", count: 40 },
    { tone: "wait", count: 8 },
  ] as const;
  expect(shareNeedles([...runs, { tone: "bad", count: 0 }])).toEqual(runs);
});

test("scales more instances to 48 marks, and keeps a mark for a single failing instance", () => {
  const shared = shareNeedles([
    { tone: "ok", count: 9_998 },
    { tone: "bad", count: 1 },
    { tone: "busy", count: 1 },
  ]);
  expect(shared).toEqual([
    { tone: "ok", count: 46 },
    { tone: "bad", count: 1 },
    { tone: "busy", count: 1 },
  ]);
});
