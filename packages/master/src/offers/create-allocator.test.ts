import { expect, it } from "vitest";
import { parseMinAllocatable } from "./create-allocator.ts";

it("parses alternatives", () => {
  expect(parseMinAllocatable("cpus:0.01|mem:32;disk:1")).toMatchObject({
    ok: true,
    value: [
      new Map([["cpus", 10]]),
      new Map([
        ["mem", 32_000],
        ["disk", 1000],
      ]),
    ],
  });
  expect(parseMinAllocatable("")).toMatchObject({ ok: true, value: [] });
});

it("reports invalid input", () => {
  expect(parseMinAllocatable("cpus:0.01|garbage")).toMatchObject({ ok: false, error: expect.stringContaining("garbage") });
});
