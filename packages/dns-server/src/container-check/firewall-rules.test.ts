import { expect, it } from "vitest";
import { firewallCommands } from "./firewall-rules.ts";

const blocked = { bridge: "docker0", subnet: "172.17.0.0/16", inputPorts: ["53", "31000-32000"], isForwardingBlocked: false };
const table = (name, chain, policy) =>
  `table ${name} {\n\tchain other {\n\t}\n\tchain ${chain} {\n\t\ttype filter hook ${chain.toLowerCase()} priority filter; policy ${policy};\n\t}\n}\n`;
const usual = table("ip filter", "INPUT", "drop") + table("ip mesolite_vips_198_18_0_0_16", "input", "accept");
const iptables = ["udp", "tcp"].map(
  (name) => `iptables -I INPUT -i docker0 -p ${name} -m multiport --dports 53,31000:32000 -j ACCEPT`,
);
const ufw = ["udp", "tcp"].map((name) => `ufw allow in on docker0 to any port 53,31000:32000 proto ${name}`);
const nft = ["nft 'insert rule inet host input iifname docker0 meta l4proto { tcp, udp } th dport { 53, 31000-32000 } accept'"];
const firewalld = ["firewall-cmd --permanent --zone=trusted --add-source=172.17.0.0/16", "firewall-cmd --reload"];

it.each([
  ["iptables beside an open table", "-P INPUT DROP", table("inet host", "input", "accept"), iptables],
  ["ufw", "-P INPUT DROP\n-A ufw-before-input -i lo -j ACCEPT", "", ufw],
  ["a disabled ufw", "-N ufw-before-input\n-A INPUT -j ufw-before-input", "", iptables],
  ["firewalld", "", table("inet firewalld", "input", "accept"), firewalld],
  ["nftables", "-P INPUT ACCEPT", table("inet host", "input", "drop") + table("inet f2b", "input", "accept"), nft],
  ["nftables with a final rule", "", table("inet host", "input", "accept"), nft],
  ["two firewalls", "-P INPUT DROP", table("inet host", "input", "drop"), [...iptables, ...nft]],
])("prints the rules for %s", (_, rules, tables, expected) => {
  expect(firewallCommands({ iptables: rules, nftChains: usual + tables }, blocked)).toEqual(expected);
});

it("does not blame Docker's policy for a forward chain of nftables", () => {
  const ruleset = { iptables: "-P FORWARD DROP", nftChains: table("inet host", "forward", "drop") };
  const commands = firewallCommands(ruleset, { ...blocked, inputPorts: [], isForwardingBlocked: true });
  expect(commands).toEqual(Array(3).fill(expect.stringContaining("insert rule inet host forward")));
});
