import { expect, test } from "vitest";
import { privateAddressBeside } from "./default-address.ts";

test.each([
  [{ eth0: ["203.0.113.5", "10.19.0.5"], eth1: ["10.114.0.2"], docker0: ["172.17.0.1"] }, "10.114.0.2"],
  [{ eth0: ["203.0.113.5"], wg0: ["10.8.0.1"] }, undefined],
  [{ eth0: ["203.0.113.5"], ens10: ["10.0.0.2"], ens11: ["10.1.0.2"] }, undefined],
  [{ eth0: ["172.31.0.9"], eth1: ["10.0.0.2"] }, undefined],
])("with the interfaces %j, init prefers %s", (addresses, expected) => {
  const interfaces = Object.entries(addresses).map(([name, list]) => [name, list.map((address) => ({ address }))]);
  expect(privateAddressBeside(addresses.eth0[0], Object.fromEntries(interfaces))).toBe(expected);
});
