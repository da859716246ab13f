import { Socket } from "node:net";
import type { Acls } from "@mesolite/http-api";
import { expect, onTestFinished, test, vi } from "vitest";
import { OpenConnections } from "./open-connections.ts";

test("a change of permissions closes a principal's connections, except those of its schedulers", () => {
  vi.useFakeTimers();
  const acls: { current: Acls } = { current: { permissive: false, rules: {} } };
  const connections = new OpenConnections({ acls });
  onTestFinished(() => {
    connections.stop();
    vi.useRealTimers();
  });
  const sockets = [[true, true], [false], [false, true], [true, false]].map((requests) => {
    const socket = new Socket();
    for (const isScheduler of requests) connections.add(socket, "etl", isScheduler);
    return socket;
  });
  acls.current = { permissive: false, rules: { view_tasks: [{ principals: ["etl"], objects: ["role:web"] }] } };
  vi.advanceTimersByTime(5_000);
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([false, true, true, true]);
});

test("a changed entry closes only the connections whose password is no longer accepted", () => {
  vi.useFakeTimers();
  const entry = (sha256, ...sessions) => new Map([["ann", { sha256, sessions }]]);
  const credentials = { current: entry("old", "ended", "kept") };
  const connections = new OpenConnections({ credentials });
  onTestFinished(() => {
    connections.stop();
    vi.useRealTimers();
  });
  const sockets = ["ended", "kept", "old"].map((used) => {
    const recheck = () => Object.values(credentials.current.get("ann")).flat().includes(used);
    const socket = new Socket();
    connections.add(socket, "ann", false, recheck);
    return socket;
  });
  const closedAfter = (next) => {
    credentials.current = next;
    vi.advanceTimersByTime(5_000);
    return sockets.map(({ destroyed }) => destroyed);
  };
  expect(closedAfter(entry("old", "kept", "new"))).toEqual([true, false, false]);
  expect(closedAfter(entry("new", "kept", "old"))).toEqual([true, false, false]);
  expect(closedAfter(entry("new"))).toEqual([true, true, true]);
});
