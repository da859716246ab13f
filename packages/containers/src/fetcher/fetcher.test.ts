/** Tests the fetcher with real files, a real launch helper and an HTTP server on 127.0.0.1. */
import { execFileSync } from "node:child_process";
import { createServer, type Server } from "node:http";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import type { FetchUri } from "@mesolite/base";
import { type Launching, startLaunching } from "../launching.ts";
import { createSandbox, openLogs } from "../sandbox/create-sandbox.ts";

const root = mkdtempSync(join(tmpdir(), "mesolite-fetch-"));
const requests: string[] = [];
let server: Server;
let origin: string;
let other: string;
let launching: Launching;
let nextSandbox = 0;

beforeAll(async () => {
  server = createServer((request, response) => {
    requests.push(request.url ?? "");
    if (request.url === "/moved") return void response.writeHead(302, { location: "/file" }).end();
    if (request.url === "/endless") return void Readable.from(endless()).pipe(response);
    if (request.url === "/16-MiB-less-80-KiB") response.write(Buffer.alloc(2 ** 24 - 80 * 1024));
    if (request.url === "/trickle" || request.url?.startsWith("/16")) {
      const timer = setInterval(() => response.write("x"), 50);
      return void response.on("close", () => clearInterval(timer));
    }
    if (request.url === "/stall") return void response.writeHead(200, { "content-length": "10" }).write("half");
    if (request.url === "/private") {
      const known = request.headers.authorization === `Basic ${Buffer.from("us er:p:w").toString("base64")}`;
      return void response.writeHead(known ? 302 : 401, { location: "/asked" }).end();
    }
    if (request.url === "/misdirected") return void response.writeHead(302, { location: "http://ann:ses/ame@[/" }).end();
    if (request.url === "/elsewhere") return void response.writeHead(302, { location: `${other}/asked` }).end();
    if (request.url === "/asked") return void response.end(request.headers.authorization ?? "nobody");
    if (request.url === "/a.tgz?x=1") return void response.end(readFileSync(join(root, "a.tgz")));
    if (request.url === "/none") return void response.writeHead(404).end("no");
    response.writeHead(200).end("content");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  other = origin.replace("127.0.0.1", "127.0.0.2");
  launching = startLaunching({
    runtimeDir: join(root, "run"),
    owner: "o",
    fetcher: { cacheDir: join(root, "cache"), cacheBytes: 1e6, stallTimeoutMs: 30_000, hadoopHome: join(root, "hadoop") },
    log: () => {},
  });
});

afterAll(async () => {
  await launching.close();
  server.closeAllConnections();
  server.close();
  rmSync(root, { recursive: true, force: true });
});

function fetchInto(value: string, more: Partial<FetchUri> = {}, signal?: AbortSignal) {
  return fetchAll([{ value, ...more }], signal);
}

function* endless() {
  for (;;) yield Buffer.alloc(64 * 1024);
}

async function fetchAll(
  wanted: readonly (Partial<FetchUri> & { value: string })[],
  signal = new AbortController().signal,
  directory = join(root, `sandbox${nextSandbox++}`),
  { fetcher } = launching,
) {
  const sandbox = await createSandbox(directory, undefined);
  await openLogs(sandbox, undefined);
  const uris = wanted.map((uri) => ({ executable: false, extract: true, cache: false, ...uri }));
  const reported: string[] = [];
  const onUri = (uri: string): void => void reported.push(uri);
  const result = await fetcher.fetch({ containerId: "c1", uris, sandbox, user: undefined, signal, onUri });
  return {
    directory,
    reported,
    result,
    error: result.ok ? "" : result.error,
    read: (name: string) => readFileSync(join(directory, name), "utf8"),
  };
}

test("fetches Hadoop URIs with the client in --hadoop_home", async () => {
  mkdirSync(join(root, "hadoop/bin"), { recursive: true });
  writeFileSync(join(root, "hadoop/bin/hadoop"), '#!/bin/sh\necho "$1 $2 $3" > "$4"\n', { mode: 0o755 });
  const { read } = await fetchInto("hdfs://h/file");
  expect(read("file")).toBe("fs -copyToLocal hdfs://h/file\n");
});

test("credentials of a URI are not in errors, progress reports or the sandbox's stderr", async () => {
  mkdirSync(join(root, "hadoop/bin"), { recursive: true });
  writeFileSync(join(root, "hadoop/bin/hadoop"), '#!/bin/sh\necho "cannot copy $3" >&2; exit 1\n', { mode: 0o755 });
  const login = origin.replace("//", "//ann:sesame@");
  const uris = [
    { value: `${login}/file?token=sesame` },
    { value: login },
    { value: `${login}/none`, cache: true },
    { value: `${origin}/misdirected` },
    { value: "s3n://ann:ses/ame@bucket/file" },
    { value: "ftp://ann:sesame@host/file" },
  ];
  for (const uri of uris) {
    const { error, reported, read } = await fetchAll([uri]);
    const shown = [error, ...reported, read("stderr")].join("\n");
    expect(shown).toContain("***@");
    expect(shown).not.toMatch(/ann:|sesame|ses\/ame/);
  }
});

test("logs fetched and failed URIs to the sandbox's stderr", async () => {
  const { read } = await fetchAll([{ value: `${origin}/file` }, { value: "/nonexistent/x" }]);
  const [came, failed] = read("stderr").split("\n");
  expect(came).toContain(`Fetched ${origin}/file to `);
  expect(failed).toContain("Could not fetch /nonexistent/x: the file does not exist on the agent");
  const cached = await fetchInto(`${origin}/none`, { cache: true });
  expect(cached.error).toContain("status 404");
  expect(cached.read("stderr")).toContain(`Could not fetch ${origin}/none: the server responded with status 404`);
});

test("copies local files to output_file and makes them executable", async () => {
  const file = join(root, "it's a tool");
  writeFileSync(file, "#!/bin/sh\n", { mode: 0o600 });
  const { directory, result, read } = await fetchInto(file, { executable: true, outputFile: "bin/tool" });
  expect(result.ok).toBe(true);
  expect(read("bin/tool")).toBe("#!/bin/sh\n");
  expect(statSync(join(directory, "bin/tool")).mode & 0o111).toBe(0o111);
});

test("downloads get the same modes as in Mesos, and local files keep theirs without setuid bits", async () => {
  const modeOf = (directory: string, name: string) => (statSync(join(directory, name)).mode & 0o7777).toString(8);
  const got = await fetchInto(`${origin}/file`);
  expect(modeOf(got.directory, "file")).toBe("644");
  expect(modeOf((await fetchInto(`${origin}/file`, { executable: true })).directory, "file")).toBe("755");
  expect(modeOf((await fetchInto(`${origin}/file`, { cache: true })).directory, "file")).toBe("644");
  const local = join(root, "special");
  writeFileSync(local, "");
  chmodSync(local, 0o6775);
  expect(modeOf((await fetchInto(local)).directory, "special")).toBe("755");
});

test("rejects a source that is not a regular file, and a destination that is a directory", async () => {
  const pipe = join(root, "pipe");
  execFileSync("mkfifo", [pipe]);
  expect((await fetchInto(`file://${pipe}`)).error).toContain(`${pipe} is a pipe, not a file`);
  expect((await fetchInto("/dev/zero")).error).toContain("/dev/zero is a device, not a file");
  expect((await fetchInto(root, { outputFile: "x" })).error).toContain(`${root} is a directory, not a file`);
  expect((await fetchInto("/nonexistent/x")).error).toContain("the file does not exist on the agent");
  const twice = [{ outputFile: "folder/file" }, { outputFile: "folder" }];
  const { error, directory } = await fetchAll(twice.map((more) => ({ value: `${origin}/file`, ...more })));
  expect(error).toContain('"folder" in the sandbox is a directory; set destPath (output_file) to a file name');
  expect(readdirSync(join(directory, "folder"))).toEqual(["file"]);
  const below = [{ outputFile: "file" }, { outputFile: "file/x" }].map((more) => ({ value: `${origin}/file`, ...more }));
  expect((await fetchAll(below)).error).toContain("a file with that name already exists");
});

test("extracts archives based on their suffix", async () => {
  const source = join(root, "archive");
  mkdirSync(source);
  writeFileSync(join(source, "inside"), "packed");
  execFileSync("tar", ["-C", source, "-czf", join(root, "a.tgz"), "inside"]);
  writeFileSync(join(root, "one.gz"), gzipSync("one"));
  expect((await fetchInto(join(root, "a.tgz"))).read("inside")).toBe("packed");
  expect((await fetchInto(`file://${root}/one.gz`)).read("one")).toBe("one");
  expect((await fetchInto(`${origin}/a.tgz?x=1`)).read("inside")).toBe("packed");
  const kept = await fetchInto(join(root, "a.tgz"), { extract: false });
  expect(readdirSync(kept.directory).toSorted()).toEqual(["a.tgz", "stderr", "stdout"]);
  writeFileSync(join(root, "broken.tar"), "this is no archive");
  expect((await fetchInto(join(root, "broken.tar"))).error).toContain(
    "broken.tar for container c1: broken.tar is neither a tar nor a zip archive",
  );
});

test("http: follows redirects, and on failure names the URI and leaves no file", async () => {
  expect((await fetchInto(`${origin}/moved`)).read("moved")).toBe("content");
  const fetcher = { cacheDir: join(root, "impatient/cache"), cacheBytes: 1e6, stallTimeoutMs: 300 };
  const impatient = startLaunching({ runtimeDir: join(root, "impatient/run"), owner: "i", fetcher, log: () => {} });
  onTestFinished(() => impatient.close());
  for (const [path, part, used] of [
    ["/none", "status 404", launching],
    ["/stall", "--fetcher_stall_timeout", impatient],
  ] as const) {
    const { error, directory, read } = await fetchAll([{ value: origin + path }], undefined, undefined, used);
    expect(error).toContain(`could not fetch ${origin}${path} for container c1: `);
    expect(error).toContain(part);
    expect(read("stderr")).toContain(part);
    expect(existsSync(directory + path)).toBe(false);
  }
});

test("sends a URL's credentials only to the server in that URL", async () => {
  const server2 = createServer((request, response) => response.end(request.headers.authorization ?? "nobody"));
  await new Promise<void>((resolve) => server2.listen(Number(new URL(origin).port), "127.0.0.2", resolve));
  const named = origin.replace("//", "//us%20er:p%3Aw@");
  try {
    expect((await fetchInto(`${named}/private`)).read("private")).toMatch(/^Basic /);
    expect((await fetchInto(`${origin}/private`)).error).toContain("status 401");
    expect((await fetchInto(`${named}/elsewhere`)).read("elsewhere")).toBe("nobody");
  } finally {
    server2.closeAllConnections();
    server2.close();
  }
});

test("a cached file is fetched once", async () => {
  requests.length = 0;
  const all = await Promise.all([1, 2, 3].map(() => fetchInto(`${origin}/cached`, { cache: true })));
  expect([...all, await fetchInto(`${origin}/cached`, { cache: true })].map((one) => one.read("cached"))).toEqual(
    Array(4).fill("content"),
  );
  expect(requests).toEqual(["/cached"]);
});

test("counts fetches per task and reports cache usage", async () => {
  const before = launching.fetcher.statistics;
  await fetchInto(`${origin}/counted`, { cache: true });
  await fetchInto(`${origin}/none`);
  expect(launching.fetcher.statistics).toEqual({
    succeeded: before.succeeded + 1,
    failed: before.failed + 1,
    cacheBytes: 1e6,
    cachedBytes: before.cachedBytes + "content".length,
  });
});

/**
 * Returns the pids of this test's fetcher processes, identified by the program name in their arguments and by their working
 * directory.
 */
function fetcherPids(): string[] {
  return readdirSync("/proc").filter((pid) => {
    try {
      return (
        /^\d+$/.test(pid) &&
        readlinkSync(`/proc/${pid}/cwd`).startsWith(root) &&
        readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("fetch-program")
      );
    } catch {
      return false; // The process has exited.
    }
  });
}

/** Starts a download that never finishes. The promise is wrapped in an object so that the caller does not await it. */
async function startTrickling(more: Partial<FetchUri> = {}, signal?: AbortSignal) {
  requests.length = 0;
  const end = fetchInto(`${origin}/trickle`, more, signal);
  await expect.poll(() => requests).toEqual(["/trickle"]);
  return { end };
}

test("cancelling a fetch kills its process immediately and leaves nothing in the cache", async () => {
  for (const cache of [false, true]) {
    const cancel = new AbortController();
    const before = launching.fetcher.statistics.cachedBytes;
    const fetched = await startTrickling({ cache }, cancel.signal);
    cancel.abort();
    expect((await fetched.end).error).toContain("cancelled");
    await expect.poll(fetcherPids).toEqual([]);
    await expect.poll(() => launching.fetcher.statistics.cachedBytes).toBe(before);
  }
});

test("does not cache an endless download", async () => {
  const cancel = new AbortController();
  const fetched = fetchInto(`${origin}/endless`, { cache: true }, cancel.signal);
  // One request for the cache, until it is full, and one that bypasses it.
  await expect.poll(() => requests.filter((path) => path === "/endless").length).toBe(2);
  expect(launching.fetcher.statistics.cachedBytes).toBeLessThanOrEqual(1e6);
  cancel.abort();
  expect((await fetched).error).toContain("cancelled");
});

test("stops before the disk is completely full, and reports that as the cause", async (context) => {
  if (process.getuid?.() !== 0) context.skip("needs root");
  const disk = join(root, "disk");
  mkdirSync(disk);
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=16m", "none", disk]);
  try {
    const almost = await fetchAll([{ value: `${origin}/16-MiB-less-80-KiB` }], undefined, join(disk, "a"));
    expect(almost.error).toContain("stopped because the disk is almost full");
    expect(readdirSync(almost.directory).toSorted()).toEqual(["stderr", "stdout"]);
    writeFileSync(join(root, "packed"), Buffer.alloc(2 ** 25));
    execFileSync("tar", ["-C", root, "-czf", join(root, "bomb.tgz"), "packed"]);
    const bomb = await fetchAll([{ value: join(root, "bomb.tgz") }], undefined, join(disk, "b"));
    expect(bomb.error).toMatch(/the disk is (almost )?full/);
  } finally {
    execFileSync("umount", [disk]);
  }
});

test("kills an unresponsive fetcher process and fails the fetch", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  try {
    const fetched = await startTrickling();
    for (const pid of fetcherPids()) process.kill(Number(pid), "SIGSTOP");
    vi.advanceTimersByTime(130_000);
    expect((await fetched.end).error).toContain("the fetcher process did not respond for 120 s and was killed");
    expect(fetcherPids()).toEqual([]);
  } finally {
    vi.useRealTimers();
  }
});

test("fails the fetch if the fetcher process dies", async () => {
  const fetched = await startTrickling();
  for (const pid of fetcherPids()) process.kill(Number(pid), "SIGKILL");
  expect((await fetched.end).error).toContain("the fetcher process exited prematurely with status 137");
});

test("works with directory paths longer than a socket address", async () => {
  const deep = join(root, "d".repeat(120));
  const options = { cacheDir: join(deep, "cache"), cacheBytes: 1e6, stallTimeoutMs: 30_000 };
  const own = startLaunching({ runtimeDir: join(deep, "run"), owner: "o", fetcher: options, log: () => {} });
  const sandbox = await createSandbox(join(deep, "sandbox"), undefined);
  const uris = [{ value: `${origin}/file`, executable: false, extract: true, cache: false }];
  const signal = new AbortController().signal;
  expect(await own.fetcher.fetch({ containerId: "c1", uris, sandbox, user: undefined, signal })).toEqual({ ok: true });
  await own.close();
  expect(readdirSync(join(deep, "run")).filter((name) => name.startsWith("fetch"))).toEqual([]);
});

test("does not write through a log file that is a symlink", async () => {
  const directory = join(root, "trap");
  mkdirSync(directory);
  symlinkSync("/etc/hostname", join(directory, "stderr"));
  await expect(openLogs(await createSandbox(directory, undefined), undefined)).rejects.toMatchObject({ code: "ELOOP" });
});
