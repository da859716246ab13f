import { hash, randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { blobPath, layerPath } from "@mesolite/base";
import { restoredStore, runToCompletion } from "@mesolite/marathon";
import type { ContentUse } from "@mesolite/marathon/stored-content";
import { silentLog } from "@mesolite/runtime";
import { SecretBox } from "@mesolite/service";
import { afterAll, expect, test, vi } from "vitest";
import { ArtifactStore } from "../artifacts/artifact-store.ts";
import { Catalog } from "../artifacts/catalog.ts";
import { listArtifacts } from "../artifacts/list-artifacts.ts";
import { LocalReplica } from "../artifacts/local-replica.ts";
import { ImageStore } from "./image-store.ts";

const root = mkdtempSync(join(tmpdir(), "mesolite-images-"));
vi.useFakeTimers({ toFake: ["Date", "performance"] });
afterAll(() => void vi.useRealTimers());
afterAll(() => rmSync(root, { recursive: true }));

const hourMs = 3_600_000;
const secrets = SecretBox.ofThisProcess();
const sha = (content: string): string => hash("sha256", content);
const all = (): boolean => true;
const name = "shop/web";
const use = (parts: Partial<ContentUse>): ContentUse => ({
  id: "/shop/web",
  versionMs: Date.now(),
  isPrevious: false,
  isCurrent: true,
  images: [],
  blobs: [],
  ...parts,
});
const configOf = (layers: readonly string[], architecture = "amd64"): string =>
  JSON.stringify({ os: "linux", architecture, rootfs: { diff_ids: layers.map((layer) => `sha256:${sha(layer)}`) } });

async function lead(saved: ReadonlyMap<string, Uint8Array> = new Map(), dir = mkdtempSync(join(root, "m"))) {
  const records = new Map(saved);
  const catalog = new Catalog(async (puts) => {
    for (const { key, value } of puts) void (value ? records.set(key, value) : records.delete(key));
  });
  Array.from(catalog.load(records));
  const replicas = { local: new LocalReplica(dir, () => "m", silentLog), peers: () => [] };
  const store = new ArtifactStore({ catalog, replicas, limits: { belongsToTeam: all }, mayAct: all, log: silentLog });
  const uses: ContentUse[] = [];
  const images = await ImageStore.open({ store, uses: () => uses, delayMs: hourMs, secrets, log: silentLog }, records);
  const save = (path: string, ...chunks: Buffer[]) => store.save({ path, data: Readable.from(chunks) });
  return {
    records,
    dir,
    store,
    images,
    uses,
    save,
    list: () => runToCompletion(images.describe(images.catalog.list(), all)),
    filesOnDisk: () => readdirSync(join(dir, ".content")).length,
    async file(content: string) {
      const path = blobPath("/shop", sha(content));
      await save(path, Buffer.from(content));
      await images.embedded.add(path);
      return path;
    },
    async push(tag: string, layers: readonly string[], temporary = true) {
      vi.advanceTimersByTime(1);
      for (const layer of layers)
        for (const path of await store.missingBlobs([layerPath("/shop", sha(layer))])) await save(path, gzipSync(layer));
      return images.put({ name, tag }, { configs: [configOf(layers)], temporary }, "ann");
    },
    async collectAfter(hours: number) {
      vi.advanceTimersByTime(hours * hourMs);
      await images.collector.collect();
      await store.reconcile();
    },
  };
}

test.each([
  ["other content", [gzipSync("b")]],
  ["no gzip", [Buffer.from("not gzip"), randomBytes(100_000), Buffer.from("more")]],
  ["a truncated stream", [gzipSync("a").subarray(0, 15)]],
  ["trailing data", [gzipSync("a"), Buffer.alloc(9), Buffer.from("x"), Buffer.from("y")]],
  ["nothing", []],
])("a layer with %s is rejected", async (_what, chunks) => {
  const { save, store } = await lead();
  await expect(save(layerPath("/shop", sha("a")), ...chunks)).rejects.toMatchObject({ status: 400 });
  expect(store.catalog.total.files).toBe(0);
});

test("a blob cannot be replaced, and lists hide it", async () => {
  const { file, save, store } = await lead();
  await expect(save(await file("a"), Buffer.from("b"))).rejects.toMatchObject({ status: 400 });
  expect(await listArtifacts(store, "", "", all)).toMatchObject({ artifacts: [], usedBytes: 1 });
});

test("an image can name only the layers of its own group", async () => {
  const { push, images, store } = await lead();
  await push("1", ["a"]);
  expect(await store.missingBlobs([layerPath("/other", sha("a"))])).toHaveLength(1);
  await expect(images.put({ name: "other/web" }, { configs: [configOf(["a"])] }, "eve")).rejects.toMatchObject({ status: 409 });
  for (const config of ["null", "{", configOf([]), configOf(["a"]).replace("]", '],"Diff_I\\u0044s":[]')])
    await expect(images.put({ name }, { configs: [config] }, "ann")).rejects.toMatchObject({ status: 400 });
});

test("a tag moves, an ID does not, and each platform gets its own manifest", async () => {
  const first = await lead();
  const { id } = await first.push("1", ["a", "b"]);
  await first.images.put({ name, tag: "1" }, { configs: [configOf(["a"]), configOf(["b"], "arm64")] }, "ann");
  const { images } = await lead(first.records, first.dir);
  expect((await images.manifest({ name, tag: "1" }, "linux/arm64")).layers).toMatchObject([{ diffId: sha("b") }]);
  expect((await images.manifest({ name, tag: "1", id }, "linux/amd64")).layers).toHaveLength(2);
  await expect(images.manifest({ name, id }, "linux/arm64")).rejects.toThrow("built for linux/amd64");
});

test.each([true, false])("the store stops growing with the number of releases (temporary: %s)", async (temporary) => {
  const { push, file, uses, collectAfter, list, filesOnDisk, images } = await lead();
  for (let release = 0; release < 6; release++) {
    const image = await push(`${release}`, ["base", `code ${release}`], temporary);
    const previous = uses.splice(0).slice(0, 1);
    uses.push(
      use({ images: [image], blobs: [await file(`config ${release}`)] }),
      ...previous.map((one) => ({ ...one, isCurrent: false })),
    );
    await collectAfter(2);
  }
  expect(list().map(({ tags, state, isComplete }) => `${tags.join()} ${state} ${isComplete}`)).toEqual([
    "5 inUse true",
    "4 rollback true",
  ]);
  expect([filesOnDisk(), images.embedded.paths.length]).toEqual([1 + 2 * 3, 2]);
});

test("a manual tag stays if it was never deployed, or if it is the newest", async () => {
  const { push, uses, collectAfter, list } = await lead();
  await push("spare", ["a"], false);
  uses.push(use({ images: [await push("old", ["b"], false), await push("new", ["c"], false)] }));
  await collectAfter(0);
  uses.pop();
  await collectAfter(10_000);
  expect(list().flatMap(({ tags }) => tags)).toEqual(["new", "spare"]);
});

test("an apply in progress keeps its blobs, also during a slow upload and after a failover", async () => {
  const first = await lead();
  const path = await first.file("a");
  vi.advanceTimersByTime(2 * hourMs);
  expect(await first.store.missingBlobs([path])).toEqual([]);
  await first.collectAfter(0.9);
  await first.store.leases.during("/shop/_blobs/large", () => first.collectAfter(3));
  await first.collectAfter(0.9);
  const next = await lead(first.records, first.dir);
  await next.collectAfter(0.9);
  expect(next.filesOnDisk()).toBe(1);
  await next.collectAfter(0.2);
  expect(next.filesOnDisk()).toBe(0);
});

test("removal is refused while the image is in use, and frees only its own layers", async () => {
  const { push, uses, images, list, store } = await lead();
  await push("1", ["base", "a"]);
  const image = await push("2", ["base", "b"]);
  const remove = (force: boolean) => images.remove({ name, tag: "2" }, force, all);
  uses[0] = use({ images: [image] });
  await expect(remove(true)).rejects.toThrow("in use by /shop/web");
  uses[0] = use({ images: [image], isCurrent: false });
  await expect(remove(false)).rejects.toThrow("needed to roll back /shop/web");
  await remove(true);
  expect([list(), store.catalog.total.files]).toMatchObject([[{ tags: ["1"], isComplete: true }], 3]);
  await expect(images.manifest(image, "linux/amd64")).rejects.toMatchObject({ status: 404 });
});

test("restoring older state brings back a collected config, and keeps newer content for a month", async () => {
  const first = await lead();
  const path = await first.file("old config");
  const backup = new Map(first.records);
  await first.collectAfter(2);
  expect(first.filesOnDisk()).toBe(0);
  await first.push("new", ["a"]);
  const { uses, collectAfter, list, store } = await lead(restoredStore(first.records, backup, Date.now()), first.dir);
  uses.push(use({ blobs: [path] }));
  await collectAfter(29 * 24);
  expect(list()).toMatchObject([{ state: "kept", isComplete: true }]);
  await collectAfter(48);
  expect([list(), await text(await store.replication.read(sha("old config")))]).toEqual([[], "old config"]);
});

test("a rebuilt cluster has its configs, and reports a lost image until it is pushed again", async () => {
  const first = await lead();
  const [image, path] = [await first.push("1", ["a"]), await first.file("password")];
  const { uses, collectAfter, store, images, push } = await lead(restoredStore(new Map(), first.records, Date.now()));
  uses.push(use({ images: [image], blobs: [path] }));
  await collectAfter(0);
  expect(await text(await store.replication.read(sha("password")))).toBe("password");
  const problems = async () => [
    (await images.manifest(image, "linux/amd64")).problem,
    ...(await listArtifacts(store, "", "", all)).warnings,
  ];
  expect(await problems()).toEqual([
    expect.stringContaining("2 of the image's parts"),
    expect.stringContaining("mesolite apply"),
  ]);
  await push("1", ["a"]);
  expect(await problems()).toEqual([undefined]);
});

test.each(["maxTeamBytes", "maxBytes"])("at %s, the oldest versions make space for a release", async (limit) => {
  const { push, file, uses, collectAfter, list, store } = await lead();
  const large = (): string => randomBytes(75_000).toString("base64");
  Object.assign(store.limits, { [limit]: 750_000 });
  const release = async (tag: number): Promise<void> => {
    const next = use({ images: [await push(`${tag}`, ["base", large()])], blobs: [await file(large())] });
    uses.push(next, ...uses.splice(0).map((one) => ({ ...one, isCurrent: false, isPrevious: one.isCurrent })));
    await collectAfter(0.01);
  };
  const complete = () => list().flatMap(({ tags, isComplete }) => (isComplete ? tags : []));
  for (let tag = 0; tag < 6; tag++) await release(tag);
  expect(complete()).toEqual(["5", "4", "3", "2"]);

  // An apply that returns to old files has checked them, and now sends too much.
  await store.missingBlobs(uses[3]!.blobs);
  await expect(file(large().repeat(7))).rejects.toMatchObject({ status: 507 });
  expect(complete()).toEqual(["5", "4"]);
  expect(uses.map(({ blobs }) => store.copiesOf(blobs[0]!))).toEqual([1, 1, 0, 1, 0, 0]);
});

test.each(["maxTeamBytes", "maxBytes"])("an upload that exceeds %s takes no space from another team", async (limit) => {
  const { push, uses, save, list, store } = await lead();
  uses.push(use({ images: [await push("1", ["a"])], isCurrent: false }));
  Object.assign(store.limits, { [limit]: store.catalog.total.bytes + 1000 });
  await save("/blog/a", randomBytes(600));
  await expect(save("/blog/b", randomBytes(store.catalog.total.bytes))).rejects.toMatchObject({ status: 507 });
  expect(list()).toHaveLength(1);
});

test("an embedded file without a key ID is re-encrypted, and is then recovered without the old key", async () => {
  const [oldKey, newKey] = [randomBytes(32), randomBytes(32)];
  secrets.useKeysOf(new SecretBox(oldKey));
  const first = await lead();
  const path = await first.file("password");
  const withoutKeyId = (value: Uint8Array): Buffer =>
    Buffer.from(
      Buffer.from(value)
        .toString()
        .replace(/"keyId":"\w+",/, ""),
    );
  const { images, records } = await lead(new Map([...first.records].map(([key, value]) => [key, withoutKeyId(value)])));
  secrets.useKeysOf(new SecretBox(newKey, [oldKey]));
  for (const copy of images.embedded.copies) await images.embedded.reencrypt(copy);
  secrets.useKeysOf(new SecretBox(newKey));
  const last = await lead(records);
  await last.images.embedded.recover(path);
  expect(last.filesOnDisk()).toBe(1);
});
