import { ServiceTable } from "@mesolite/marathon";
import { expect, test } from "vitest";
import { DrainedEndpoints } from "./drained-endpoints.ts";

const tick = { kind: "schedulerDisconnected" };
const instance = { id: "i", appId: "/a", task: { id: "t" }, goal: "Decommissioned", condition: "Running" };

function stateWith({ killed = [], published = "draining", ...fields } = {}) {
  return {
    instances: { all: () => [{ ...instance, ...fields }] },
    kills: { draining: new Map(), waiting: new Set(killed), inFlight: new Map() },
    health: { excused: new Map() },
    services: { published: new Map([["/a", { endpoints: new Map([["i", { state: published }]]) }]]) },
  };
}

function watched(table = new ServiceTable()) {
  const check = new DrainedEndpoints([{ id: "w", table, isSynced: true, uses: () => true }]);
  check.stepped(stateWith(), { kind: "watchOpened", watcher: { id: "w" } }, 0);
  return check;
}

test("a task that a watcher uses is killed only after the deadline, or if it is unhealthy", () => {
  expect(() => watched().stepped(stateWith({ killed: ["i"] }), tick, 20_000)).toThrow("while watcher w still uses it");
  watched().stepped(stateWith({ killed: ["i"] }), tick, 30_000);
  watched().stepped(stateWith({ killed: ["i"], healthy: false }), tick, 1);
});

test("a serving task does not become a starting one", () => {
  expect(() => watched().stepped(stateWith({ published: "starting" }), tick, 1)).toThrow("now published as starting");
});

test("a watcher does not keep a deleted service", () => {
  const table = new ServiceTable();
  table.apply({
    revision: 1,
    services: [{ id: "/a", definition: {}, endpoints: [], removedEndpoints: [] }],
    removedServices: [],
  });
  expect(() => watched(table).checkConverged({ root: { apps: new Map() } })).toThrow("still has /a");
});

test.each([{ portIndex: -1 }, { portIndex: 0, allow: ["::1"] }])("a restricted route is not published as %j", (fields) => {
  const table = new ServiceTable();
  const definition = { routes: [{ host: "a", groups: ["external"], ...fields }] };
  table.apply({ revision: 1, services: [{ id: "/a", definition, endpoints: [], removedEndpoints: [] }], removedServices: [] });
  const apps = new Map([["/a", { id: "/a", upgradeStrategy: {}, expose: { host: "a", allow: ["::1"] } }]]);
  expect(() => watched(table).checkConverged({ root: { apps }, instances: { ofApp: () => [] } })).toThrow("wrong access rule");
});
