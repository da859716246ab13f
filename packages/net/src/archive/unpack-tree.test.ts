import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { afterEach, beforeEach, expect, test } from "vitest";
import { localNode } from "./file-node.ts";
import { packTree } from "./pack-tree.ts";
import { bytesOf, readTar, type TarEntry, writeTar } from "./tar.ts";
import { unpackTree } from "./unpack-tree.ts";

let dir: string;
beforeEach(() => {
  dir = fs.mkdtempSync(`${tmpdir()}/mesolite-unpack-`);
  for (const name of ["from", "to", "outside"]) fs.mkdirSync(`${dir}/${name}`);
});
afterEach(() => fs.rmSync(dir, { recursive: true }));

function entry(type: TarEntry["type"], path: string, more: Partial<TarEntry> = {}): TarEntry {
  return { type, path, target: "", mode: 0o700, uid: 0, gid: 0, mtimeSec: 1, size: 0, content: [], ...more };
}

async function archiveOf(entries: Iterable<TarEntry>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of writeTar(entries)) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks);
}

const unpack = (archive: Buffer) => unpackTree(readTar([archive]), localNode(`${dir}/to`), { name: "copy" });

test.each(["gnu", "pax"])("a tree survives the way through tar in the %s format", async (format) => {
  const name = `${"n".repeat(150)}\u00FF`;
  const content = Buffer.alloc(600_001, "abcdefg");
  fs.writeFileSync(bytesOf(`${dir}/from/${name}`), content, { mode: 0o500 });
  fs.utimesSync(bytesOf(`${dir}/from/${name}`), 1000, 1000);
  fs.symlinkSync(bytesOf(name), `${dir}/from/link`);
  fs.mkdirSync(`${dir}/from/empty`, 0o500);
  execFileSync("mkfifo", [`${dir}/from/pipe`]);
  const skipped: string[] = [];
  const input = await archiveOf(packTree(localNode(`${dir}/from`), "top", (message) => skipped.push(message)));
  execFileSync("tar", ["-x"], { cwd: dir, input });
  await unpack(execFileSync("tar", ["-c", `--format=${format}`, "top"], { cwd: dir }));
  expect(fs.readFileSync(`${dir}/to/copy/link`).equals(content)).toBe(true);
  expect(fs.statSync(bytesOf(`${dir}/to/copy/${name}`))).toMatchObject({ mode: 0o100_500, mtimeMs: 1e6 });
  expect(fs.statSync(`${dir}/to/copy/empty`).mode).toBe(0o40_500);
  expect(skipped).toEqual(["top/pipe: not a regular file or directory"]);
});

test("a header holds sizes and IDs beyond the octal range", async () => {
  const large = { size: 2 ** 40 + 1, uid: 2 ** 32 - 2 };
  expect((await readTar(writeTar([entry("file", "a", large)])).next()).value).toMatchObject(large);
});

test.each<[string, () => TarEntry[]]>([
  ["leads out", () => [entry("file", "a/../../outside/x")]],
  ["leads out", () => [entry("file", `${dir}/outside/x`)]],
  ["not a regular directory", () => [entry("symlink", "a/l", { target: "../../outside" }), entry("file", "a/l/x")]],
  ["one file or directory", () => [entry("symlink", "a", { target: "../outside" }), entry("file", "a/x")]],
  ["one file or directory", () => [entry("file", "a"), entry("file", "b")]],
  ["levels", () => [entry("file", `${"a/".repeat(300)}x`)]],
  ["not a valid tar", () => [entry("file", "a".repeat(200_000))]],
])("a bad archive is rejected: %s", async (message, entries) => {
  await expect(unpack(await archiveOf(entries()))).rejects.toThrow(message);
  expect(fs.readdirSync(`${dir}/outside`)).toEqual([]);
});

test("a file replaces a link instead of following it, and is never setuid", async () => {
  await unpack(await archiveOf([entry("symlink", "a/l", { target: "../../outside/x" }), entry("file", "a/l", { mode: 0o6700 })]));
  expect(fs.lstatSync(`${dir}/to/copy/l`).mode).toBe(0o100_700);
  expect(fs.readdirSync(`${dir}/outside`)).toEqual([]);
});

test("a truncated or damaged archive leaves the old file", async () => {
  fs.writeFileSync(`${dir}/to/copy`, "old");
  const archive = await archiveOf([entry("file", "a", { size: 900, content: [Buffer.alloc(900)] })]);
  await expect(unpack(archive.subarray(0, 1000))).rejects.toThrow("incomplete");
  await expect(unpack(archive.fill("b", 0, 1))).rejects.toThrow("not a valid tar");
  expect([fs.readdirSync(`${dir}/to`), fs.readFileSync(`${dir}/to/copy`, "utf8")]).toEqual([["copy"], "old"]);
});
