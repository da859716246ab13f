import { silentLog } from "@mesolite/runtime";
import { expect, it, onTestFinished, vi } from "vitest";
import { weightedSlots } from "./balancer.ts";
import { PortTable } from "./port-table.ts";
import { ProbingBalancer } from "./probing-balancer.ts";

/** One virtual IP with a backend on each machine. `results` has the result of probes by `MACHINE` or `MACHINE:PORT`. */
function cluster(machines, { protocol = "tcp", isInformed = false } = {}) {
  vi.useFakeTimers({ toFake: ["setTimeout", "setInterval", "clearInterval", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const state = { results: {}, probes: [], serving: [] };
  const inner = {
    update: (_, read) => (state.serving = weightedSlots(read()[0].backends).map(({ address }) => address)),
    flush: async () => {},
  };
  const probe = async (address, port) => {
    state.probes.push(`${address}:${port}`);
    return state.results[`${address}:${port}`] ?? state.results[address] ?? "accepted";
  };
  const balancer = new ProbingBalancer(inner, { probe, agentPortOf: () => 5051, isInformed: () => isInformed }, silentLog);
  const set = (addresses) => {
    const backends = addresses.map((address) => ({ endpointId: address, address, port: 31000, weight: 1 }));
    balancer.update("198.18.16.1", new PortTable([{ protocol, port: 80, backends }]).read);
  };
  const servingWith = async (results, seconds = 3) => {
    Object.assign(state, { results, probes: [] });
    await vi.advanceTimersByTimeAsync(seconds * 1_000);
    return state.serving;
  };
  set(machines);
  return { state, set, servingWith };
}

it.each(["tcp", "udp", "all"])("avoids a dead machine over %s until it returns, but never all machines", async (protocol) => {
  const { state, set, servingWith } = cluster(["a", "b"], { protocol });
  expect(await servingWith({ b: "silent" })).toEqual(["a"]);
  set(["a", "b", "c"]);
  expect(state.serving).toEqual(["a", "c"]);
  expect(await servingWith({ a: "silent", b: "silent", c: "silent" })).toEqual(["a", "b", "c"]);
  expect(await servingWith({ a: "silent" })).toEqual(["b", "c"]);
  expect(await servingWith({})).toEqual(["a", "b", "c"]);
});

it("does not use the tasks that a reboot has ended", async () => {
  const { servingWith } = cluster(["a", "b"]);
  await servingWith({ b: "silent" });
  expect(await servingWith({ "b:31000": "refused" })).toEqual(["a"]);
});

it.each(["refused", "silent"])("keeps the tasks of an agent whose port is %s, until the machine dies", async (result) => {
  const { servingWith } = cluster(["a", "b"]);
  expect(await servingWith({ "b:5051": result })).toEqual(["a", "b"]);
  expect(await servingWith({ b: "silent" }, 31)).toEqual(["a"]);
});

it("stops probing when a service is left on one machine", async () => {
  const { state, set, servingWith } = cluster(["a", "b"]);
  await servingWith({ b: "silent" });
  set(["b"]);
  expect([await servingWith({}), state.probes]).toEqual([["b"], []]);
});

const many = Array.from({ length: 640 }, (_, index) => `m${index}`);

it("sends few probes in a healthy cluster, and none to apps", async () => {
  const { state, servingWith } = cluster(many, { isInformed: true });
  await servingWith({}, 10);
  expect(state.probes).toEqual(many.slice(0, 40).map((machine) => `${machine}:5051`));
});

it("finds half of a large cluster dead with a limited rate of probes", async () => {
  const { state, servingWith } = cluster(many);
  const dead = Object.fromEntries(many.slice(0, 320).map((machine) => [machine, "silent"]));
  expect(await servingWith(dead, 12)).toEqual(many.slice(320));
  expect(state.probes.length).toBeLessThanOrEqual(12 * 160);
});
