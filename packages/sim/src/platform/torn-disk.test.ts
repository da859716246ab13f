import { Random } from "@mesolite/base";
import { expect, test } from "vitest";
import { checkContents, TornDisk } from "./torn-disk.ts";

const put = (key: string, text: string) => ({ key, value: new TextEncoder().encode(text) });
const textOf = (value: Uint8Array | undefined): string | undefined => value && new TextDecoder().decode(value);

test("acknowledged commits survive every crash, and a commit in progress is atomic", () => {
  const random = new Random(1);
  const disk = new TornDisk();
  const seen = { whole: 0, gone: 0 };
  for (let i = 0; i < 500; i++) {
    disk.commit([put("acknowledged", String(i)), { key: "other", value: undefined }]);
    disk.crashDuring([put("a", String(i)), put("b".repeat(1 + random.int(2_000)), "long"), put("c", String(i))], random);
    const found = disk.read();
    expect(textOf(found.get("acknowledged"))).toBe(String(i));
    const isThere = textOf(found.get("a")) === String(i);
    expect(textOf(found.get("c")) === String(i)).toBe(isThere);
    seen[isThere ? "whole" : "gone"]++;
  }
  expect(Math.min(seen.whole, seen.gone)).toBeGreaterThan(100);
  expect(disk.tears).toBeGreaterThan(100);
});

test("detects a lost acknowledged commit, and a partial commit", () => {
  const value = Uint8Array.of(1);
  const acknowledged = new Map([["a", value]]);
  const inProgress = [
    { key: "b", value },
    { key: "c", value },
  ];
  expect(checkContents(acknowledged, acknowledged, inProgress)).toBe("acknowledged");
  expect(checkContents(new Map([...acknowledged, ["b", value], ["c", value]]), acknowledged, inProgress)).toBe("uncertain");
  expect(() => checkContents(new Map(), acknowledged, inProgress)).toThrow("do not match the acknowledged commits");
  expect(() => checkContents(new Map([...acknowledged, ["b", value]]), acknowledged, inProgress)).toThrow(
    "do not match the acknowledged commits",
  );
});

test("data that was written but not synced survives a process crash", () => {
  const disk = new TornDisk();
  disk.commit([put("a", "1")]);
  disk.crashDuring([put("a", "2"), put("b", "2")], new Random(1), true);
  expect([...disk.read()].map(([key, value]) => [key, textOf(value)])).toEqual([
    ["a", "2"],
    ["b", "2"],
  ]);
});
