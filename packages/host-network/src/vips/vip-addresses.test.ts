import { must, parseRange, rangeContains } from "@mesolite/base";
import { expect, test } from "vitest";
import { VipAddresses } from "./vip-addresses.ts";

const range = (text: string) => must(parseRange(text), text);
const addresses = (text = "198.18.0.0/16", ...allowed: string[]) => new VipAddresses(range(text), allowed.map(range));

test("machines give a name the same address in any order", () => {
  const [a, b] = [addresses(), addresses()];
  for (const key of ["db", "web"]) a.assign(key, undefined);
  for (const key of ["web", "db"]) b.assign(key, undefined);
  expect([a.get("db"), a.get("web")]).toEqual([b.get("db"), b.get("web")]);
  expect(rangeContains(range("198.18.0.0/16"), a.get("db") ?? "")).toBe(true);
});

test("a full range is an error, and a released address is used again", () => {
  const small = addresses("10.9.0.0/28");
  const keys = Array.from({ length: 11 }, (_, index) => `app${index}`);
  for (const key of keys) small.assign(key, undefined);
  expect(new Set(keys.map((key) => small.get(key)))).toEqual(new Set(keys.map((_, index) => `10.9.0.${index + 4}`)));
  expect(small.assign("more", undefined)).toEqual({ ok: false, error: expect.stringContaining("Set a larger range") });
  const freed = small.get("app3");
  small.release("app3");
  expect(small.assign("more", undefined)).toEqual({ ok: true, value: freed });
});

test("a stored address is kept unless the range has changed", () => {
  expect(addresses().assign("db", undefined, "198.18.77.7")).toEqual({ ok: true, value: "198.18.77.7" });
  expect(addresses().assign("db", undefined, "10.0.0.7")).toEqual(addresses().assign("db", undefined));
});

test.each([
  ["198.18.0.2", undefined],
  ["198.18.15.255", undefined],
  ["192.168.0.9", undefined],
  ["198.18.0.1", "is reserved"],
  ["198.18.16.0", "is reserved"],
  ["192.168.1.9", "add 192.168.1.9/32 to --vip_allowed_ranges"],
  ["198.18.0.02", "not a valid IPv4 address"],
])("the fixed address %s", (address, reason) => {
  const result = addresses("198.18.0.0/16", "192.168.0.0/24").assign("key", address);
  expect(result).toEqual(reason ? { ok: false, error: expect.stringContaining(reason) } : { ok: true, value: address });
});

test.each(["198.18.0.1/16", "198.18.0.0", "198.18.0.0/33", "300.0.0.0/8", ""])("%j is not a valid range", (text) => {
  expect(parseRange(text)).toBeUndefined();
});
