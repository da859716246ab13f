import { eventJson, type PublishedEvent } from "@mesolite/marathon";
import { expect, test } from "vitest";
import { RecentEvents } from "./recent-events.ts";

const event = (json: string, about: readonly string[] = []): PublishedEvent => ({ eventType: "deployment_info", json, about });

const numbersIn = (json: string): number[] => (JSON.parse(json) as { n: number }[]).map(({ n }) => n);

const everything = () => true;

test("keeps the last thousand events, oldest first", () => {
  const recent = new RecentEvents("t");
  expect(recent.toJson(everything)).toBe("[]");
  for (let i = 0; i < 1001; i++) recent.add(event(`{"n":${i}}`));
  const numbers = numbersIn(recent.toJson(everything));
  expect([numbers.length, numbers[0], numbers.at(-1)]).toEqual([1000, 1, 1000]);
});

test("large events evict older ones", () => {
  const recent = new RecentEvents("t");
  const large = (n: number): string => JSON.stringify({ n, plan: "x".repeat(2 ** 20) });
  for (const n of [1, 2, 3]) recent.add(event(large(n)));
  expect(numbersIn(recent.toJson(everything))).toEqual([3]);
  recent.add(event(JSON.stringify("x".repeat(2 ** 22))));
  expect(recent.toJson(everything)).toBe("[]");
});

test("returns the events after a given ID while they are retained", () => {
  const recent = new RecentEvents("t");
  const ids = Array.from({ length: 1002 }, (_, n) => recent.idOf(recent.add(event(`{"n":${n}}`)).number));
  const after = (id: string): string | undefined =>
    recent
      .after(id)
      ?.map((one) => eventJson(one.event))
      .join();
  expect([ids[0], after(ids[1001]!), after(ids[999]!)]).toEqual(["t-1", "", '{"n":1000},{"n":1001}']);
  expect([recent.after(ids[1]!)?.length, recent.after(ids[0]!)]).toEqual([1000, undefined]);
  for (const strange of ["", "t-", "t-1003", "t-01002", "u-1002", "t-1e3", "t--1"]) expect(recent.after(strange)).toBeUndefined();
});

test("hides events about apps that the caller may not view", () => {
  const recent = new RecentEvents("t");
  recent.add(event("1"));
  recent.add(event("2", ["/a"]));
  recent.add(event("3", ["/a", "/b"]));
  expect(recent.toJson((id) => id === "/a")).toBe("[1,2]");
});

test("lazily serialized events are limited by count, and read like all others", () => {
  const recent = new RecentEvents("t");
  for (let n = 0; n < 1001; n++)
    recent.add({ eventType: "instance_changed_event", json: { fields: { n, host: undefined }, timestamp: "now" }, about: [] });
  const events = JSON.parse(recent.toJson(everything));
  expect([events.length, events[0]]).toEqual([1000, { n: 1, eventType: "instance_changed_event", timestamp: "now" }]);
});
