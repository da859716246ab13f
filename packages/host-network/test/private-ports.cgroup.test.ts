/** Sends real packets through the filter for private ports. A DNAT rule and a listener on the host take the place of Docker. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { addNetns, type Netns } from "../../../tests/support/machines/netns.ts";
import { need } from "../../../tests/support/needs.ts";
import { PortFilter } from "../src/ports/port-filter.ts";

const server = `
  const udp = dgram.createSocket("udp6", (data, from) => udp.send(data, from.port, from.address));
  udp.bind(+process.argv[1], () => net.createServer((socket) => socket.end("x")).listen(+process.argv[1], () => console.log("ready")));`;

/** Prints the targets that respond. */
const client = `
  for (const target of process.argv.slice(1)) {
    const [protocol, host, port] = target.split(" ");
    const report = () => console.log(target);
    if (protocol === "tcp") net.connect(+port, host).on("data", report);
    else dgram.createSocket("udp" + net.isIP(host), report).send("x", +port, host);
  }
  setTimeout(() => setImmediate(process.exit), 3000);`;

const run = ({ prefix: [program = "", ...args] }: Netns, ...command: string[]): string =>
  execFileSync(program, [...args, ...command], { encoding: "utf8" });

test("only listed clients reach a private port, by DNAT, over IPv6 or by a route to the bridge", async (context) => {
  need(context, "netns");
  const [host, container, outside] = [addNetns(), addNetns(), addNetns()];
  onTestFinished(() => [host, container, outside].forEach((one) => one.remove()));
  const ip = (where: Netns, ...commands: string[]) => commands.forEach((command) => run(where, "ip", ...command.split(" ")));
  ip(
    host,
    `link add eth0 up type veth peer eth0 netns ${outside.name}`,
    `link add docker0 up type veth peer eth0 netns ${container.name}`,
  );
  ip(host, "addr add 10.0.0.1/24 dev eth0", "addr add fd00::1/64 dev eth0 nodad", "addr add 172.17.0.1/24 dev docker0");
  ip(container, "link set eth0 up", "addr add 172.17.0.2/24 dev eth0", "route add default via 172.17.0.1");
  ip(
    outside,
    "link set eth0 up",
    "addr add 10.0.0.2/24 dev eth0",
    "addr add fd00::2/64 dev eth0 nodad",
    "route add default via 10.0.0.1",
  );
  run(host, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward");
  const dnat = "meta l4proto { tcp, udp } th dport { 31000, 31001 } dnat to 172.17.0.2:5432";
  run(host, "nft", `table ip engine { chain ports { type nat hook prerouting priority dstnat; ${dnat}; }; }`);
  for (const [{ prefix }, port] of [
    [host, "31000"],
    [container, "5432"],
  ] as const) {
    const child = spawn(prefix[0]!, [...prefix.slice(1), process.execPath, "-e", server, port]);
    onTestFinished(() => void child.kill());
    await once(child.stdout, "data");
  }

  const protocols = ["tcp", "udp"] as const;
  const ports = protocols.map((protocol) => ({ hostPort: 31_000, containerPort: 5432, protocol }));
  const addresses = ["10.0.0.1 31000", "10.0.0.1 31001", "172.17.0.2 5432", "fd00::1 31000"];
  const targets = protocols.flatMap((protocol) => addresses.map((address) => `${protocol} ${address}`));
  const reachable = async (clients: string[]): Promise<string[]> => {
    const nft = async (script: readonly string[]) => ({ ok: true, value: run(host, "nft", "--", script.join("")) });
    await new PortFilter("test", () => {}, nft).apply({ ports, clients, interfaces: ["eth0", "docker0"] });
    run(host, "sh", "-c", "{ echo flush ruleset; nft list ruleset; } | nft -f -"); // An operator may save and reload all rules.
    return run(outside, process.execPath, "-e", client, ...targets)
      .trim()
      .split("\n")
      .sort();
  };
  expect(await reachable(["10.0.0.2", "10.0.0.9/24", "0.0.0.0/0", "fd00::2"])).toEqual(targets);
  expect(await reachable(["10.0.0.3"])).toEqual(["tcp 10.0.0.1 31001", "udp 10.0.0.1 31001"]);
});
