import { expect, it } from "vitest";
import { fakeEndpoint, fakeService } from "../../../service/test/fake-service-feed.ts";
import { task } from "../../test/fake-master.ts";
import { testCatalog } from "../../test/test-catalog.ts";

const bridges = { subnets: ["172.17.0.0/16"], ownAddresses: ["10.0.0.1"] };
const name = "mail.shop.mesolite.internal";
/** On this machine's bridge, on another machine's bridge, and on a routed network. */
const endpoints = (ports) =>
  ["172.17.0.2", "172.17.0.3", "10.9.0.4"].map((ipAddress, number) =>
    fakeEndpoint(`e${number}`, 0, { agentId: number === 0 ? "c-S1" : "c-S2", ipAddress, number, ports }),
  );

it("does not resolve a service to the bridge address of another machine", () => {
  const dns = testCatalog({ bridges }).load();
  dns.setService(fakeService("/shop/mail", { ports: [], endpoints: endpoints([]) }));
  expect(dns.resolve(name)).toEqual(["10.9.0.4", "172.17.0.2"]);
  expect([dns.resolve(`1.${name}`), dns.resolve(`172-17-0-3.tasks.${name}`)]).toEqual(["NXDOMAIN", "NXDOMAIN"]);
});

it("leaves such an address out of virtual IPs and SRV records", () => {
  const dns = testCatalog({ bridges }).load();
  const ports = [{ protocols: ["tcp"], vips: [{ port: 25 }] }];
  dns.setService(fakeService("/shop/mail", { ports, endpoints: endpoints([{ containerPort: 25 }]) }));
  expect(dns.vips.get(name).ports[0].backends.map(({ address }) => address)).toEqual(["172.17.0.2", "10.9.0.4"]);
  expect(dns.resolve(`_port0._tcp.${name}`, "SRV")).toEqual([`0.${name}:25`, `2.${name}:25`]);
});

it.each(["mesos", "autoip.dcos.thisdcos.directory"])("gives the agent's address instead in the zone %s", (zone) => {
  const tasks = [task("a", "mail", { ips: ["172.17.0.2"] }), task("b", "mail", { on: 2, ips: ["172.17.0.3"] })];
  expect(testCatalog({ bridges }).load({ tasks }).resolve(`mail.marathon.${zone}`)).toEqual(["10.0.0.2", "172.17.0.2"]);
});
