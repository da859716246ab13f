import { expect, test } from "vitest";
import { runNetworks } from "../src/index.ts";

test("apps and pods have their own addresses and networks through crashes and a change of policy", () => {
  const reports = [1, 2].map(runNetworks);
  const names = reports.flatMap(({ served }) => served.flatMap((id) => /team_shop_(\w+)/.exec(id)?.[1] ?? []));
  expect(new Set(names)).toEqual(new Set(["web", "db", "pod", "command", "consumer"]));
  expect(reports.flatMap(({ restricted }) => restricted)).not.toEqual([]);
  expect(reports.some(({ isolated }) => isolated > 0)).toBe(true);
});

test.each(Array.from({ length: 20 }, (_, i) => 3 + i))("networks, seed %i", { tags: ["slow"] }, (seed) => {
  expect(() => runNetworks(seed)).not.toThrow();
});
