import { expect, test } from "vitest";
import { typedDurationMs } from "./parse-duration.ts";

test.each([
  ["35s", 35_000],
  ["3.8 s", 3_800],
  ["5 min", 300_000],
  ["2h", 7_200_000],
  ["10mins", 600_000],
  ["500ms", 500],
])("parses %s", (text, value) => {
  expect(typedDurationMs(text)).toEqual({ ok: true, value });
});

test.each(["", "5", "s", "5 parsecs"])("rejects %j", (text) => {
  expect(typedDurationMs(text)).toMatchObject({ ok: false, error: expect.stringContaining("expected a duration") });
});
