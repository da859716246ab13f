import { expect, test } from "vitest";
import { readEvent, withEarlier } from "./marathon-event.ts";

test("finds the apps of an event in any of the fields that can hold them", () => {
  const apps = (body: object): readonly string[] | undefined => readEvent(JSON.stringify(body), 0)?.appIds;
  expect(apps({ eventType: "status_update_event", appId: "/web" })).toEqual(["/web"]);
  expect(apps({ eventType: "instance_changed_event", runSpecId: "/web" })).toEqual(["/web"]);
  expect(apps({ eventType: "api_post_event", appDefinition: { id: "/web" } })).toEqual(["/web"]);
  const steps = [{ actions: [{ app: "/a" }, { app: "/b" }] }, { actions: [{ app: "/a" }] }];
  expect(apps({ eventType: "deployment_success", plan: { steps } })).toEqual(["/a", "/b"]);
  expect(apps({ eventType: "scheduler_disconnected_event" })).toEqual([]);
});

test("uses Marathon's timestamp or else the arrival time, and ignores invalid JSON", () => {
  expect(readEvent('{"timestamp":"1970-01-01T00:00:07.000Z"}', 5)?.atMs).toBe(7000);
  expect(readEvent("{}", 5)?.atMs).toBe(5);
  expect(readEvent("no", 5)).toBeUndefined();
});

test("lists an event once if it arrives while earlier events are being fetched", () => {
  const event = (n: number) => readEvent(JSON.stringify({ n }), 0)!;
  const all = withEarlier([event(4), event(3)], [event(3), event(2)]);
  expect(all.map(({ body }) => body["n"])).toEqual([4, 3, 2]);
});
