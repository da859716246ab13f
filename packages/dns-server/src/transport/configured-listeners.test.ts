// The machine's addresses are replaced by loopback addresses, so that no test listens on a real network.
import { Resolver } from "node:dns/promises";
import { silentLog } from "@mesolite/runtime";
import packet from "dns-packet";
import { expect, it, onTestFinished } from "vitest";
import { ConfiguredListeners, listInterfaces } from "./configured-listeners.ts";
import { DnsListeners } from "./dns-listeners.ts";

const hasIpv6 = listInterfaces().lo?.some(({ address }) => address === "::1");

function respond(message) {
  const { id, questions } = packet.decode(message);
  return packet.encode({ type: "response", id, questions, answers: [{ type: "A", name: "a.test", data: "10.0.0.1" }] });
}

function setUp(ips, addresses, port = 0) {
  const [listeners, warnings] = [new DnsListeners(), []];
  onTestFinished(() => listeners.close());
  const entryOf = (address) => ({
    address,
    family: address.includes(":") ? "IPv6" : "IPv4",
    scopeid: +address.startsWith("fe80"),
  });
  const configured = new ConfiguredListeners({
    listen: (address, chosen) => listeners.add(address, chosen, respond),
    ips,
    port,
    interfaces: () => ({ lo: addresses.map(entryOf) }),
    log: { ...silentLog, warn: (line) => warnings.push(line) },
  });
  const isServed = (host) => {
    const resolver = new Resolver();
    resolver.setServers([`${host}:${configured.port}`]);
    return resolver.resolve4("a.test").then(Boolean, () => false);
  };
  return { configured, listeners, warnings, isServed };
}

it("0.0.0.0 follows the machine's IPv4 addresses, and keeps one port for all of them", async () => {
  const addresses = ["127.0.0.1", "127.0.0.2", "::1"];
  const { configured, isServed } = setUp(["0.0.0.0"], addresses);
  await configured.start();
  expect(configured.addresses).toEqual(["127.0.0.1", "127.0.0.2"]);
  addresses[1] = "127.0.0.3";
  await configured.refresh();
  expect(await Promise.all(["127.0.0.1", "127.0.0.2", "127.0.0.3"].map(isServed))).toEqual([true, false, true]);
});

it("0.0.0.0 starts while one address is in use, logs it once, and takes it when it is free", async () => {
  const other = setUp(["127.0.0.2"], []);
  await other.configured.start();
  const { port } = other.configured;
  await expect(setUp(["0.0.0.0"], ["127.0.0.2"], port).configured.start()).rejects.toMatchObject({ code: "addressInUse" });
  const { configured, warnings } = setUp(["0.0.0.0"], ["127.0.0.2", "127.0.0.3"], port);
  await configured.start();
  await configured.refresh();
  expect([configured.addresses, warnings]).toEqual([["127.0.0.3"], [expect.stringContaining("127.0.0.2")]]);
  await other.listeners.close();
  await configured.refresh();
  expect(configured.addresses).toEqual(["127.0.0.2", "127.0.0.3"]);
});

// Some machines have IPv6 disabled.
it.skipIf(!hasIpv6)(":: listens on both families, but not on link-local addresses", async () => {
  const { configured, warnings, isServed } = setUp(["::"], ["127.0.0.1", "::1", "fe80::1"]);
  await configured.start();
  expect([configured.addresses, warnings]).toEqual([["127.0.0.1", "::1"], []]);
  expect(await isServed("[::1]")).toBe(true);
});
