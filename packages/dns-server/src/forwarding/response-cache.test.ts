import packet from "dns-packet";
import { expect, it } from "vitest";
import { ResponseCache } from "./response-cache.ts";

const name = "a.test";
const a = (ttl) => ({ type: "A", name, ttl, data: "192.0.2.1" });
const soa = (ttl, minimum) => ({ type: "SOA", name: "test", ttl, data: { mname: "ns.test", rname: "root.test", minimum } });
const responseOf = (fields) => packet.encode({ type: "response", questions: [{ name, type: "A" }], ...fields });

it.each([
  ["the lowest TTL", { answers: [a(60), a(20)], additionals: [{ type: "OPT", name: "." }] }, 20],
  ["a long TTL", { answers: [a(86_400)] }, 300],
  ["NXDOMAIN", { flags: 3, authorities: [soa(60, 10)] }, 10],
  ["no records", { authorities: [soa(3_600, 3_600)] }, 30],
])("counts down and expires a response with %s", (_, fields, seconds) => {
  const cache = new ResponseCache(300);
  cache.set("key", responseOf(fields), 0);
  const { answers, authorities } = packet.decode(cache.get("key", (seconds - 2) * 1_000));
  expect(new Set([...answers, ...authorities].map(({ ttl }) => ttl))).toEqual(new Set([2]));
  expect([cache.get("key", seconds * 1_000), cache.size]).toEqual([undefined, 0]);
});

it("does not keep errors, incomplete responses, or responses without a lifetime", () => {
  const cache = new ResponseCache(300);
  const answers = [a(60)];
  const unfit = [{ flags: 2, answers }, { flags: packet.TRUNCATED_RESPONSE, answers }, { flags: 3 }, {}, { answers: [a(0)] }];
  for (const fields of [...unfit, { answers: [a(2 ** 31)] }]) cache.set("key", responseOf(fields), 0);
  const whole = responseOf({ answers, authorities: [soa(60, 60)] });
  for (let length = 12; length < whole.length; length++) cache.set("key", whole.subarray(0, length), 0);
  expect(cache.size).toBe(0);
});

it("drops the least recently used response at its size limit", () => {
  const cache = new ResponseCache(300, 700);
  for (const key of ["a", "b", "b", "c"]) {
    cache.set(key, responseOf({ answers: [a(60)] }), 0);
    cache.get("a", 0);
  }
  expect(["a", "b", "c"].filter((key) => cache.get(key, 0))).toEqual(["a", "c"]);
});
