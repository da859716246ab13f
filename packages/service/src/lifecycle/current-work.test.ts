import { EventEmitter } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { expect, test } from "vitest";
import { trackWork, busyWith, countRequests } from "./current-work.ts";

test("names the newest operations, counts the rest, and omits finished ones", () => {
  expect(busyWith()).toBe("idle");
  const ends = ["a", "b", "c", "c", "d"].map((name) => trackWork(() => name));
  expect(busyWith()).toBe("d, c, c and 2 other operations");
  ends[4]?.();
  ends[3]?.();
  ends[3]?.();
  expect(busyWith()).toBe("c, b and a");
  for (const end of ends) end();
  expect(busyWith()).toBe("idle");
});

test("tracks a request until its response is closed", () => {
  const request = { method: "GET", url: "/x", socket: { remoteAddress: "::ffff:127.0.0.1" } };
  const response = Object.assign(new EventEmitter(), { req: request });
  let during = "";
  const listener = countRequests(() => void (during = busyWith()));
  listener(request as unknown as IncomingMessage, response as unknown as ServerResponse);
  expect([during, busyWith()]).toEqual(Array(2).fill("handling GET /x for 127.0.0.1"));
  response.emit("close");
  expect(busyWith()).toBe("idle");
});
