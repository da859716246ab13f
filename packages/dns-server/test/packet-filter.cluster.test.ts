/** Sends real packets through the cluster network. Only machine 1 has br_netfilter, and only machine 2 a loose reverse path check. */
import { writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { need } from "../../../tests/support/needs.ts";
import { fakeMaster } from "./fake-master.ts";
import { addMachine, addPeer, plugIn } from "./network-lab.ts";
import { poll } from "./test-server.ts";

const refused = "ECONNREFUSED";
const briefly = { timeoutMs: 200 };

/** Stands in for virtual IPs and for Docker's published ports: 192.0.2.MN leads to 10.89.M.N. */
const translations = ["prerouting", "output"].map(
  (hook) => `table ip vips {
    chain ${hook} {
      type nat hook ${hook} priority -110;
      dnat to ip daddr map { 192.0.2.13 : 10.89.1.3, 192.0.2.14 : 10.89.1.4, 192.0.2.23 : 10.89.2.3 }
    }
  }\n`,
);

/** Node cannot set SO_BINDTODEVICE, with which a socket needs no route. */
const sendOnDevice = `socket S, AF_INET, SOCK_DGRAM, 0; setsockopt S, SOL_SOCKET, 25, $ARGV[0] or die;
  send S, $ARGV[2], 0, pack_sockaddr_in(80, inet_aton($ARGV[1]))`;

/** Sends an Ethernet header from a packet socket. The arguments are the index of the device, and the header in hex. */
const sendFrame = `socket S, 17, 3, 0 or die; send S, pack("H120", $ARGV[1]), 0, pack("S n i x12", 17, 0, $ARGV[0]) or die`;

async function startLab() {
  const master = await fakeMaster({ tasks: [] });
  const [one, two] = await Promise.all([
    addMachine(1, master, ["net.bridge.bridge-nf-call-iptables=1", "net.ipv4.conf.all.rp_filter=1"]),
    addMachine(2, master, ["net.bridge.bridge-nf-call-iptables=0", "net.ipv4.conf.all.rp_filter=2"]),
  ]);
  const outside = { ...addPeer(), address: "10.0.0.9" };
  one.ip(`link add link0 type veth peer link0 netns ${two.name}`);
  outside.ip("link add lan up type bridge", "address add 10.0.0.9/24 dev lan", "route add default via 10.0.0.1");
  for (const [index, machine] of [one, two].entries()) {
    outside.ip(`link add port${index} up master lan type veth peer eth0 netns ${machine.name}`);
    machine.ip("link set eth0 up", `address add 10.0.0.${index + 1}/24 dev eth0`, "route add default via 10.0.0.9");
    machine.ip("link set link0 address 02:00:00:00:00:01 arp off up");
    machine.run(["nft", translations.join("")]);
  }
  one.ip("link add docker0 up type bridge", "address add 172.17.0.1/24 dev docker0");
  const mapped = { mappedPorts: [{ port: 81, protocol: "tcp" }] };
  const containers = {
    bridged: plugIn(one, "docker0", "172.17.0.2"),
    web: await one.addContainer("web", ["/shop/front", "/shop/back"], mapped),
    cache: await one.addContainer("cache", ["/shop/back"], { isInternal: true }),
    blog: await one.addContainer("blog", ["/blog/default"]),
    db: await two.addContainer("db", ["/shop/back"], mapped),
    wiki: await two.addContainer("wiki", ["/blog/default"]),
  };
  await poll(() => containers.blog.connect(containers.wiki.address, briefly)).toBe(containers.blog.address);
  return { master, one, two, outside, ...containers };
}

async function checkIsolation({ one, two, outside, bridged, web, cache, blog, db, wiki }) {
  const cases = {
    "same machine": [web, cache.address, web.address],
    "other machine": [cache, db.address, cache.address],
    "other network": [blog, web.address, refused],
    "other network without br_netfilter": [wiki, db.address, refused],
    "other network and machine": [blog, db.address, refused],
    "unknown address": [web, "10.89.2.99", "timeout", briefly],
    "local virtual IP": [web, "192.0.2.14", web.address],
    "remote virtual IP": [web, "192.0.2.23", web.address],
    "own virtual IP": [web, "192.0.2.13", "10.89.1.1"],
    "own virtual IP without br_netfilter": [db, "192.0.2.23", "10.89.2.1"],
    "other network's local virtual IP": [blog, "192.0.2.13", refused],
    "other network's remote virtual IP": [blog, "192.0.2.23", refused],
    "mapped port from outside": [outside, "192.0.2.13", outside.address, { port: 81 }],
    "mapped port from docker-proxy": [one, web.address, "10.89.1.1", { port: 81 }],
    "local mapped port": [blog, "192.0.2.13", blog.address, { port: 81 }],
    "remote mapped port": [blog, "192.0.2.23", "10.89.1.1", { port: 81 }],
    "remote mapped port from the host": [one, "192.0.2.23", "10.89.1.1", { port: 81 }],
    "remote mapped port from docker0": [bridged, "192.0.2.23", "10.89.1.1", { port: 81 }],
    "the way out": [web, outside.address, "10.0.0.1"],
    "host port": [web, "10.0.0.1", web.address],
    "the way out of an internal network": [cache, outside.address, refused],
    "host port from an internal network": [cache, "10.0.0.1", refused],
    "host process": [one, web.address, refused],
    "remote host process": [two, web.address, refused],
    "host process through a virtual IP": [two, "192.0.2.13", refused],
    daemon: [one, cache.address, "10.89.1.2", { localAddress: "10.89.1.2" }],
    "remote daemon": [two, cache.address, "10.89.2.2", { localAddress: "10.89.2.2" }],
    "daemon address without root": [one, web.address, "timeout", { localAddress: "10.89.1.2", uid: 65_534, ...briefly }],
    gateways: [one, "10.89.2.1", "10.89.1.1"],
  };
  for (const [name, [client, host, expected, options]] of Object.entries(cases))
    expect.soft(await client.connect(host, options), name).toBe(expected);

  await outside.send(web.address, "forbidden: uplink");
  await bridged.send(web.address, "forbidden: docker0");
  await blog.send("10.89.1.255", "forbidden: broadcast");
  blog.ip(`address add ${web.address}/32 dev eth0`);
  for (const { address } of [cache, db]) await blog.send(address, "forbidden: wrong source", web.address);
  blog.ip(`address delete ${web.address}/32 dev eth0`);

  const invented = "06:00:00:00:00:99";
  blog.run(["perl", "-e", sendFrame, blog.ip("link show eth0").split(":")[0], `ffffffffffff${invented.replaceAll(":", "")}88b5`]);
  expect(one.run(["bridge", "fdb", "show"])).not.toContain(invented);
}

async function checkSwitchingIsolation({ one, two, outside, bridged, web, cache, blog, db }) {
  for (const machine of [one, two]) machine.configure({ isolation: false });
  await poll(() => blog.connect(db.address)).toBe(blog.address);
  expect(await two.connect(web.address)).toBe("10.89.2.1");
  expect(await bridged.connect(web.address)).toBe(bridged.address);
  expect(await bridged.connect(db.address)).toBe("10.89.1.1");
  for (const client of [one, two, bridged, blog]) expect(await client.connect(cache.address)).toBe(refused);
  await outside.send(web.address, "forbidden: uplink without isolation");
  await blog.send(db.address, "request");
  await db.send(blog.address, "response");
  await poll(() => blog.received()).toContain("response");

  // The destination's rules are sufficient.
  two.configure();
  await poll(() => blog.connect(db.address)).toBe(refused);
  await blog.send(db.address, "forbidden: established");
  one.configure();
  await poll(() => blog.connect(web.address)).toBe(refused);
}

async function checkOutage({ master, one, two, outside, bridged, web, cache, blog, db, wiki }) {
  const leases = await one.request("GET", "/leases");
  expect(await wiki.connect("10.0.0.2")).toBe(wiki.address);
  master.state = undefined;
  await Promise.all([one.killDns(), two.killDns()]);
  expect(await web.connect(db.address)).toBe(web.address);

  for (const machine of [one, two]) machine.run(["nft", "flush ruleset"]);
  for (const text of ["forbidden: flushed", "forbidden: flushed, after ARP"]) {
    for (const client of [blog, wiki, one, two, bridged, outside])
      for (const { address } of [web, db]) await client.send(address, text);
    for (const host of [outside.address, "10.0.0.1"]) await cache.send(host, text);
    for (const host of [outside.address, "10.0.0.2"]) await wiki.send(host, text);
    one.run(["perl", "-MSocket", "-e", sendOnDevice, "mesh0", web.address, `${text}, bound to the bridge`]);
    for (const client of [blog, wiki]) client.ip("neighbour flush all");
  }
  writeFileSync(`${one.dir}/network-state/leases`, "damaged");
  await Promise.all([one.startDns(), two.startDns()]);
  expect(await one.request("GET", "/leases")).toEqual(leases);
  expect(await web.connect(db.address)).toBe(web.address);
}

async function checkRelease({ one, two, web, cache, db }) {
  writeFileSync(`${one.dir}/saved`, one.run(["nft", "list ruleset"]));
  const flows = () => one.run(["conntrack", "-L"]);
  expect(flows()).toContain(`=${web.address} `);
  expect(await one.request("DELETE", "/leases/web")).toMatchObject({ status: 200 });
  expect(flows()).not.toContain(`=${web.address} `);

  // Machine 1 reloads a ruleset that still has the lease.
  one.run(["nft", `flush ruleset; include "${one.dir}/saved"`]);
  two.run(["nft", "flush ruleset"]);
  await poll(() => web.connect(cache.address, briefly)).toBe("timeout");
  await poll(() => cache.connect(db.address, briefly)).toBe(cache.address);
  await web.send(db.address, "forbidden: released");
}

test("only permitted packets pass, also after a change of isolation, a crash, a firewall reload and a release", async (context) => {
  need(context, "netns");
  const lab = await startLab();
  const { one, two, outside, web, cache, blog, db } = lab;
  expect(await one.access(web.address, db.address)).toBe("sharedNetwork");
  expect(await one.access(blog.address, db.address)).toBe("noSharedNetwork");
  for (const check of [checkIsolation, checkSwitchingIsolation, checkOutage, checkRelease]) await check(lab);
  for (const [name, peer] of Object.entries({ one, two, outside, web, cache, db }))
    expect
      .soft(
        (await peer.received()).filter((text) => text.startsWith("forbidden")),
        name,
      )
      .toEqual([]);

  await one.killDns();
  one.cleanUp();
  expect(one.ip("link show", "rule show", "route show table all") + one.run(["nft", "list tables"])).not.toMatch(
    /10.89|mesh0|mlsink/,
  );
});
