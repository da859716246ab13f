import { expect, test } from "vitest";
import { rateLimitsOf, type RateRule } from "./rate-rule.ts";

test.each<[string, RateRule, number, number, number]>([
  ["nothing", {}, 2, 1000e3, 1000e3],
  ["a limit of 0, which means no limit", { perContainer: 0 }, 2, 1000e3, 1000e3],
  ["a limit", { perContainer: 300e3 }, 2, 300e3, 300e3],
  ["a limit and a ceiling", { perContainer: 300e3, ceiling: 500e3 }, 2, 300e3, 500e3],
  ["a ceiling alone", { ceiling: 500e3 }, 2, 500e3, 500e3],
  ["a per-CPU rate", { perCpu: 200e3 }, 2, 400e3, 400e3],
  ["the automatic per-CPU rate", { perCpu: "auto" }, 2, 500e3, 500e3],
  ["a per-CPU rate with a maximum", { perCpu: 200e3, maximum: 300e3 }, 2, 300e3, 300e3],
  ["a per-CPU rate with a minimum", { perCpu: 200e3, minimum: 150e3 }, 0.1, 150e3, 150e3],
  ["a per-CPU rate with the default minimum", { perCpu: 200e3 }, 0.1, 125e3, 125e3],
  ["a limit above the link speed", { perContainer: 5000e3 }, 2, 1000e3, 1000e3],
])("computes the limits on a 1000 kB/s link with 4 CPUs from %s", (_name, rule, cpus, limit, ceiling) => {
  expect(rateLimitsOf(rule, cpus, { speed: 1000e3, cpus: 4 })).toEqual({ limit, ceiling });
});
