import { expect, test } from "vitest";
import type { Contents } from "./archive.ts";
import { deletedVolumes, keptValueNotes, marathonChanges } from "./marathon-plan.ts";

const storeOf = (records: Record<string, unknown>): Contents =>
  new Map(Object.entries(records).map(([key, record]) => [key, Buffer.from(JSON.stringify(record))]));

test("changes name pods, secrets and groups, and show no values", async () => {
  const current = {
    "apps/p": { pod: { a: 1 }, instances: 3 },
    "secrets/db": { name: "db", sealed: "x", changedAt: "2" },
    "groups/g": { version: "2" },
  };
  const backup = {
    "apps/p": { pod: { a: 2 }, instances: 1 },
    "secrets/db": { name: "db", sealed: "y", changedAt: "1" },
    "groups/g": { version: "1" },
  };
  expect(await marathonChanges(storeOf({ ...current, "groups/h": {} }), storeOf(backup))).toEqual([
    { kind: "group", id: "/h", action: "delete" },
    { kind: "pod", id: "/p", action: "update", detail: "pod, instances 3 -> 1" },
    { kind: "secret", id: "db", action: "update", detail: "only its history" },
  ]);
  expect(keptValueNotes(storeOf(current), storeOf(backup))).toEqual([expect.stringContaining("STAY SO: db.")]);
});

test("a secret that was only re-encrypted is no change", async () => {
  const under = (keyId: string, changedAt: string) =>
    storeOf({ "secrets/db": { name: "db", sealed: keyId, keyId, rotatedOut: [keyId], changedAt } });
  expect(await marathonChanges(under("new", "1"), under("old", "1"))).toEqual([]);
  expect(await marathonChanges(under("new", "2"), under("old", "1"))).toMatchObject([{ id: "db" }]);
});

test("finds the volumes that were deleted since the backup, but not the retained or moved ones", async () => {
  const named = (name) => ({ [`named-volumes/${name}`]: { appId: `/${name}`, instanceId: name } });
  const resident = (name) => ({ [`instances/${name}`]: { appId: `/${name}`, id: name, reservation: {} } });
  const backup = Object.assign(
    { "instances/web": { appId: "/web", id: "web" } },
    ...["a", "b", "c"].map(named),
    ...["d", "e", "f"].map(resident),
  );
  const current = { ...named("b"), "retained-volumes/c": {}, "retained-volumes/e": {}, "apps/f": {} };
  expect(await deletedVolumes(storeOf(current), storeOf(backup))).toEqual(["/a", "/d"]);
});
