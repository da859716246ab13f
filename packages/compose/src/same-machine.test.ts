import { expect, test } from "vitest";
import { converted } from "../test/compose.ts";

const socket = "volumes: [/var/run/docker.sock:/tmp/docker.sock]";
const appsOf = (edge: string, web: string, state: object = {}) =>
  converted(`services:\n  edge: { image: a, ${edge} }\n  web: { image: a, ${web} }\n  db: { image: a }`, {
    network: {},
    cluster: { apps: new Map(), volumes: [], images: new Map(), ...state },
  }).project!.group.apps;
const together = (apps: readonly object[]) => apps.map((app) => JSON.stringify(app).includes("same-machine"));

test.each([
  [socket, "", [true, true, true]],
  ["volumes: [/var/run:/var/run]", "", [true, true, true]],
  [socket, "deploy: { mode: global }", [true, false, true]],
  [`${socket}, x-mesolite: { constraints: [] }`, "", [false, false, false]],
  ["", "", [false, false, false]],
])("the services that share a machine with %j and %j", (edge, web, expected) => {
  expect(together(appsOf(edge, web))).toEqual(expected);
});

test("a deployed project keeps its placement", () => {
  const deployed = (edge: string) => ({ apps: new Map(appsOf(edge, "").map((app) => [app["id"], app])) });
  expect(appsOf(socket, "", deployed(socket))).toEqual(appsOf(socket, ""));
  const volumes = ["a", "b"].map((agentId) => ({ appId: `/shop/${agentId}`, agentId }));
  for (const state of [deployed(""), { volumes }]) expect(together(appsOf(socket, "", state))).toEqual([false, false, false]);
});
