import { toLabel, toLabels } from "@mesolite/base";
import { expect, it } from "vitest";
import { taskSuffix, withTaskSuffix } from "./dns-names.ts";

it.each([
  ["Web.Shop_1", "web-shop-1"],
  ["--/a b/ü--", "ab"],
  ["日本", ""],
  [`${"a".repeat(61)}----bcd`, `${"a".repeat(61)}bc`],
  [`${"a".repeat(62)}--`, "a".repeat(62)],
])("converts %j to the label %j", (text, label) => {
  expect(toLabel(text)).toBe(label);
});

it("follows RFC 952 on request", () => {
  expect(toLabel(`1-2web${"x".repeat(30)}`, true)).toBe(`web${"x".repeat(21)}`);
});

it("keeps the dots of a framework name", () => {
  expect(toLabels("Spark Pi..v_2.")).toBe("sparkpi.v-2");
});

it("derives a task's own name as mesos-dns does, and keeps it within a label", () => {
  const suffix = taskSuffix("shop_web.1", "20240101-1-5050-S0");
  expect(withTaskSuffix("web.shop", suffix)).toBe("web.shop-i74gz-s0");
  expect(withTaskSuffix(`x.${"a".repeat(63)}`, suffix)).toBe(`x.${"a".repeat(54)}-i74gz-s0`);
});
