import { expect, test } from "vitest";
import type { Traffic } from "../traffic.ts";
import { RequestRates } from "./request-rates.ts";

const traffic = (id: string, protocol = "HTTP/1.1") => ({ protocol, claim: { service: { id } } }) as unknown as Traffic;

test("reports the HTTP request rate of each service that asks for it, including 0", () => {
  let nowMs = 0;
  const rates = new RequestRates(() => nowMs);
  for (const id of ["/busy", "/idle"]) rates.update(id, { countsRequests: true });
  rates.update("/other", {});
  for (const one of [traffic("/busy"), traffic("/busy", "HTTP/2"), traffic("/busy", "TCP"), traffic("/other")]) rates.add(one);
  nowMs = 1000;
  expect(rates.take()).toBeUndefined();
  rates.update("/busy", { countsRequests: true });
  nowMs = 5000;
  expect(rates.take()).toEqual({ "/busy": 0.4, "/idle": 0 });
  rates.update("/idle", undefined);
  nowMs = 10_000;
  expect(rates.take()).toEqual({ "/busy": 0 });
});

test("reports the rates of a team after those of another have reached the limit", () => {
  let nowMs = 0;
  const rates = new RequestRates(() => nowMs);
  for (let i = 0; i <= 2_000; i++) rates.update(i < 2_000 ? `/eng/${i}` : "/ops/web", { countsRequests: true });
  nowMs = 5000;
  const ids = Object.keys(rates.take());
  expect([ids.length, ids.includes("/ops/web")]).toEqual([2_000, true]);
});
