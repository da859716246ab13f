import { expect, test } from "vitest";
import {
  baseText,
  classidMark,
  classText,
  forgetMarksText,
  ingressLimitText,
  type Mark,
  markText,
  minorOf,
  queueText,
  removeAddressText,
  removeClassText,
} from "./rules.ts";

const tables = { known: "t", held: "t_held" };
const link = { name: "eth0", speed: 12_500_000 };

/** Returns the rules of one chain, in order. */
function rulesOf(version: 1 | 2, chain: string): readonly string[] {
  const start = `add rule inet t ${chain} `;
  const lines = baseText(tables, link, version).split("\n");
  return lines.filter((line) => line.startsWith(start)).map((line) => line.slice(start.length));
}

test("cgroup v1: a packet's class is that of its socket's cgroup", () => {
  // nftables 1.1 rejects "meta priority set meta cgroup" without a map.
  const classify = "meta priority set meta cgroup map @classids";
  expect(rulesOf(1, "sent")).toEqual([`oifname "eth0" ${classify}`]);
  expect(rulesOf(1, "arrived")).toEqual([
    `iifname "eth0" ${classify}`,
    'iifname "eth0" update @arrivals { meta priority counter }',
  ]);
  expect(baseText(tables, link, 1)).toContain("add map inet t classids { typeof meta cgroup : meta priority; }\n");
  expect(markText(tables, classidMark(0x10), 0x10)).toBe("add element inet t classids { 1298464784 : 4d65:10 }\n");
  expect(baseText(tables, link, 1)).not.toContain("groups");
});

test("cgroup v2: maps a socket's cgroup to a class at every level that can hold containers", () => {
  const classify = [2, 3, 4].map((level) => `meta priority set socket cgroupv2 level ${level} map @groups`);
  expect(rulesOf(2, "sent")).toEqual(classify.map((one) => `oifname "eth0" ${one}`));
  expect(rulesOf(2, "arrived").slice(0, 3)).toEqual(classify.map((one) => `iifname "eth0" ${one}`));
  expect(baseText(tables, link, 2)).toContain("add map inet t groups { type cgroupsv2 : classid; }\n");
  expect(forgetMarksText(tables, 2)).toContain("flush map inet t groups\n");
});

test.each([1, 2] as const)("cgroup v%i: identifies containers with their own network by address", (version) => {
  expect(rulesOf(version, "passing")).toEqual([
    'oifname "eth0" meta priority set ip saddr map @addresses4',
    'iifname "eth0" meta priority set ip daddr map @addresses4',
    'oifname "eth0" meta priority set ip6 saddr map @addresses6',
    'iifname "eth0" meta priority set ip6 daddr map @addresses6',
    'iifname "eth0" update @arrivals { meta priority counter }',
  ]);
});

test.each<[Mark, string]>([
  [{ kind: "group", value: "mesos/c1" }, 'add element inet t groups { "mesos/c1" : 4d65:1f }\n'],
  [{ kind: "address", value: "172.17.0.2" }, "add element inet t addresses4 { 172.17.0.2 : 4d65:1f }\n"],
  [{ kind: "address", value: "fd00::2" }, "add element inet t addresses6 { fd00::2 : 4d65:1f }\n"],
])("identifies a container by %j", (mark, text) => {
  expect(markText(tables, mark, 0x1f)).toBe(text);
});

test("removes an address mapping before the address is reassigned", () => {
  expect(removeAddressText(tables, "172.17.0.2")).toBe("delete element inet t addresses4 { 172.17.0.2 }\n");
});

test("a throttled container has its own chain, which is updated atomically", () => {
  const limit = "add rule inet t_held c1f limit rate over 2500000 bytes/second burst 131072 bytes drop\n";
  const element = "element inet t_held rates { 4d65:1f";
  expect(ingressLimitText(tables, 0x1f, true, 2.5e6)).toBe(`add chain inet t_held c1f\n${limit}add ${element} : jump c1f }\n`);
  expect(ingressLimitText(tables, 0x1f, false, 2.5e6)).toBe(`flush chain inet t_held c1f\n${limit}`);
  expect(ingressLimitText(tables, 0x1f, false, undefined)).toBe(`delete ${element} }\ndelete chain inet t_held c1f\n`);
});

test("the qdisc is slightly slower than the link, rates are in bytes per second, and quantum and burst scale with the rate", () => {
  expect(queueText(link)).toBe(
    "qdisc add dev eth0 root handle 4d65: htb default ffff\n" +
      "class replace dev eth0 parent 4d65: classid 4d65:1 htb rate 12250000bps ceil 12250000bps quantum 200000 burst 20000 cburst 20000\n",
  );
  expect(classText(link, 0x1f, 2_500_000, Infinity)).toBe(
    "class replace dev eth0 parent 4d65:1 classid 4d65:1f htb rate 2450000bps ceil 12250000bps quantum 40000 burst 20000 cburst 20000\n",
  );
  expect(classText({ ...link, speed: 1.25e9 }, "machine", 0, 1e9, 5e6)).toBe(
    "class replace dev eth0 parent 4d65:1 classid 4d65:ffff htb rate 1000bps ceil 1000000000bps quantum 3000 burst 5000000 cburst 1000000\n",
  );
  expect(removeClassText(link, 0x1f)).toBe("class del dev eth0 classid 4d65:1f\n");
});

test("only container classes have a number", () => {
  expect(["4d65:1f", "4d65:1", "4d65:ffff", "none", "8001:1f", "31"].map(minorOf)).toEqual([
    0x1f,
    undefined,
    undefined,
    undefined,
    undefined,
    undefined,
  ]);
});
