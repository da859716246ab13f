import { expect, test } from "vitest";
import { coreFlagDefaults, coreFlagTable, coreFlagValues } from "./core-flags.ts";
import { flag } from "./flag-spec.ts";

const percent = { expected: "a percentage", convert: (value: number) => value / 100 };
const rows = {
  pollIntervalMs: flag("poll_interval", "duration", "2secs", "Time between polls"),
  headroom: flag("headroom", "int", "25", "Free space in percent", { meaning: percent }),
  isStrict: flag("strict", "bool", undefined, "Reject unknown fields"),
  label: flag("label", "string", undefined, "Display name"),
};

test("the defaults are parsed and converted like values from the command line", () => {
  expect(coreFlagDefaults(rows)).toEqual({ pollIntervalMs: 2_000, headroom: 0.25, isStrict: false, label: undefined });
});

test("each field gets the value of its flag", () => {
  expect(coreFlagTable(rows).map(({ name }) => name)).toEqual(["poll_interval", "headroom", "strict", "label"]);
  const flags = { poll_interval: 5, headroom: 0.5, strict: true, label: "a", port: 80 };
  expect(coreFlagValues(rows, flags)).toEqual({ pollIntervalMs: 5, headroom: 0.5, isStrict: true, label: "a" });
});
