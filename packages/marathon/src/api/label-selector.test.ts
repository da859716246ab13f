import { describe, expect, it } from "vitest";
import { parseLabelSelector } from "./label-selector.ts";

const labels = { team: "pay", tier: "front", "a b": "c,d" };

function matches(selector: string): boolean | string {
  const parsed = parseLabelSelector(selector);
  return parsed.ok ? parsed.value(labels) : parsed.error;
}

it.each([
  ["team", true],
  ["other", false],
  ["team==pay, tier == front", true],
  ["team==pay,tier==back", false],
  ["team!=pay", false],
  ["other!=x", false],
  ["team in (a, pay)", true],
  ["team in (a,b),tier", false],
  ["tier notin (back),team in (pay)", true],
  ["other notin (a)", false],
  ["a\\ b==c\\,d", true],
  ["a\\ b in (c\\,d)", true],
])("%s: %s", (selector, expected) => {
  expect(matches(selector)).toBe(expected);
});

it.each(["", "a=b", "a==", "a in", "a in (b", "a b", "team,,tier", "a in (b) c"])(
  "rejects '%s' with a parse error",
  (selector) => {
    expect(matches(selector)).toMatch(/^Can not parse label selector .* Reason: /s);
  },
);

describe("a selector of the maximum URL length is evaluated quickly", () => {
  const apps = 10_000;
  it.each([
    ["commas", ",".repeat(16_000)],
    ["one condition many times", "team,".repeat(3200) + "team"],
    ["many conditions", Array.from({ length: 2000 }, (_, i) => `team!=${i}`).join()],
    ["a long list", `team in (${"b,".repeat(8000)}pay)`],
    ["backslashes", "\\a".repeat(8000)],
    ["parentheses", `team in ${"(".repeat(15_000)}`],
  ])("%s", (_, selector) => {
    const before = process.cpuUsage();
    const parsed = parseLabelSelector(selector);
    if (parsed.ok) for (let i = 0; i < apps; i++) parsed.value(labels);
    const { user, system } = process.cpuUsage(before);
    expect((user + system) / 1000).toBeLessThan(1000); // In milliseconds. Most machines need about 10.
  });
});
