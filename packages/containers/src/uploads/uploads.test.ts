import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { type ContainerSpec, type ContainerVolume, type UploadEntry, uploadIndexLines, type UploadSource } from "@mesolite/base";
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
  return { work, volume, outside, uploads, blob, launch, seed, status };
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

const first: Tree = { a: "1", old: {}, "old/x": "1", kind: "file", z: "1" };
const second: Tree = { a: "2", old: "now a file", kind: {}, "kind/x": "2", added: "2", z: "2" };

test("replaces and restores uploaded files, and keeps those that a task has added", async () => {
  const { seed, volume, status } = agent();
  expect(await status()).toEqual({ state: "empty" });
  await seed(first);
  fs.writeFileSync(`${volume}/log`, "own");
  fs.chmodSync(`${volume}/a`, 0o600);
  for (const tree of [second, first]) {
    await seed(tree);
    expect([treeAt(volume), await status()]).toEqual([{ ...tree, log: "own" }, { state: "uploaded" }]);
  }
});

test.each([
  ["a", "a", "9"],
  ["a", "a", undefined],
  ["a-wal", "a", "commit"],
  ["a-wal", "a", ""],
  ["added", "added", "own"],
  ["old/own", "old/own", "own"],
])("changes nothing after a task has written %s", async (file, path, content) => {
  const { seed, volume, status } = agent();
  await seed(first);
  if (content === undefined) fs.rmSync(`${volume}/${file}`);
  else fs.writeFileSync(`${volume}/${file}`, content);
  const before = treeAt(volume);
  await seed(second);
  expect([treeAt(volume), await status()]).toEqual([before, { state: "written", path }]);
});

test("adds nothing to the data in a volume that started empty", async () => {
  const { seed, volume } = agent();
  fs.writeFileSync(`${volume}/db`, "rows");
  await seed(first);
  expect(treeAt(volume)).toEqual({ db: "rows" });
});

test("does not follow a link that has replaced a directory", async () => {
  const { seed, volume, outside, status } = agent();
  await seed({ a: "1", sub: {} });
  fs.rmdirSync(`${volume}/sub`);
  fs.symlinkSync(outside, `${volume}/sub`);
  await seed({ a: "1", sub: {}, "sub/x": "2" });
  expect([treeAt(outside), await status()]).toEqual([{}, { state: "written", path: "sub" }]);
});

test.each([first, second])("recovers from an interrupted update", async (tree) => {
  const { seed, launch, blob, volume } = agent();
  await seed(first);
  await expect(launch({ persistentRoot: volume, files: blob(second, 1) })).rejects.toThrow("damaged");
  await seed(tree);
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
