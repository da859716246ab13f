import { watchProtocol } from "@mesolite/api";
import { expect, onTestFinished, test, vi } from "vitest";
import { KeyFeed } from "./key-feed.ts";

const entry = (id: string, group = "external", pem = "1") => ({ id, pem, hosts: [{ host: id, groups: [group] }] });

function setUp() {
  const clock = { nowMs: 0 };
  const feed = new KeyFeed(
    () => {},
    () => clock.nowMs,
  );
  const read = (after?: string, proxy?: string, groups = ["external"]) =>
    feed.read({ groups, after, proxy }, AbortSignal.abort());
  return { clock, feed, read };
}

test("a proxy receives all certificates of its groups in pages, and then only the changes", async () => {
  const { feed, read } = setUp();
  const ids = Array.from({ length: 150 }, (_, i) => `h${i}`);
  for (const id of ids) feed.set(entry(id));
  feed.set(entry("private", "internal"));
  const first = await read();
  const second = await read(first.cursor);
  expect([first.isReset, first.hasMore, second.isReset, second.hasMore]).toEqual([true, true, false, false]);
  expect([...first.changed, ...second.changed].map(({ id }) => id)).toEqual(ids);
  feed.set(entry("h1"));
  feed.set(entry("h2", "external", "2"));
  feed.set(entry("h3", "internal"));
  feed.retain(new Set([...ids.slice(1), "private"]));
  expect(await read(second.cursor)).toMatchObject({ changed: [{ id: "h2", pem: "2" }], removed: ["h3", "h0"] });
});

test("a proxy does not see the IDs of certificates that its groups never had", async () => {
  const { feed, read } = setUp();
  for (const id of ["moved", "own"]) feed.set(entry(id));
  feed.set(entry("deleted", "internal"));
  const { cursor } = await read();
  feed.set(entry("added", "internal"));
  feed.set(entry("moved", "internal"));
  feed.set(entry("moved", "other"));
  feed.retain(new Set(["added", "moved"]));
  expect(await read(cursor)).toMatchObject({ changed: [], removed: ["moved", "own"] });
  expect(await read(cursor, undefined, ["*"])).toMatchObject({ removed: ["own", "deleted"] });
});

test("proxies start over when the feed has remembered too many former groups", async () => {
  const { feed, read } = setUp();
  const { cursor } = await read();
  const groups = Array.from({ length: 10_001 }, (_, i) => `g${i}`);
  feed.set({ id: "a", hosts: [{ host: "a", groups }] });
  feed.set(entry("a"));
  feed.retain(new Set(["a"]));
  const reset = await read(cursor);
  expect(reset).toMatchObject({ isReset: true, changed: [{ id: "a" }] });
  feed.retain(new Set(["a"]));
  expect(await read(reset.cursor)).toMatchObject({ isReset: false });
});

test("a request waits for a change, unless its cursor is from another leader", async () => {
  const { feed, read } = setUp();
  const { signal } = new AbortController();
  const waiting = feed.read({ groups: ["*"], after: (await read()).cursor }, signal);
  feed.set(entry("a"));
  const { cursor, changed } = await waiting;
  expect(changed).toHaveLength(1);
  expect(await setUp().feed.read({ groups: ["*"], after: cursor }, signal)).toMatchObject({ isReset: true });
});

test("a challenge waits for every proxy of the host's group, but only for a limited time", async () => {
  const { clock, feed, read } = setUp();
  const delivery = () => feed.delivery("a", ["external"]);
  const { cursor: old } = await read();
  feed.set(entry("a"));
  const { cursor } = await read(old);
  await read(cursor, "other", ["internal"]);
  expect(delivery()).toBe("waiting");
  await read(cursor, "fast");
  expect(delivery()).toBe("delivered");
  clock.nowMs = 5_000;
  await Promise.all([read(cursor, "fast"), read(old, "slow")]);
  expect(delivery()).toBe("waiting");
  clock.nowMs = 10_000;
  expect(delivery()).toBe("delivered");
  clock.nowMs = 20_000;
  expect(delivery()).toBe("noProxy");
});

test("a request without a change completes before a proxy's client times out", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { feed, read } = setUp();
  const onResponse = vi.fn();
  void feed.read({ groups: ["*"], after: (await read()).cursor }, new AbortController().signal).then(onResponse);
  await vi.advanceTimersByTimeAsync(watchProtocol.idleTimeoutMs - 1_000);
  expect(onResponse).toHaveBeenCalled();
});
