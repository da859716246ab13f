import { expect, test } from "vitest";
import { FakeNetworkHost } from "../../test/fake-network-host.ts";
import { foreignRoutes } from "./used-ranges.ts";

test("the private routes of all tables count, but not default routes or those of the cluster network", async () => {
  const host = new FakeNetworkHost();
  host.routes = `default via 10.9.0.1 dev eth0 onlink
0.0.0.0/1 dev tun0
100.101.2.3 dev tailscale0 table 52
blackhole 10.244.1.0/26 proto bird
throw 10.0.0.0/8 table 52
192.0.2.0/24 dev eth1
unreachable 10.32.0.0/11 proto 78
10.32.0.0/22 dev mesolite-br proto kernel scope link src 10.32.0.1
local 172.17.0.1 dev docker0 table local proto kernel scope host src 172.17.0.1`;
  const ranges = (await foreignRoutes(host)).map(({ text }) => text);
  expect(ranges).toEqual(["10.9.0.1/32", "100.101.2.3/32", "10.244.1.0/26", "172.17.0.1/32"]);
});
