import { execFileSync } from "node:child_process";
import { chmod, type FileHandle, mkdir, mkdtemp, open, readFile, rename, rm, stat, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { encodeLogTime } from "@mesolite/base";
import { type taken, textResponse } from "../http/http-response.ts";
import { createHttpApp } from "../http/create-http-app.ts";
import { sendFile } from "../http/send-file.ts";
import type { HttpApp } from "../http/http-app.ts";
import { listenHttp } from "../http/listen-http.ts";
import { staticFiles } from "../http/static-files.ts";
import { attachedFiles } from "./attached-files.ts";
import { addFilesRoutes } from "./files-routes.ts";

let dir: string;
let url: string;
let close: () => Promise<void>;
let app: HttpApp;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "mesolite-files-"));
  const sandbox = join(dir, "sandbox");
  await mkdir(join(sandbox, "sub"), { recursive: true });
  await writeFile(join(dir, "secret"), "secret");
  await writeFile(join(dir, "sandbox-neighbour"), "secret");
  await writeFile(join(sandbox, "stdout"), "hello\n");
  await chmod(join(sandbox, "stdout"), 0o640);
  await writeFile(join(sandbox, "large"), "0123456789".repeat(20_000));
  await writeFile(join(sandbox, "sub", "inner"), "inner");
  await symlink("/etc/passwd", join(sandbox, "leak"));
  await symlink("..", join(sandbox, "up"));
  await symlink("sub/inner", join(sandbox, "fine"));
  await symlink(sandbox, join(dir, "latest"));
  execFileSync("mkfifo", [join(sandbox, "pipe")]);
  const files = attachedFiles(
    (path) => (path.startsWith("/by-id/") ? { root: sandbox, rest: path.slice("/by-id/".length) } : undefined),
    () => new Map([["/by-id", sandbox]]),
  );
  files.attach("/run/latest", join(dir, "latest"));
  files.attach(sandbox, sandbox);
  files.attach("/master/log", join(sandbox, "stdout"));
  app = createHttpApp({ errorPage: (error) => textResponse(error.status, error.message) });
  addFilesRoutes(app, files);
  app.route("GET", "/*", staticFiles({ root: sandbox, index: "stdout", fallback: "fine" }));
  const listening = await listenHttp({ host: "127.0.0.1", port: 0, listener: app.listener });
  url = `http://127.0.0.1:${listening.port}`;
  close = () => listening.close(0);
});

afterEach(async () => {
  await close();
  await rm(dir, { recursive: true, force: true });
});

const get = (path: string): Promise<Response> => fetch(url + path);
const read = async (path: string, more = ""): Promise<unknown> =>
  (await get(`/files/read?path=${encodeURIComponent(path)}${more}`)).json();

test("browse lists names, sizes, modes and owners, and omits links that lead outside", async () => {
  const list = (await (await get("/files/browse?path=/run/latest")).json()) as {
    path: string;
    size: number;
    mode: string;
    uid: string;
    nlink: number;
    mtime: number;
    gid: string;
  }[];
  expect(list.map(({ path }) => path)).toEqual([
    "/run/latest/fine",
    "/run/latest/large",
    "/run/latest/pipe",
    "/run/latest/stdout",
    "/run/latest/sub",
  ]);
  expect(list[3]).toMatchObject({
    size: 6,
    mode: "-rw-r-----",
    nlink: 1,
    mtime: expect.any(Number),
    uid: expect.any(String),
    gid: expect.any(String),
  });
  expect(list[4]?.mode).toMatch(/^drwx/);
  for (const path of ["browse.json", "browse/", "browse.json/x"])
    expect((await get(`/files/${path}?path=/run/latest/sub`)).status).toBe(200);
});

test("read returns at most 64 KiB, and the size for offset -1", async () => {
  expect(await read("/run/latest/stdout")).toEqual({ offset: 6, data: "" });
  expect(await read("/run/latest/stdout", "&offset=-1&length=10")).toEqual({ offset: 6, data: "" });
  expect(await read("/run/latest/stdout", "&offset=0")).toEqual({ offset: 0, data: "hello\n" });
  expect(await read("/run/latest/stdout", "&offset=1&length=3")).toEqual({ offset: 1, data: "ell" });
  expect(await read("/run/latest/stdout", "&offset=99&length=3")).toEqual({ offset: 6, data: "" });
  expect(await read("/master/log", "&offset=0")).toEqual({ offset: 0, data: "hello\n" });
  expect(await read("/by-id/sub/inner", "&offset=0")).toEqual({ offset: 0, data: "inner" });
  expect(((await read("/run/latest/large", "&offset=5&length=100000")) as { data: string }).data).toHaveLength(65_536);
  expect(await (await get("/files/read?path=/master/log&offset=0&jsonp=f")).text()).toBe('f({"offset":0,"data":"hello\\n"})');
  expect((await get("/files/read?path=/master/log&offset=0&jsonp=a;b")).status).toBe(400);
});

test("debug lists all reachable paths", async () => {
  const sandbox = join(dir, "sandbox");
  expect(await (await get("/files/debug")).json()).toEqual({
    "/by-id": sandbox,
    [sandbox]: sandbox,
    "/run/latest": join(dir, "latest"),
    "/master/log": join(sandbox, "stdout"),
  });
});

test("download returns the whole file as an attachment", async () => {
  const answer = await get("/files/download?path=/run/latest/large");
  expect([answer.headers.get("content-disposition"), answer.headers.get("content-length")]).toEqual([
    'attachment; filename="large"',
    "200000",
  ]);
  expect(await answer.text()).toHaveLength(200_000);
});

test("download supports non-ASCII file names, with an ASCII fallback", async () => {
  await writeFile(join(dir, "sandbox", 'bé"→\u0001(1).txt'), "inner");
  const answer = await get(`/files/download?path=${encodeURIComponent('/run/latest/bé"→\u0001(1).txt')}`);
  expect([answer.status, await answer.text()]).toEqual([200, "inner"]);
  expect(answer.headers.get("content-disposition")).toBe(
    "attachment; filename=\"b____(1).txt\"; filename*=UTF-8''b%C3%A9%22%E2%86%92%01%281%29.txt",
  );
});

test.each([
  ["caf\u{10FEE9}", Buffer.from([0x63, 0x61, 0x66, 0xe9]), 'attachment; filename="caf_"'],
  ["a\nb", "a\nb", "attachment; filename=\"a_b\"; filename*=UTF-8''a%0Ab"],
  ["100%", "100%", 'attachment; filename="100%"'],
  ["%41", "%41", 'attachment; filename="%41"'],
  ['#1 ?x="y"&z+', '#1 ?x="y"&z+', "attachment; filename=\"#1 ?x=_y_&z+\"; filename*=UTF-8''%231%20%3Fx%3D%22y%22%26z%2B"],
  ["\u202egpj.exe", "\u202egpj.exe", "attachment; filename=\"_gpj.exe\"; filename*=UTF-8''%E2%80%AEgpj.exe"],
  [" ", " ", 'attachment; filename=" "'],
  ["a\\b", "a\\b", "attachment; filename=\"a_b\"; filename*=UTF-8''a%5Cb"],
])("a directory and a file in it, both named %j, can be listed, opened, read and downloaded", async (name, real, saved) => {
  const folder = Buffer.concat([Buffer.from(`${dir}/sandbox/sub/`), Buffer.from(real)]);
  await mkdir(folder);
  await writeFile(Buffer.concat([folder, Buffer.from("/"), Buffer.from(real)]), "inside");
  const list = async (path: string): Promise<string[]> =>
    ((await (await get(`/files/browse?${new URLSearchParams({ path })}`)).json()) as { path: string }[]).map((each) => each.path);
  expect(await list("/run/latest/sub")).toContain(`/run/latest/sub/${name}`);
  const [file = ""] = await list(`/run/latest/sub/${name}`);
  expect(file).toBe(`/run/latest/sub/${name}/${name}`);
  expect(await read(file, "&offset=0")).toEqual({ offset: 0, data: "inside" });
  const download = await get(`/files/download?${new URLSearchParams({ path: file })}`);
  expect([await download.text(), download.headers.get("content-disposition")]).toEqual(["inside", saved]);
});

test("closes the file if the response cannot be started", async () => {
  let handle: FileHandle | undefined;
  app.route("GET", "/files/broken", async (request): Promise<typeof taken> => {
    handle = await open(join(dir, "secret"));
    return sendFile(request, handle, 6, { "X-Name": "→" });
  });
  expect((await get("/files/broken")).status).toBe(500);
  expect(handle?.fd).toBe(-1);
});

test.each([
  ["/run/latest/leak", 404],
  ["/run/latest/up", 404],
  ["/run/latest/up/secret", 404],
  ["/run/latest/../secret", 404],
  ["/run/latest/sub/../../secret", 404],
  ["/run/latest-neighbour", 404],
  ["/run/latest/pipe", 404],
  ["/run/latest/none", 404],
  ["/etc/passwd", 404],
  ["/by-id//etc/passwd", 404],
  ["/run/latest/sub/inner\0", 404],
  ["", 400],
])("never reads or downloads %j", async (path, status) => {
  for (const call of ["read", "download"])
    expect((await get(`/files/${call}?offset=0&path=${encodeURIComponent(path)}`)).status).toBe(status);
});

test.each(["offset=x", "offset=-2", "length=1.5", "length=-7"])(
  "read with %s returns a 400 that names the parameter",
  async (query) => {
    const answer = await get(`/files/read?path=/master/log&${query}`);
    expect([answer.status, (await answer.text()).startsWith(query.split("=")[0] ?? "")]).toEqual([400, true]);
  },
);

test("static files have types and ETags, fall back for pages but not scripts, and stay inside the root", async () => {
  const first = await get("/sub/inner");
  expect([first.status, await first.text(), first.headers.get("cache-control")]).toEqual([200, "inner", "no-cache"]);
  const again = await fetch(`${url}/sub/inner`, { headers: { "If-None-Match": first.headers.get("etag") ?? "" } });
  expect(again.status).toBe(304);
  expect(await (await get("/")).text()).toBe("hello\n");
  expect(await (await get("/some/page")).text()).toBe("inner");
  expect((await get("/missing.js")).status).toBe(404);
  for (const path of ["/leak", "/up/secret", "/%2e%2e/secret", "/..%2fsecret"])
    expect(await (await get(path)).text()).not.toMatch(/secret|root:/);
});

test("lists a link into a linked tree as its target, and shows other links as links or omits them", async () => {
  const volume = await mkdtemp(join(tmpdir(), "mesolite-volume-"));
  const sandbox = await mkdtemp(join(tmpdir(), "mesolite-sandbox-"));
  onTestFinished(() => Promise.all([volume, sandbox].map((path) => rm(path, { recursive: true }))).then(() => undefined));
  await symlink(volume, join(sandbox, "data"));
  await symlink("/etc", join(sandbox, "other"));
  const files = attachedFiles((path) => ({ root: sandbox, rest: path.slice(1), linked: [volume, "/nowhere"] }));
  const { signal } = new AbortController();
  const whole = await files.list("/", undefined, signal);
  expect(whole?.entries.map(({ name, mode }) => [name, mode & 0o170000])).toEqual([["data", 0o040000]]);
  const page = await files.list("/", { offset: 0, limit: 9, contains: "" }, signal);
  expect(page?.entries.map(({ name, mode }) => [name, mode & 0o170000])).toEqual([
    ["data", 0o040000],
    ["other", 0o120000],
  ]);
});

/** Replaces the sandbox's stdout with a rotated log whose first 100 bytes have been deleted. */
async function rotateStdout(): Promise<(name: string) => string> {
  const pathOf = (name: string): string => join(dir, "sandbox", name);
  const files = [
    ["stdout", 110, "new\n"],
    ["stdout.1", 105, "\x82\xacid\n"],
    ["stdout.2", 100, "old\n\xe2"],
  ] as const;
  const index = [];
  for (const [name, offset, text] of files) {
    await writeFile(pathOf(name), text, "latin1");
    index.push({ inode: (await stat(pathOf(name))).ino, offset });
  }
  await writeFile(pathOf(".stdout.index"), JSON.stringify(index));
  return pathOf;
}

const readStdout = async (query: string): Promise<unknown> =>
  (await fetch(`${url}/files/read?path=/run/latest/stdout&${query}`)).json();

test.each([
  ["the size counts all bytes since the start", "offset=-1", { offset: 114, data: "" }],
  ["a read continues through the rotated files", "offset=101", { offset: 101, data: "ld\n€id\nnew\n" }],
  ["a read of deleted bytes starts at the first byte that is kept", "offset=7&length=3", { offset: 100, data: "old" }],
])("in a rotated log, %s", async (_name, query, expected) => {
  await rotateStdout();
  expect(await readStdout(query)).toEqual(expected);
});

test("a download with an offset includes the rotated files, and one without is the file itself", async () => {
  await rotateStdout();
  const whole = await fetch(`${url}/files/download?path=/run/latest/stdout&offset=0`);
  expect([whole.headers.get("x-start-offset"), await whole.text()]).toEqual(["100", "old\n€id\nnew\n"]);
  expect(await (await fetch(`${url}/files/download?path=/run/latest/stdout`)).text()).toBe("new\n");
});

test("a log is read correctly in the middle of a rotation", async () => {
  const pathOf = await rotateStdout();
  const index = JSON.parse(await readFile(pathOf(".stdout.index"), "utf8")) as unknown[];
  await writeFile(pathOf(".stdout.index"), JSON.stringify([{ inode: 1, offset: 114 }, ...index]));
  await rename(pathOf("stdout.2"), pathOf("stdout.3"));
  expect(await readStdout("offset=100")).toEqual({ offset: 100, data: "old\n€id\nnew\n" });
});

test("a read stops before a rotated file that was removed, the next one skips it, and a download is cut off", async () => {
  await rm((await rotateStdout())("stdout.1"));
  expect(await readStdout("offset=100")).toEqual({ offset: 100, data: "old\n\uFFFD" });
  expect(await readStdout("offset=105")).toEqual({ offset: 110, data: "new\n" });
  const download = fetch(`${url}/files/download?path=/run/latest/stdout&offset=0`).then((response) => response.text());
  await expect(download).rejects.toThrow(TypeError);
});

test.each(["", "{", "[null]", '[{"inode":1,"offset":-5}]', '[{"inode":1,"offset":7}]', "[".repeat(100_000)])(
  "a log whose index the task has overwritten is read as an ordinary file (%#)",
  async (text) => {
    await writeFile((await rotateStdout())(".stdout.index"), text);
    expect(await readStdout("offset=0")).toEqual({ offset: 0, data: "new\n" });
  },
);

test("treats a hidden file as missing, even through a link", async () => {
  const isHidden = (relative: string): boolean => relative.startsWith("sub/");
  const files = attachedFiles((path) => ({ root: join(dir, "sandbox"), rest: path.slice(1), isHidden }));
  expect([await files.open("/sub/inner"), await files.open("/fine")]).toEqual([undefined, undefined]);
  const shown = await files.open("/stdout");
  await shown?.handle.close();
  expect(shown?.size).toBe(6);
});

/** Writes a task log and its times, as pairs of an offset and a time. The first half of the times goes into the older file. */
async function writeTimedLog(text: string, times: readonly (readonly [number, number])[]): Promise<void> {
  const records = times.map(([offset, timeMs]) => encodeLogTime({ offset, timeMs }));
  const half = Math.floor(records.length / 2);
  await writeFile(join(dir, "sandbox/stdout"), text);
  await writeFile(join(dir, "sandbox/.stdout.times.1"), Buffer.concat(records.slice(0, half)));
  await writeFile(join(dir, "sandbox/.stdout.times"), Buffer.concat(records.slice(half)));
}

test("read returns the time of each line's first byte, and since skips older lines", async () => {
  await writeTimedLog("old\none\ntwo\nthree\n", [
    [4, 1000],
    [10, 2000],
  ]);
  const log = "/run/latest/stdout";
  expect(await read(log, "&offset=0")).toEqual({ offset: 0, data: "old\none\ntwo\nthree\n" });
  expect(await read(log, "&offset=0&times=true")).toMatchObject({ times: [null, 1000, 1000, 2000] });
  expect(await read(log, "&offset=0&since=1001")).toEqual({ offset: 12, data: "three\n", times: [2000] });
  expect(await read(log, "&offset=0&since=2001")).toEqual({ offset: 18, data: "", times: [] });
  expect(await read("/run/latest/fine", "&offset=0&times=true")).toMatchObject({ data: "inner", times: [null] });
  expect((await get(`/files/read?path=${log}&offset=0&since=soon`)).status).toBe(400);
  expect(await (await get("/files/browse?path=/run/latest")).text()).not.toContain(".times");
});

test("since finds a line among many times", async () => {
  await writeTimedLog(
    "x\n".repeat(5000),
    Array.from({ length: 5000 }, (_, line) => [2 * line, 10 * line] as const),
  );
  for (const line of [1, 2499, 2500, 4998])
    expect(await read("/run/latest/stdout", `&offset=0&length=4&since=${10 * line - 1}`)).toEqual({
      offset: 2 * line,
      data: "x\nx\n",
      times: [10 * line, 10 * line + 10],
    });
});
