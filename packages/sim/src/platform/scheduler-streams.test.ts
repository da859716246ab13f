import { Random } from "@mesolite/base";
import type { MasterEvent } from "@mesolite/master";
import type { scheduler } from "@mesolite/wire";
import { beforeEach, expect, test } from "vitest";
import { EventQueue } from "./event-queue.ts";
import { Slowness } from "./slowness.ts";
import { type SchedulerClient, SchedulerStreams } from "./scheduler-streams.ts";

const suppress: scheduler.Call = { type: "SUPPRESS", suppress: { roles: [] } };

let queue = new EventQueue(0);
let master: MasterEvent[] = [];
let clientEvents: string[] = [];
let streams = newStreams();
let streamId = "";

const client: SchedulerClient = {
  incarnation: () => 1,
  event: ({ type }) => void clientEvents.push(String(type)),
  disconnected: () => void clientEvents.push("disconnected"),
  callFailed: (_, message) => void clientEvents.push(message),
};

function newStreams(): SchedulerStreams {
  const endpoint = { incarnation: () => 1, deliver: (event: MasterEvent) => void master.push(event) };
  const random = new Random(1);
  return new SchedulerStreams({ queue, random, master: endpoint, received: () => undefined, slowness: new Slowness(random) });
}

/** Returns the events that the master received since the previous call. */
const received = (): readonly string[] => master.splice(0).map((event) => event.kind);

function runUntil(ms: number): void {
  while (queue.runNext(ms));
}

beforeEach(() => {
  queue = new EventQueue(0);
  master = [];
  clientEvents = [];
  streams = newStreams();
  streams.subscribe(client, { user: "", name: "f" }, []);
  runUntil(10);
  for (const event of master) if (event.kind === "schedulerSubscribed") ({ streamId } = event);
});

function heartbeat(): void {
  streams.sendEvent(streamId, { type: "HEARTBEAT" });
}

test("both sides wait on a silent link, and pending messages arrive when it heals", () => {
  streams.silenceOne(30_000, "resumes");
  heartbeat();
  streams.call(client, suppress);
  runUntil(29_000);
  expect([received(), clientEvents]).toEqual([["schedulerSubscribed"], []]);
  runUntil(31_000);
  expect([received(), clientEvents]).toEqual([["schedulerCall"], ["HEARTBEAT"]]);
});

test("a reset link fails pending calls and notifies both sides", () => {
  streams.silenceOne(30_000, "breaks");
  heartbeat();
  streams.call(client, suppress);
  runUntil(31_000);
  expect(received()).toEqual(["schedulerSubscribed", "schedulerStreamClosed"]);
  expect(clientEvents).toEqual(["connection reset", "disconnected"]);
});

test("a client that misses heartbeats disconnects and cannot reconnect yet; the master gets its last call and the close much later", () => {
  streams.silenceOne(200_000, "resumes");
  streams.call(client, suppress);
  runUntil(80_000);
  expect([received(), clientEvents]).toEqual([["schedulerSubscribed"], ["disconnected"]]);
  streams.subscribe(client, { user: "", name: "f" }, []);
  runUntil(90_000);
  expect([received(), clientEvents]).toEqual([[], ["disconnected", "disconnected"]]);
  heartbeat();
  runUntil(201_000);
  expect(received()).toEqual(["schedulerCall", "schedulerStreamClosed"]);
  expect(clientEvents).toEqual(["disconnected", "disconnected"]);
  streams.subscribe(client, { user: "", name: "f" }, []);
  runUntil(202_000);
  expect(received()).toEqual(["schedulerSubscribed"]);
});

test("the heartbeat timeout of a broken link does not affect the next link", () => {
  streams.silenceOne(1_000, "breaks");
  runUntil(2_000);
  streams.subscribe(client, { user: "", name: "f" }, []);
  runUntil(50_000);
  streams.silenceOne(100_000, "resumes");
  runUntil(100_000);
  expect(clientEvents).toEqual(["disconnected"]);
  runUntil(130_000);
  expect(clientEvents).toEqual(["disconnected", "disconnected"]);
});
