import { expect, test } from "vitest";
import type { ClusterState } from "@mesolite/membership";
import { settingsPlan } from "./settings-plan.ts";

function stateOf(names: readonly string[], settings?: object): ClusterState {
  return { machines: names.map((name) => ({ id: name, name, role: "agent" })), settings } as unknown as ClusterState;
}

const ttl = (value: string) => ({ "dns.ttl": { value, revision: 5, ip: "" } });
const current = stateOf(["a", "new"], { values: { "dns.ttl": "1" }, overrides: { a: ttl("2"), new: ttl("3") } });

test("restores the cluster's values, and the overrides of the machines that it shares with the backup", () => {
  const backup = stateOf(["a", "removed"], { values: { "proxy.port": "81" }, overrides: { a: ttl("4"), removed: ttl("5") } });
  const { edits, changes } = settingsPlan(current, backup);
  expect(edits).toEqual([{ key: "dns.ttl" }, { key: "proxy.port", value: "81" }, { key: "dns.ttl", value: "4", machineId: "a" }]);
  expect(changes[2]).toEqual({ kind: "setting", id: "dns.ttl on a", action: "update", detail: "2 -> 4" });
});

test("a backup of 4ebc1bbc leaves the settings as they are", () => {
  expect(settingsPlan(current, stateOf(["a"]))).toMatchObject({ edits: [], notes: [expect.stringContaining("no settings")] });
});

test("a login rule that was dropped does not return", () => {
  const [now, then] = ["dev=/shop", "dev=/shop,ops=admin"].map((text) =>
    stateOf([], { values: { "login.roles": text }, overrides: {} }),
  );
  expect(settingsPlan(now, then)).toEqual({ edits: [], changes: [], notes: [expect.stringContaining("login.roles")] });
});
