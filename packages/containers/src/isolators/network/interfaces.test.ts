import { expect, test } from "vitest";
import { findLink, interfacesIn } from "./interfaces.ts";

const head = "Inter-|   Receive            |  Transmit\n face |bytes    packets errs |bytes\n";
const files: Readonly<Record<string, string>> = {
  "/proc/net/dev": `${head}    lo:    3193      29    0 0 0 0 0 0 3193 29 0 0 0 0 0 0\n  eth0: 1575790953   51841    0 0 0 0 0 0 5055857 40528 0 0 0 0 0 0\nveth1a:7 1 0 0 0 0 0 0 8 1 0 0 0 0 0 0\n`,
  "/proc/net/route":
    "Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\n" +
    "eth0\t0000A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\nveth1a\t00000000\t0100A8C0\t0003\t0\t0\t200\t00000000\neth0\t00000000\t0100A8C0\t0003\t0\t0\t100\t00000000\n",
  "/sys/class/net/eth0/speed": "1000\n",
  "/sys/class/net/veth1a/speed": "-1\n",
};
const read = (path: string) => files[path];

test("picks the interface of the default route with the lowest metric, and reads its speed", () => {
  expect(findLink({}, read)).toEqual({ ok: true, value: { name: "eth0", speed: 125_000_000 } });
  expect(findLink({ name: "veth1a", speed: 5 }, read)).toEqual({ ok: true, value: { name: "veth1a", speed: 5 } });
  expect(interfacesIn(files["/proc/net/dev"] ?? "").get("veth1a")).toEqual({ received: 7, sent: 8 });
});

test.each([
  [{ name: "eth9" }, read, "--eth0_name=eth9: no such interface; the available interfaces are lo, eth0, veth1a"],
  [
    { name: "veth1a" },
    read,
    "interface veth1a does not report its speed: set it in bytes per second, such as --network_link_speed=",
  ],
  [{}, (path: string) => (path === "/proc/net/dev" ? read(path) : undefined), "no default route: set --eth0_name"],
])("with %j, the error says what is missing and how to set it", (flags, from, message) => {
  const found = findLink(flags, from);
  expect(found.ok ? "" : found.error).toContain(message);
});
