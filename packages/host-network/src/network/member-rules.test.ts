import { expect, test } from "vitest";
import { leaseRequest, machineNetwork } from "../../test/network-fixtures.ts";
import { MemberRules } from "./member-rules.ts";
import { networkLayout } from "./network-layout.ts";

const remote = { networks: ["/shop"] };
const lease = { ...leaseRequest("web", ["/shop"]), macAddress: "06:00:00:00:00:01" };
const local = { ...remote, held: { lease, awaitedSubnets: [] } };

test("a network has a set while it has a local container, and later changes name only their own address", () => {
  const rules = new MemberRules(networkLayout(machineNetwork(1)));
  const addressesIn = (script) => [...new Set(script.match(/10\.89[\d.]+/g))];
  expect(rules.set("10.89.2.3", remote)).not.toContain(" network_");
  expect(rules.set("10.89.2.3", { ...remote })).toBe("");
  expect(rules.set("10.89.1.3", local)).toMatch(/ network_\d+ \{ 10.89.2.3, 10.89.1.3 \}/);
  for (const [address, member] of [["10.89.2.4", remote], ["10.89.1.4", local], ["10.89.2.3"], ["10.89.1.3"]]) {
    const script = rules.set(address, member);
    expect(script).toMatch(member ? /add element ip \S+ network_/ : /delete element ip \S+ network_/);
    expect(addressesIn(script)).toEqual([address]);
  }
  expect(rules.set("10.89.1.4", undefined)).toContain("delete set");
});
