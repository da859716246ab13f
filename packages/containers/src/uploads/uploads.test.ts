import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import {
  type ContainerSpec,
  type ContainerVolume,
  type UploadEntry,
  uploadIndexLines,
  type UploadSource,
  type UploadTerms,
} from "@mesolite/base";
import { expect, onTestFinished, test } from "vitest";
import type { ContainerBody } from "../docker/run-options.ts";
import { Uploads } from "./uploads.ts";

/** A string is the content of a file. */
type Tree = Readonly<Record<string, string | Partial<UploadEntry>>>;

const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex");
const link = (target: string) => ({ type: "link", target }) as const;

function specOf(containerId: string, volumes: readonly Partial<ContainerVolume>[]): ContainerSpec {
  return { containerId, volumes } as ContainerSpec;
}

function agent() {
  const work = fs.mkdtempSync(`${fs.existsSync("/dev/shm") ? "/dev/shm" : tmpdir()}/uploads-`);
  onTestFinished(() => fs.rmSync(work, { recursive: true }));
  const [volume, outside] = [`${work}/volumes/roles/shop/v`, `${work}/outside`];
  for (const directory of [volume, outside]) fs.mkdirSync(directory, { recursive: true });
  const uploads = new Uploads(work, { withBlob: ({ uri }, _signal, use) => use(`${work}/${uri}`) });
  const blob = (tree: Tree, cutBytes = 0): UploadSource => {
    const entries = Object.entries({ "": {}, ...tree } as Tree).map(([path, value]): UploadEntry =>
      typeof value === "string"
        ? { path, type: "file", mode: 0o751, size: value.length, sha256: hashOf(value) }
        : { path, type: "directory", mode: 0o755, ...value },
    );
    const text = [...uploadIndexLines(entries), ...Object.values(tree).filter((value) => typeof value === "string")].join("");
    fs.writeFileSync(`${work}/${hashOf(text)}`, text.slice(0, text.length - cutBytes));
    return { uri: hashOf(text), owner: { frameworkId: "f", executorId: "e", roles: [] } };
  };
  const launch = async (...mounts: Partial<ContainerVolume>[]): Promise<string> => {
    const volumes = mounts.map((mount) => ({ containerPath: "/conf", readOnly: true, ...mount }));
    const body = { HostConfig: {} } as ContainerBody;
    await uploads.place({ ...specOf("c", volumes), sandboxDir: work }, body, new AbortController().signal);
    return body.HostConfig.Mounts?.[0]?.Source ?? "";
  };
  const seed = (tree: Tree, earlier: readonly Tree[] = []) =>
    launch({ persistentRoot: volume, files: { ...blob(tree), earlier: earlier.map((one) => blob(one).uri) } });
  const status = async () => (await uploads.statuses([volume], true)).get(volume);
  const release = (tree: Tree, terms: UploadTerms = {}, cutBytes = 0) =>
    launch({ persistentRoot: volume, files: { ...blob(tree, cutBytes), terms: { isRequired: true, ...terms } } });
  const undo = (failed: Tree, tree: Tree) => release(tree, { isRequired: false, undoes: blob(failed).uri });
  const preview = (tree: Tree) => uploads.preview(volume, blob(tree));
  const write = (path: string, text: string) => fs.writeFileSync(`${volume}/${path}`, text);
  return { release, undo, preview, write, work, volume, outside, uploads, blob, launch, seed, status };
}

function treeAt(root: string): Tree {
  const valueOf = (path: string, stats = fs.lstatSync(path)) =>
    stats.isFile() ? fs.readFileSync(path, "utf8") : stats.isDirectory() ? {} : link(fs.readlinkSync(path));
  return Object.fromEntries(
    fs.readdirSync(root, { recursive: true, encoding: "utf8" }).map((path) => [path, valueOf(`${root}/${path}`)]),
  );
}

test("gives a container a copy with modes, links and mount points, and removes it afterwards", async () => {
  const { launch, blob, uploads } = agent();
  const tree = { empty: {}, "größe.sh": "echo", latest: link("größe.sh") };
  const copy = await launch(
    { files: blob(tree) },
    { containerPath: "/conf/a/b", files: blob({ "": "x" }) },
    { containerPath: "/conf/data" },
  );
  expect(treeAt(copy)).toEqual({ ...tree, a: {}, "a/b": "", data: {} });
  expect(fs.statSync(`${copy}/größe.sh`).mode & 0o7777).toBe(0o751);
  await uploads.recover([specOf("c", [])]);
  expect(fs.existsSync(copy)).toBe(true);
  await uploads.recover([]);
  expect(fs.existsSync(copy)).toBe(false);
});

test.each<Tree>([
  { "../x": "x" },
  { "/x": "x" },
  { a: link("../../../outside"), "a/x": "x" },
  { "": link("../../outside") },
  { a: {}, b: { path: "a", ...link("../../../outside") } },
  { a: { mode: 0o4755 } },
  { a: { type: "file", size: -1, sha256: "" } },
])("rejects the archive %j", async (tree) => {
  const { launch, blob } = agent();
  await expect(launch({ files: blob(tree) })).rejects.toThrow(/at \/conf: entry \d of the archive is invalid/);
});

const first: Tree = { a: "1", old: {}, "old/x": "moved", kind: "file", z: "1" };
const second: Tree = { a: "2", old: "now a file", kind: {}, "kind/x": "moved", added: "2", z: "2" };

test("replaces and restores uploaded files, and keeps those that a task has added", async () => {
  const { seed, release, volume, status } = agent();
  expect(await status()).toEqual({ state: "empty" });
  await seed(first);
  fs.writeFileSync(`${volume}/log`, "own");
  fs.chmodSync(`${volume}/a`, 0o600);
  for (const tree of [second, first]) {
    await release(tree, { mayRemove: true });
    expect([treeAt(volume), await status()]).toEqual([
      { ...tree, log: "own" },
      { state: "uploaded", path: "log" },
    ]);
  }
});

test.each([
  ["a", "a", "9"],
  ["a", "a", undefined],
  ["a-wal", "a", "commit"],
  ["a-wal", "a", ""],
  ["added", "added", "own"],
  ["old/own", "old", "own"],
])("changes nothing after a task has written %s", async (file, path, content) => {
  const { seed, release, preview, volume, status } = agent();
  await seed(first);
  if (content === undefined) fs.rmSync(`${volume}/${file}`);
  else fs.writeFileSync(`${volume}/${file}`, content);
  const before = treeAt(volume);
  const { conflicts } = await preview(second);
  expect(conflicts?.paths).toEqual([path]);
  await expect(release(second, { mayRemove: true })).rejects.toThrow(`a task have changed ${path}.`);
  await release(second, { isRequired: false, mayRemove: true });
  expect([treeAt(volume), await status()]).toEqual([before, { state: "written", path, isBehind: true }]);
  await release(second, { mayRemove: true, overwrites: conflicts?.digest });
  expect([treeAt(volume), await status()]).toMatchObject([second, { state: "uploaded" }]);
});

test("adds nothing to the data in a volume that started empty", async () => {
  const { seed, volume } = agent();
  fs.writeFileSync(`${volume}/db`, "rows");
  await seed(first);
  expect(treeAt(volume)).toEqual({ db: "rows" });
});

test("does not follow a link that has replaced a directory", async () => {
  const { seed, release, preview, volume, outside, status } = agent();
  await seed({ a: "1", sub: {} });
  fs.rmdirSync(`${volume}/sub`);
  fs.symlinkSync(outside, `${volume}/sub`);
  await seed({ a: "1", sub: {}, "sub/x": "2" });
  expect([treeAt(outside), await status()]).toEqual([{}, { state: "written", path: "sub", isBehind: true }]);
  const tree = { a: "1", sub: {}, "sub/x": "2" };
  await release(tree, { overwrites: (await preview(tree)).conflicts?.digest });
  expect([treeAt(outside), treeAt(volume)]).toEqual([{}, tree]);
});

test.each([first, second])("recovers from an interrupted update", async (tree) => {
  const { seed, release, undo, volume } = agent();
  await seed(first);
  await expect(release(second, {}, 1)).rejects.toThrow("damaged");
  await (tree === first ? undo(second, first) : release(second));
  expect(treeAt(volume)).toEqual(tree);
});

test("recognizes an earlier upload in a moved volume", async () => {
  const { seed, volume, work } = agent();
  await seed(first);
  fs.rmSync(`${work}/volumes/notes`, { recursive: true });
  await seed(second, [{ z: "1" }, first]);
  expect(treeAt(volume)).toEqual(second);
});

test("restarts without the store, and keeps the inode of a single file", async () => {
  const { seed, launch, blob, volume, work } = agent();
  await seed({ a: "1" });
  const [files, { ino }] = [blob({ a: "1" }), fs.statSync(`${volume}/a`)];
  fs.rmSync(`${work}/${files.uri}`);
  await launch({ persistentRoot: volume, files });
  await seed({ a: "22" });
  expect(fs.statSync(`${volume}/a`)).toMatchObject({ ino, size: 2 });
});

test("returns to the files of a running container when that of another version has ended", async () => {
  const { seed, blob, volume, uploads, status } = agent();
  await seed(first);
  await uploads.recover([specOf("web", [{ persistentRoot: volume, files: blob(first) }])]);
  await seed(second);
  await uploads.remove("c");
  expect([await status(), treeAt(volume)]).toEqual([{ state: "uploaded" }, first]);
});

test("updates code beside the files that a task has changed or deleted", async () => {
  const { release, write, volume, status } = agent();
  await release({ code: "1", settings: "1", installer: "1", dropped: "1", "app.log": "laptop" });
  for (const path of ["settings", "dropped", "app.log"]) write(path, "9");
  fs.rmSync(`${volume}/installer`);
  for (const code of ["2", "3"]) {
    await release({ code, settings: "1", installer: "1", "app.log": `checkout ${code}` });
    expect([treeAt(volume), (await status())?.state]).toEqual([
      { code, settings: "9", dropped: "9", "app.log": "9" },
      "uploaded",
    ]);
  }
});

test.each<[string, Tree, Tree]>([
  ["a task has written there", { a: "1", b: "2" }, { own: "9" }],
  ["its directory would be emptied", { ".htaccess": "1" }, {}],
])("deletes a file only with consent if %s", async (_, checkout, own) => {
  for (const mayRemove of [false, true]) {
    const { release, preview, write, volume } = agent();
    await release({ ...checkout, photo: "only copy" });
    for (const path of Object.keys(own)) write(path, "9");
    expect((await preview(checkout)).removals?.paths).toEqual(["photo"]);
    await expect(release(checkout, { undoes: hashOf("another upload") })).rejects.toThrow("the upload lacks photo");
    await release(checkout, { isRequired: false, mayRemove });
    expect(treeAt(volume)).toEqual({ ...checkout, ...own, ...(!mayRemove && { photo: "only copy" }) });
  }
});

test("a few photos among many other files need consent, unless they are renamed", async () => {
  const { release, preview } = agent();
  const tracked = { "a.png": "1", "b.png": "2", "c.png": "3" };
  await release({ ...tracked, "customer.JPG": "only copy" });
  expect((await preview(tracked)).removals?.paths).toEqual(["customer.JPG"]);
  expect((await preview({ ...tracked, "d.jpg": "only copy" })).removals).toBeUndefined();
});

test("deletes a source file from a path that no task has written to", async () => {
  const { release, volume } = agent();
  await release({ main: "1", unused: "2" });
  fs.mkdirSync(`${volume}/mount-point`);
  await release({ main: "1" });
  expect(treeAt(volume)).toEqual({ main: "1", "mount-point": {} });
});

test("does not extend a consent to a file that a task writes after the plan", async () => {
  const { release, preview, write, volume } = agent();
  await release({ a: "1", b: "1" });
  write("a", "9");
  const overwrites = (await preview({ a: "2", b: "2" })).conflicts?.digest;
  write("b", "9");
  await expect(release({ a: "2", b: "2" }, { overwrites })).rejects.toThrow("changed a, b");
  expect(treeAt(volume)).toEqual({ a: "9", b: "9" });
});

test("keeps a file that a task writes during the update", async () => {
  const { release, write, volume } = agent();
  const tree = (text: string): Tree => Object.fromEntries([..."abcz"].map((path) => [path, text]));
  await release(tree("1"));
  const watcher = fs.watch(volume).once("change", () => write("z", "own"));
  onTestFinished(() => watcher.close());
  await expect(release(tree("2"))).rejects.toThrow('"z" during the update');
  expect(treeAt(volume)).toMatchObject({ z: "own" });
});

test("undoes a failed release, except for the writes of tasks", async () => {
  const { release, undo, write, volume } = agent();
  const [good, bad] = [
    { code: "1", state: "1" },
    { code: "2", state: "2", plugin: "broken", copied: "own" },
  ];
  await release(good);
  write("copied", "own");
  await release(bad);
  write("state", "9");
  await undo(bad, good);
  expect(treeAt(volume)).toEqual({ code: "1", state: "9", copied: "own" });
});

test.each<[Tree, string, Tree]>([
  [
    { pg: {}, "pg/PG_VERSION": "16", "pg/a": "1", "pg/b": "1" },
    "pg/wal",
    { pg: {}, "pg/PG_VERSION": "16", "pg/a": "2", "pg/c": "2" },
  ],
  [{ "app.db": "1" }, "app.db-wal", { "app.db": "2" }],
  [{ "app.db": "1" }, "app.db", { "app.db": "1", "app.db-wal": "2" }],
])("never mixes a local database into a live one (%#)", async (database, path, stale) => {
  const [mixed, alone] = [agent(), agent()];
  await mixed.release({ code: "1", ...database });
  await alone.release(database);
  for (const { write } of [mixed, alone]) write(path, "9");
  await mixed.release({ code: "2", ...stale }, { mayRemove: true });
  expect(treeAt(mixed.volume)).toEqual({ code: "2", ...database, [path]: "9" });
  expect(await alone.status()).toEqual({ state: "written", path });
});

test("repairs a single file that was written only in part", async () => {
  const { release, undo, volume } = agent();
  await release({ a: "old" });
  await expect(release({ a: "new" }, {}, 1)).rejects.toThrow("damaged");
  await undo({ a: "new" }, { a: "old" });
  expect(treeAt(volume)).toEqual({ a: "old" });
});

test.each(["restored", "moved by 0.4.0", "frozen by 0.4.0"])("updates the code in a volume that was %s", async (kind) => {
  const { seed, blob, write, volume, work } = agent();
  const [old, record] = [{ code: "1", state: "1" }, `${work}/volumes/notes/shop/v/files.json`];
  await seed(old);
  write("state", "9");
  if (kind === "restored") fs.rmSync(`${work}/volumes/notes`, { recursive: true });
  else
    fs.writeFileSync(
      record,
      JSON.stringify(kind.startsWith("moved") ? {} : { sha256: blob(old).uri, atMs: 1, conflict: "state" }),
    );
  await seed({ ...old, code: "2", added: "2" }, [old]);
  expect(treeAt(volume)).toEqual({ code: "2", added: "2", state: "9" });
});

test("does not place a refused upload when the previous container is removed late", async () => {
  const { release, blob, write, volume, uploads, status } = agent();
  const old = { code: "1", photo: "only copy" };
  await release(old);
  await uploads.remove("c");
  await uploads.recover([specOf("old", [{ persistentRoot: volume, files: { ...blob(old), terms: { isRequired: true } } }])]);
  write("code", "9");
  await expect(release({ code: "2" })).rejects.toThrow("changed code");
  await uploads.remove("old");
  await status();
  expect(treeAt(volume)).toEqual({ ...old, code: "9" });
  await expect(release({ code: "2" })).rejects.toThrow("changed code");
});
