import { expect, it } from "vitest";
import { clientPolicy } from "./client-policy.ts";

const at = (cidr) => [{ address: cidr.split("/")[0], cidr }];

it("allows this machine, its containers, the cluster and the listed ranges, but not the rest of its network", () => {
  const interfaces = { eth0: at("192.168.1.5/24"), br0: at("192.168.2.5/24"), docker0: at("172.17.0.1/16") };
  let nowMs = 0;
  const allows = clientPolicy({
    ranges: ["10.8.0.0/16", "fd00::1"],
    isClusterMachine: (address) => address === "192.168.1.6",
    interfaces: () => interfaces,
    nowMs: () => nowMs,
  });
  const allowed = ["127.0.0.9", "::1", "192.168.1.5", "192.168.1.6", "172.17.3.4", "10.8.1.1", "fd00::1"];
  expect([...allowed, "192.168.1.7", "192.168.2.6", "172.18.0.2", "203.0.113.9", "fd00::2"].filter(allows)).toEqual(allowed);
  interfaces["br-0123456789ab"] = at("172.18.0.1/16");
  nowMs += 100;
  expect(allows("172.18.0.2")).toBe(true);
});
