import type { NetworkList } from "@mesolite/api";
import { expect, test } from "vitest";
import { networksReport, selectNetworks } from "./networks-report.ts";

const addresses = [1, 2, 3, 4].map((i) => `10.32.0.${i}`);
const list: NetworkList = {
  range: "10.32.0.0/12",
  isolation: false,
  networks: [
    { id: "/shop/back", internal: true, members: [{ id: "/shop/db", kind: "app", aliases: ["db", "pg"], addresses }] },
    { id: "/shop2/default", internal: false, members: [{ id: "shop2.report", kind: "job", aliases: [], addresses: [] }] },
  ],
};

test("shows one row for each member, and whether isolation is on", () => {
  const text = networksReport(list).replace(/ +/g, " ");
  expect(text).toContain("/shop/back (internal) /shop/db db pg 10.32.0.1 10.32.0.2 10.32.0.3 and 1 more\n");
  expect(text).toContain("/shop2/default shop2.report (job) - -\n");
  expect(text).toContain("Isolation is off");
});

test.each([
  ["shop", ["/shop/back"]],
  ["/shop/db", ["/shop/back"]],
  ["shop2.report", ["/shop2/default"]],
  ["/", ["/shop/back", "/shop2/default"]],
])("selects the networks of %s", (name, ids) => {
  expect(selectNetworks(list, name).networks.map(({ id }) => id)).toEqual(ids);
});

test("shows the groups of hidden members", () => {
  const networks = [{ id: "/shop/cache", internal: false, members: [], otherGroups: ["/data"] }];
  expect(networksReport({ ...list, networks })).toMatch(/\/shop\/cache +\/data \(hidden members\)/);
});
