import { randomBytes } from "node:crypto";
import { ZooKeeper } from "@mesolite/zookeeper";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Put } from "../interfaces.ts";
import { readZkSnapshot } from "./read-snapshot.ts";
import { encodeValue } from "./stored-value.ts";
import { ZkSessions } from "./zk-sessions.ts";
import { openZkStore } from "./zk-store.ts";

const root = "/marathon/state";
const put = (key: string, value: number | undefined): Put => ({
  key,
  value: value === undefined ? undefined : Buffer.from(`${value}`),
});

async function startStore(isLeading: (server: FakeZooKeeper) => boolean = () => true) {
  const server = await FakeZooKeeper.start();
  const address = `zk://marathon:sesame@${server.connectString}${root}`;
  const sessions = new ZkSessions({ address, log: () => {} });
  onTestFinished(async () => {
    await sessions.close();
    await server.stop();
  });
  const store = await openZkStore({ sessions, root, fence: () => (isLeading(server) ? root : undefined) });
  await store.load();
  const snapshot = async (maxDelayMs = 0): Promise<Record<string, string>> =>
    Object.fromEntries(
      [...(await readZkSnapshot({ address, maxDelayMs }))].map(([key, value]) => [key, Buffer.from(value).toString("latin1")]),
    );
  return { address, server, sessions, store, snapshot };
}

test("a snapshot contains whole commits while the leader creates, changes and deletes keys", async () => {
  const { sessions, store, snapshot } = await startStore();
  const fixed = Array.from({ length: 20 }, (_, i) => `fixed-${i}`);
  const commit = (round: number): Promise<void> =>
    store.commit([
      ...fixed.map((key) => put(key, round)),
      put(`only-${round}`, round),
      put(`only-${round - 1}`, undefined),
      put("odd", round % 2 === 1 ? round : undefined),
    ]);
  let committed = 1;
  await commit(committed);
  const writing = new AbortController();
  const writer = (async () => {
    while (!writing.signal.aborted) {
      await commit(committed + 1);
      committed++;
      // The pause is counted in round trips, so that it does not depend on the speed of the machine.
      if (committed % 3 === 0) for (let i = 0; i < 8; i++) await sessions.client.exists(root);
    }
  })();
  for (let i = 0; i < 2; i++) {
    const before = committed;
    const found = await snapshot();
    const round = Number(found["fixed-0"]);
    const keys = [...fixed, `only-${round}`, ...(round % 2 === 1 ? ["odd"] : [])];
    expect(found).toEqual(Object.fromEntries(keys.map((key) => [key, `${round}`])));
    expect(round).toBeGreaterThanOrEqual(before);
  }
  writing.abort();
  await writer;
  expect(committed).toBeGreaterThan(4);
});

test("a leader that never stops writing pauses for a snapshot", async () => {
  const { address, store } = await startStore();
  const [writing, { getData }] = [new AbortController(), ZooKeeper.prototype];
  let round = 0;
  const commit = (): Promise<void> =>
    store.commit([put(`only-${round}`, undefined), put("last", ++round), put(`only-${round}`, 1)]);
  await commit();
  const writer = (async () => {
    while (!writing.signal.aborted) await commit();
  })();
  onTestFinished(() => void vi.restoreAllMocks());
  // The reader is further from the server than the leader.
  vi.spyOn(ZooKeeper.prototype, "getData").mockImplementation(async function (...args) {
    const node = await getData.apply(this, args);
    for (let i = 0; i < 8 && args[0].endsWith("/last"); i++) await this.sync();
    return node;
  });
  const found = await readZkSnapshot({ address, timeoutMs: 15_000, pauseAfterMs: 50 }).finally(() => writing.abort());
  await writer;
  expect([...found.keys()].sort()).toEqual(["last", `only-${String(Buffer.from(found.get("last") ?? []))}`]);
});

test("a reader that hangs during its pause does not stop the leader", async () => {
  const { sessions, store, snapshot } = await startStore();
  await sessions.client.create(`${root}/writes/pause`, undefined, { mode: "ephemeral" });
  for (const round of [1, 2, 3]) await store.commit([put("key", round)]);
  expect(await snapshot()).toEqual({ key: "3" });
});

test("a snapshot that cannot keep up with the leader waits for a pause instead of listing the keys again and again", async () => {
  const { store, snapshot } = await startStore();
  const keys = Array.from({ length: 40 }, (_, i) => `key-${i}`);
  const { getChildren } = ZooKeeper.prototype;
  let [lists, commits, writing] = [0, 0, Promise.resolve()];
  const stats = vi.spyOn(ZooKeeper.prototype, "exists");
  onTestFinished(() => void vi.restoreAllMocks());
  // The leader invalidates the lists as fast as they are read, until the reader asks whether it still writes.
  vi.spyOn(ZooKeeper.prototype, "getChildren").mockImplementation(async function (...args) {
    const names = await getChildren.apply(this, args);
    if (++lists < 3_000 && lists % 16 === 0 && !stats.mock.calls.some(([path]) => path.endsWith("/writes"))) {
      const value = ++commits % 2 === 1 ? 1 : undefined;
      await (writing = writing.then(() => store.commit(keys.map((key) => put(key, value)))));
      await this.sync();
    }
    return names;
  });
  const found = await snapshot();
  expect(Object.keys(found)).toHaveLength(commits % 2 === 1 ? keys.length : 0);
  expect(lists).toBeLessThan(1_500);
});

test.for([
  [1, undefined],
  [40, "1"],
])("with %i keys in a bucket, a patient snapshot has the later value %s", async ([count, expected]) => {
  const { sessions, store, snapshot } = await startStore();
  for (let i = 0; i < count; i++) await sessions.client.create(`${root}/00/${i}`, (await encodeValue("", Buffer.from("0"))).head);
  const { exists } = ZooKeeper.prototype;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(ZooKeeper.prototype, "exists").mockImplementation(async function (path) {
    if (path.endsWith("/writes") && this !== sessions.client) await store.commit([put("later", 1)]);
    return exists.call(this, path);
  });
  expect((await snapshot(200))["later"]).toBe(expected);
});

test("a large commit that its leader applied only in part appears as a whole", async () => {
  const keyCount = ({ tree }: FakeZooKeeper): number =>
    tree.get(root) ? tree.childrenOf(root).flatMap((name) => tree.childrenOf(`${root}/${name}`)).length : 0;
  const { server, store, snapshot } = await startStore((zookeeper) => keyCount(zookeeper) < 900);
  const large = randomBytes(1_000_000);
  await store.commit([put("deleted", 1), { key: "large", value: large }]);
  const many = Array.from({ length: 1_500 }, (_, i) => put(`key-${i}`, 2));
  await expect(store.commit([...many, put("deleted", undefined)])).rejects.toMatchObject({ fault: "fenced" });
  expect(keyCount(server)).toBeLessThan(1_100);

  const { large: found, ...others } = await snapshot();
  expect(found === large.toString("latin1")).toBe(true);
  expect(others).toEqual(Object.fromEntries(many.map(({ key }) => [key, "2"])));
});

test("a missing store is empty, and an invalid value is an error", async () => {
  const { server, sessions, snapshot } = await startStore();
  expect((await readZkSnapshot({ address: `zk://${server.connectString}/other` })).size).toBe(0);
  await sessions.client.create(`${root}/00/foreign`, Uint8Array.of(9));
  await expect(snapshot()).rejects.toMatchObject({ fault: "corrupt" });
});
