/** Tests replication with real directories. The tests run the leader's loops by hand. */
import { hash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { silentLog } from "@mesolite/runtime";
import { afterAll, expect, test, vi } from "vitest";
import { ArtifactStore } from "./artifact-store.ts";
import { Catalog } from "./catalog.ts";
import { listArtifacts } from "./list-artifacts.ts";
import { LocalReplica } from "./local-replica.ts";
import type { Replica } from "./replica.ts";
import type { SizeLimits } from "./size-limits.ts";

const root = mkdtempSync(join(tmpdir(), "mesolite-replicas-"));
vi.useFakeTimers({ toFake: ["Date"] });
afterAll(() => void vi.useRealTimers());
afterAll(() => rmSync(root, { recursive: true }));

const sha = (content: string): string => hash("sha256", content);

class Machine {
  readonly dir = mkdtempSync(join(root, "m"));
  readonly local = new LocalReplica(this.dir, () => "m", silentLog);
  isDown = false;
  readonly remote: Replica = {
    address: "peer",
    inventory: async () => this.#reach().inventory(),
    read: async (...args) => this.#reach().read(...args),
    write: async (...args) => this.#reach().write(...args),
    drop: async (...args) => this.#reach().drop(...args),
    absorb: async (...args) => this.#reach().absorb(...args),
  };

  /** The content of all files on its disk. */
  get files(): string[] {
    const entries = readdirSync(this.dir, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    return entries.map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8")).sort();
  }

  #reach(): LocalReplica {
    if (this.isDown) throw new Error("no response");
    return this.local;
  }
}

function cluster(limits: Partial<SizeLimits> = {}) {
  const records = new Map<string, Uint8Array>();
  const lead = (leader: Machine, ...peers: Machine[]) => {
    const catalog = new Catalog(async (puts) => {
      for (const { key, value } of puts) void (value ? records.set(key, value) : records.delete(key));
    });
    Array.from(catalog.load(records));
    const replicas = { local: leader.local, peers: () => peers.map(({ remote }) => remote) };
    const store = new ArtifactStore({
      catalog,
      replicas,
      limits: { belongsToTeam: () => true, ...limits },
      mayAct: () => true,
      log: silentLog,
    });
    return {
      store,
      put: (path: string, content: string) => store.save({ path, data: Readable.from([Buffer.from(content)]) }),
      get: async (path: string) => text(await store.replication.read((await store.find(path))?.sha256 ?? "")),
      list: () => listArtifacts(store, "", "", () => true),
      async settle() {
        for (const { local } of [leader, ...peers]) await local.scrub(new AbortController().signal);
        for (let round = 0; round < 2; round++) {
          vi.advanceTimersByTime(3_000);
          await store.reconcile();
          await store.repair();
        }
      },
    };
  };
  return { records, lead, a: new Machine(), b: new Machine(), c: new Machine() };
}

test("an acknowledged upload survives the leader, even if the next leader missed it", async () => {
  const { lead, a, b, c } = cluster();
  c.isDown = true;
  await lead(a, b, c).put("/t/f", "one");
  a.isDown = true;
  const next = lead(c, a, b);
  expect(await next.get("/t/f")).toBe("one");
  expect((await next.list()).replicas.map(({ onlyCopies }) => onlyCopies)).toEqual([0, 0, 1]);
  await next.settle();
  expect(await next.list()).toMatchObject({
    artifacts: [{ copies: 2 }],
    warnings: [expect.stringContaining("unavailable: no response")],
  });
});

test("an upload without a majority changes nothing and leaves nothing behind", async () => {
  const { lead, a, b, c } = cluster();
  await lead(a, b, c).put("/t/f", "old");
  b.isDown = c.isDown = true;
  await expect(lead(a, b, c).put("/t/f", "new")).rejects.toMatchObject({ status: 503 });
  const next = lead(a, b, c);
  await next.settle();
  expect([await next.get("/t/f"), a.files]).toEqual(["old", ["old"]]);
});

test("files follow the masters when one grows to three and all are replaced", async () => {
  const { lead, a, b, c } = cluster();
  await lead(a).put("/t/f", "one");
  let masters: [Machine, Machine, Machine] = [a, b, c];
  for (let i = 0; i < 4; i++) {
    await lead(...masters).settle();
    expect(masters.map(({ files }) => files)).toEqual([["one"], ["one"], ["one"]]);
    masters = [new Machine(), masters[0], masters[1]];
  }
});

test("a master that returns after two months deletes what was removed or replaced", async () => {
  const { lead, records, a, b, c } = cluster();
  const first = lead(a, b, c);
  for (const [path, content] of Object.entries({ "/f": "old", "/g": "gone", "/h": "shared", "/i": "shared" }))
    await first.put(path, content);
  await first.settle();
  c.isDown = true;
  await first.put("/f", "new");
  for (const path of ["/g", "/h"]) await first.store.remove(path);
  vi.advanceTimersByTime(60 * 24 * 3_600_000);
  await first.settle();
  await lead(c, a, b).settle();
  for (const { files } of [a, b, c]) expect(files).toEqual(["new", "shared"]);
  expect(records.size).toBe(2);
});

test("a late deletion does not undo a new upload of the same content", async () => {
  const { lead, a } = cluster();
  const { takenAtMs } = await a.local.inventory();
  await lead(a).put("/f", "one");
  await a.local.drop(sha("one"), takenAtMs);
  expect(a.files).toEqual(["one"]);
});

test("a damaged copy is never served, and is repaired or reported", async () => {
  const { lead, a, b } = cluster();
  const damage = ({ dir }: Machine): void => writeFileSync(join(dir, ".content", sha("one")), "damaged");
  const leader = lead(a, b);
  await leader.put("/f", "one");
  for (const machine of [a, b]) {
    damage(machine);
    expect(await leader.get("/f")).toBe("one");
    await leader.settle();
    expect(machine.files).toEqual(["one"]);
  }
  for (const machine of [a, b]) damage(machine);
  await expect(leader.get("/f")).rejects.toThrow("lost or damaged");
  expect(await leader.list()).toMatchObject({
    artifacts: [{ copies: 0 }],
    warnings: [expect.stringContaining("No available master")],
  });
  await leader.put("/f", "one");
  expect(b.files).toEqual(["one"]);
});

test("content that a restored state does not know is kept", async () => {
  const { lead, records, a } = cluster();
  await lead(a).put("/f", "one");
  records.clear();
  const restored = lead(a);
  await restored.settle();
  expect(await restored.get(`/lost+found/${sha("one")}`)).toBe("one");
  await restored.put("/f", "one");
  expect(await restored.list()).toMatchObject({ artifacts: [{ path: "/f" }], warnings: [] });
});

test("the directories of an earlier release are served and replicated, and a removed file does not return", async () => {
  const { lead, a, b, c } = cluster();
  for (const [{ dir }, name] of [
    [a, "both"],
    [b, "both"],
    [b, "standby"],
  ] as const) {
    mkdirSync(join(dir, "web"), { recursive: true });
    writeFileSync(join(dir, "web", name), name);
    utimesSync(join(dir, "web", name), 1_000, 1_000);
  }
  const leader = lead(a, b, c);
  expect(await leader.get("/web/both")).toBe("both");
  await leader.store.remove("/web/both");
  await leader.settle();
  expect((await leader.list()).artifacts).toMatchObject([{ path: "/web/standby", copies: 3 }]);
  for (const { files } of [a, b, c]) expect(files).toEqual(["standby"]);
  expect(existsSync(join(b.dir, "web/standby"))).toBe(true);
});

test("limits hold for concurrent uploads, and count identical and replaced content once", async () => {
  const { lead, a } = cluster({ maxBytes: 10, maxTeamBytes: 6 });
  const { put } = lead(a);
  await put("/a/f", "123456");
  await put("/a/f", "abcdef");
  await put("/a/same", "abcdef");
  await expect(put("/a/g", "x")).rejects.toThrow("The team a uses 6 B of 6 B");
  const outcomes = await Promise.allSettled([put("/b/f", "123"), put("/c/f", "456")]);
  expect(outcomes.filter(({ status }) => status === "rejected")).toMatchObject([{ reason: { status: 507 } }]);
});

test("rejects an upload that would fill the disk, or that has another hash", async () => {
  const { lead, a } = cluster();
  const save = (expected: object) => lead(a).store.save({ path: "/f", data: Readable.from([Buffer.from("x")]), expected });
  await expect(save({ sizeBytes: 2 ** 52 })).rejects.toThrow("must stay free");
  await expect(save({ sha256: sha("y") })).rejects.toMatchObject({ status: 400 });
  expect(a.files).toEqual([]);
});

test("lists in pages", async () => {
  const { lead, a } = cluster();
  const { store } = lead(a);
  for (let i = 1_000; i <= 2_000; i++)
    await store.catalog.change(() => ({ add: { path: `/t/${i}`, sha256: sha(""), sizeBytes: 0, uploadedAtMs: 0 } }));
  const { next = "" } = await listArtifacts(store, "/t", "", () => true);
  expect(await listArtifacts(store, "/t", next, () => true)).toMatchObject({ artifacts: [{ path: "/t/2000" }], next: undefined });
});

test("a restore does not overwrite a file that was replaced meanwhile", async () => {
  const { lead, a } = cluster();
  const { store, put, get } = lead(a);
  await put("/f", "old");
  async function* slowly() {
    await put("/f", "new");
    yield Buffer.from("old");
  }
  const restoring = store.save({ path: "/f", data: slowly(), expected: { sha256: sha("old") }, isRestore: true });
  await expect(restoring).rejects.toMatchObject({ status: 409 });
  expect(await get("/f")).toBe("new");
});
