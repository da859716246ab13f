import { must, parseRange } from "@mesolite/base";
import { expect, test } from "vitest";
import { targetOf } from "./container-networks.ts";
import { changeScript } from "./nft-script.ts";

const range = must(parseRange("198.18.0.0/16"), "the range");
const rules = (...slots: string[]) => [{ protocol: "tcp", port: 80, slots } as const];
const lines = (script: string): string[] =>
  script.replaceAll(" element ip mesolite_vips_198_18_0_0_16", "").split("\n").slice(0, -1);

test("a change touches only the elements that differ", () => {
  expect(changeScript(range, "198.18.9.9", rules("10.0.0.1:1"), rules("10.0.0.1:1"))).toBe("");
  expect(lines(changeScript(range, "198.18.9.9", rules("10.0.0.1:1"), rules("10.0.0.1:1", "10.0.0.2:2")))).toEqual([
    "delete services { 198.18.9.9 . tcp . 80 }",
    "add services { 198.18.9.9 . tcp . 80 : goto pick_2 }",
    "add tcp_backends { 198.18.9.9 . 80 . 1 : 10.0.0.2 . 2 }",
  ]);
});

test("a port outside the range is listed even without backends, so that connections to it are rejected", () => {
  expect(lines(changeScript(range, "192.0.2.1", [], rules()))).toEqual(["add outside_range { 192.0.2.1 . tcp . 80 }"]);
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
