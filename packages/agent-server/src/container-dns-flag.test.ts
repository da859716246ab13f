import { silentLog } from "@mesolite/runtime";
import { expect, test } from "vitest";
import { containerDnsFlag } from "./container-dns-flag.ts";

test("the docker entries are read, and the mesos entries log a warning", () => {
  const warnings: string[] = [];
  const text = JSON.stringify({
    mesos: [{ network_mode: "CNI", dns: { nameservers: ["10.0.0.1"] } }],
    docker: [
      { network_mode: "BRIDGE", dns: { nameservers: ["10.0.0.2"], domain: "a.example" } },
      { network_mode: "USER", network_name: "shop", dns: { nameservers: ["::2"], search: ["b.example"], options: ["ndots:2"] } },
    ],
  });
  expect(containerDnsFlag(text, { ...silentLog, warn: (line) => warnings.push(line) })).toEqual([
    { network: "BRIDGE", dns: { nameservers: ["10.0.0.2"], search: ["a.example"], options: [] } },
    { network: "USER", networkName: "shop", dns: { nameservers: ["::2"], search: ["b.example"], options: ["ndots:2"] } },
  ]);
  expect(warnings).toEqual([expect.stringContaining("mesos entries")]);
});

const bridge = { network_mode: "BRIDGE", dns: {} };

test.each([
  [[], "the value must be an object"],
  [{ docker: {} }, "must be lists"],
  [{ docker: [{ ...bridge, network_mode: "HOST" }] }, "BRIDGE or USER"],
  [{ docker: [{ ...bridge, dns: { nameservers: ["dns.example"] } }] }, '"dns.example" is not a valid IP address'],
  [{ docker: [{ ...bridge, dns: { search: "a" } }] }, "search must be a list of strings"],
  [{ docker: [bridge, bridge] }, "the same network"],
])("%j is rejected", (value, reason) => {
  expect(() => containerDnsFlag(JSON.stringify(value), silentLog)).toThrow(reason);
});
