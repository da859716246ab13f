import { expect, test } from "vitest";
import { grantedNetwork, NetworkMembers, networksVariable } from "./network-members.ts";

const on = (...ids: string[]) => ({
  ipAddresses: ["10.64.0.3"],
  labels: [],
  joined: ids.map((id) => ({ name: id, id, labels: [] })),
});

test("a task joins exactly the networks that its definition and policy give it", () => {
  const members = new NetworkMembers();
  const environment = { [networksVariable]: `/a,${grantedNetwork}` };
  members.launched("t1", environment, on("/a", grantedNetwork));
  expect(() => members.launched("t2", environment, on("/a"))).toThrow("t2 joins [/a] instead");
  members.withdrawn();
  members.launched("t3", environment, on("/a"));
  expect(() => members.launched("t4", environment, on("/a", grantedNetwork))).toThrow("instead of [/a]");
});

test.each([{ ipAddress: "10.64.0.4" }, { networks: ["/b"] }, { networks: undefined }, { id: "other" }])(
  "an endpoint with %o is rejected",
  (change) => {
    const members = new NetworkMembers();
    const endpoint = { id: "t", state: "serving", ipAddress: "10.64.0.3", networks: ["/a"] };
    members.launched("t", {}, on("/a"));
    members.checkEndpoint(endpoint);
    expect(() => members.checkEndpoint({ ...endpoint, ...change })).toThrow("but its container has");
  },
);
