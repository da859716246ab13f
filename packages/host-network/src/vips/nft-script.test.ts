import { must, parseRange } from "@mesolite/base";
import { expect, test } from "vitest";
import { targetOf } from "./container-networks.ts";
import { TableContent, Transaction } from "./table-content.ts";

const range = must(parseRange("198.18.0.0/16"), "the range");
const backend = (id: number, fields = {}) => ({
  endpointId: `${id}`,
  address: `10.0.${id >> 8}.${id & 255}`,
  port: 0,
  weight: 1,
  ...fields,
});

/** Returns a function that changes one port of a VIP, and returns the commands for elements. */
function vip(address: string, protocol: string, port: number, content = new TableContent(range)) {
  return (backends, endpointIds?) => {
    const transaction = new Transaction();
    content.change(transaction, new Map(), address, [{ protocol, port, backends }], endpointIds);
    return Array.from(transaction.script.join("").matchAll(/^(\w+) element ip \w+(.*)/gm), ([, verb, rest]) => verb + rest);
  };
}

test("a change touches only the elements that differ", () => {
  const change = vip("198.18.9.9", "tcp", 80);
  change([backend(1, { port: 1 })]);
  expect(change([backend(1, { port: 1 })])).toEqual([]);
  expect(change([backend(1, { port: 1 }), backend(2, { port: 2 })])).toEqual([
    "delete services { 198.18.9.9 . tcp . 80 }",
    "add services { 198.18.9.9 . tcp . 80 : goto pick_2 }",
    "add tcp_backends { 198.18.9.9 . 80 . 1 : 10.0.0.2 . 2 }",
  ]);
});

test("the last slot of a large service takes the place of a removed one", () => {
  const change = vip("198.18.9.9", "all", 0);
  change(Array.from({ length: 1000 }, (_, id) => backend(id)));
  expect(change([], ["5"])).toEqual([
    "delete all_ports { 198.18.9.9 }",
    "add all_ports { 198.18.9.9 : goto pick_all_999 }",
    "delete all_backends { 198.18.9.9 . 5, 198.18.9.9 . 999 }",
    "add all_backends { 198.18.9.9 . 5 : 10.0.3.231 }",
  ]);
});

test("a UDP flow on any port is stale once its backend gets no new traffic", () => {
  const content = new TableContent(range);
  const change = vip("198.18.9.9", "all", 0, content);
  const flow = { protocol: "udp", address: "198.18.9.9", port: 53, target: "10.0.0.1:53" };
  change([backend(1, { rank: 1 })]);
  expect(content.staleFlow(flow)).toBeUndefined();
  change([backend(2)], ["2"]);
  expect(content.staleFlow(flow)).toEqual({ ...flow, port: 0, target: "10.0.0.1:0" });
});

test("a port outside the range is listed even without backends, so that connections to it are rejected", () => {
  expect(vip("192.0.2.1", "tcp", 80)([])).toEqual(["add outside_range { 192.0.2.1 . tcp . 80 }"]);
});

test("only the machine that runs a container bypasses its published port", () => {
  const local = new Map([
    ["10.0.0.1", { device: "eth0", prefixLength: 24 }],
    ["172.17.0.1", { device: "docker0", prefixLength: 16 }],
  ]);
  const on = (address: string, containerAddress: string) =>
    targetOf({ endpointId: "a", weight: 1, address, port: 31_000, container: { address: containerAddress, port: 80 } }, local);
  expect(on("10.0.0.1", "172.17.0.2")).toEqual({ target: "172.17.0.2:80", bridge: "docker0" });
  expect(on("10.0.0.2", "172.17.0.2")).toEqual({ target: "10.0.0.2:31000" });
  expect(on("10.0.0.1", "10.88.0.2")).toEqual({ target: "10.0.0.1:31000" });
});
