import { expect, test } from "vitest";
import { restoredStore } from "../src/backup/restored-store.ts";
import { storeKeys } from "../src/store-keys.ts";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import { places, resident } from "./resident-app.ts";

type Contents = ReadonlyMap<string, Uint8Array>;

function startWith(c: FakeCluster, contents: Contents): void {
  c.store.clear();
  for (const [key, value] of contents) c.store.set(key, value);
  c.restart(99);
}

/** Deletes /db while its agent is away, so that the deletion of its volume stays pending. */
function withPendingDeletion() {
  const c = cluster(1);
  c.http("POST", "/v2/apps", resident("/db"));
  c.advance(30_000);
  const [beforeDeletion, before] = [new Map(c.store), places(c, "/db")];
  c.away.add("agent-0");
  c.http("DELETE", "/v2/apps/db?deleteVolumes=true");
  c.advance(30_000);
  return { c, before, beforeDeletion, afterDeletion: new Map(c.store) };
}

test.each([
  ["over the current store", (c: FakeCluster): Contents => c.store],
  ["into an empty store", (): Contents => new Map()],
])("a backup that is restored %s does not repeat a volume deletion that was cancelled since", (_, current) => {
  const { c, before, beforeDeletion, afterDeletion } = withPendingDeletion();
  startWith(c, restoredStore(c.store, beforeDeletion, c.nowMs));
  c.away.clear();
  c.advance(60_000);
  expect(places(c, "/db")).toEqual(before);

  startWith(c, restoredStore(current(c), afterDeletion, c.nowMs));
  c.advance(120_000);
  expect(c.reservations.volumes()).toHaveLength(1);
  expect(c.http("GET", "/v2/volumes").json.volumes).toMatchObject([{ appId: "/db", state: "retained" }]);
});

test("a volume deletion that is pending both in the backup and now is completed", () => {
  const { c, afterDeletion } = withPendingDeletion();
  startWith(c, restoredStore(c.store, afterDeletion, c.nowMs));
  c.away.clear();
  c.advance(120_000);
  expect(c.reservations.volumes()).toEqual([]);
});

test("a restore keeps a framework ID that replaced a removed one, but not the ID of a store that was lost and started empty", () => {
  const storeOf = (frameworkId: string, firstStart: string): Contents =>
    new Map([
      [storeKeys.frameworkId, Buffer.from(JSON.stringify(frameworkId))],
      [storeKeys.healthRecordedAfter, Buffer.from(JSON.stringify(firstStart))],
    ]);
  const idAfterRestore = (current: Contents): string =>
    String(restoredStore(current, storeOf("old", "January"), 0).get(storeKeys.frameworkId));
  expect([idAfterRestore(storeOf("new", "January")), idAfterRestore(storeOf("new", "March"))]).toEqual(['"new"', '"old"']);
});
