import { expect, test } from "vitest";
import type { Contents } from "./archive.ts";
import { marathonChanges } from "./marathon-plan.ts";

const storeOf = (records: Record<string, unknown>): Contents =>
  new Map(Object.entries(records).map(([key, record]) => [key, Buffer.from(JSON.stringify(record))]));

test("changes name pods, secrets and groups, and show no values", async () => {
  const current = { "apps/p": { pod: { a: 1 }, instances: 3 }, "secrets/db": { sealed: "x" }, "groups/g": { version: "2" } };
  const backup = { "apps/p": { pod: { a: 2 }, instances: 1 }, "secrets/db": { sealed: "y" }, "groups/g": { version: "1" } };
  expect(await marathonChanges(storeOf({ ...current, "groups/h": {} }), storeOf(backup))).toEqual([
    { kind: "group", id: "/h", action: "delete" },
    { kind: "pod", id: "/p", action: "update", detail: "pod, instances 3 -> 1" },
    { kind: "secret", id: "db", action: "update", detail: "value" },
  ]);
});

test("a secret that was only re-encrypted is no change", async () => {
  const under = (keyId: string, changedAt: string) =>
    storeOf({ "secrets/db": { sealed: keyId, keyId, rotatedOut: [keyId], changedAt } });
  expect(await marathonChanges(under("new", "1"), under("old", "1"))).toEqual([]);
  expect(await marathonChanges(under("new", "2"), under("old", "1"))).toMatchObject([{ id: "db" }]);
});
