import { mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import fsPromises from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterAll, afterEach, beforeEach, expect, test, vi } from "vitest";
import { textResponse } from "../http/http-response.ts";
import { createHttpApp } from "../http/create-http-app.ts";
import { listenHttp } from "../http/listen-http.ts";
import { attachedFiles } from "./attached-files.ts";
import { addFilesRoutes } from "./files-routes.ts";
import { listingLimits } from "./directory-listings.ts";

// Counts lstat calls, which are the work that must be shared and must be cancelled.
const realLstat = fsPromises.lstat;
const lstat = vi.spyOn(fsPromises, "lstat");
syncBuiltinESMExports();
afterAll(() => {
  lstat.mockRestore();
  syncBuiltinESMExports();
});

/** More entries than a short listing or a default page has. */
const many = 1_500;
const dir = mkdtempSync(join(tmpdir(), "mesolite-folder-"));
const names = Array.from({ length: many }, (_, i) => `file-${(i * 7_919) % many}`);
mkdirSync(join(dir, "many"));
for (const name of names) writeFileSync(join(dir, "many", name), "");
mkdirSync(join(dir, "links", "inner"), { recursive: true });
for (const [name, target] of Object.entries({ out: "/etc", gone: "nowhere", in: "inner" }))
  symlinkSync(target, join(dir, "links", name));
afterAll(() => rmSync(dir, { recursive: true }));

const closers: (() => Promise<void>)[] = [];
beforeEach(() => void lstat.mockReset());
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

/** Delays each lstat by one event loop turn, so that other requests can arrive or be cancelled during a listing. */
function statSlowly(): void {
  lstat.mockImplementation(async (path) => setImmediate().then(() => realLstat(path)));
}

/** Returns the test's directories that are open. A directory stays open while its listing is in progress. */
function openDirectories(): string[] {
  const links = readdirSync("/proc/self/fd").map((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`);
    } catch {
      return ""; // The descriptor has been closed since the listing.
    }
  });
  return links.filter((path) => path.startsWith(dir));
}

interface Rig {
  readonly url: string;
  readonly bugs: unknown[];
}

async function rig(limits = {}): Promise<Rig> {
  const bugs: unknown[] = [];
  const app = createHttpApp({
    errorPage: (error) => textResponse(error.status, error.message),
    onBug: (error) => void bugs.push(error),
  });
  const files = attachedFiles(undefined, undefined, { ...listingLimits, ...limits });
  files.attach("/box", dir);
  addFilesRoutes(app, files);
  const { port, close } = await listenHttp({ host: "127.0.0.1", port: 0, listener: app.listener });
  closers.push(() => close(0));
  return { url: `http://127.0.0.1:${port}/files/browse`, bugs };
}

interface Paged {
  readonly total: number;
  readonly offset: number;
  readonly entries: readonly { readonly path: string; readonly mode: string }[];
}

test("a page of a large directory has the total count and only stats its own entries", async () => {
  const { url } = await rig();
  const sorted = names.map((name) => `/box/many/${name}`).sort();
  const page = async (query: string): Promise<Paged> => (await fetch(`${url}?path=/box/many&${query}`)).json() as Promise<Paged>;
  const { total, offset, entries } = await page("limit=50&offset=200");
  expect([total, offset, entries.map(({ path }) => path)]).toEqual([many, 200, sorted.slice(200, 250)]);
  expect(lstat).toHaveBeenCalledTimes(50);
  expect((await page(`offset=${many - 3}`)).entries).toHaveLength(3);
  expect((await page("offset=3")).entries).toHaveLength(1_000);
  expect(await page("limit=0")).toEqual({ total: many, offset: 0, entries: [] });
  expect(await page("offset=999999")).toEqual({ total: many, offset: 999_999, entries: [] });
});

test("filters a page by substring, and lists a file as itself like ls", async () => {
  const { url } = await rig();
  const page = async (query: string): Promise<Paged> => (await fetch(`${url}?path=/box/many${query}`)).json() as Promise<Paged>;
  const { total, entries } = await page("&contains=E-99&limit=3");
  expect([total, entries.map(({ path }) => path)]).toEqual([
    names.filter((name) => name.includes("e-99")).length,
    ["/box/many/file-99", "/box/many/file-990", "/box/many/file-991"],
  ]);
  expect(await page("/file-7&limit=9")).toMatchObject({
    total: 1,
    entries: [{ path: "/box/many/file-7", mode: expect.stringMatching(/^-/) }],
  });
  expect((await fetch(`${url}?path=/box/many/file-7`)).status).toBe(404);
  expect((await fetch(`${url}?path=/box/many/nope&limit=9`)).status).toBe(404);
});

test.each(["limit=-1", "limit=x", "offset=-1", "offset=1.5"])("%s returns a 400 that names the parameter", async (query) => {
  const answer = await fetch(`${(await rig()).url}?path=/box/many&${query}`);
  expect([answer.status, (await answer.text()).split(":")[0]]).toEqual([400, query.split("=")[0]]);
});

test("a page lists dangling and outside links as links, with only their own size and owner", async () => {
  const { url } = await rig();
  const { entries } = (await (await fetch(`${url}?path=/box/links&limit=9`)).json()) as Paged;
  expect(entries.map(({ path, mode }) => `${path} ${mode[0]}`)).toEqual([
    "/box/links/gone l",
    "/box/links/in d",
    "/box/links/inner d",
    "/box/links/out l",
  ]);
  expect(await (await fetch(`${url}?path=/box/links`)).json()).toHaveLength(2);
});

test("concurrent requests for the same directory share the work", async () => {
  const { url } = await rig();
  statSlowly();
  const answers = await Promise.all(Array.from({ length: 10 }, () => fetch(`${url}?path=/box/many`)));
  for (const answer of answers) expect(await answer.json()).toHaveLength(many);
  expect(lstat).toHaveBeenCalledTimes(many);
});

test("cancels the listing when the client disconnects", async () => {
  const { url, bugs } = await rig();
  statSlowly();
  const leave = new AbortController();
  const answer = fetch(`${url}?path=/box/many`, { signal: leave.signal });
  answer.catch(() => {});
  await vi.waitFor(() => expect(lstat.mock.calls.length).toBeGreaterThan(0), { interval: 1 });
  leave.abort();
  await expect(answer).rejects.toThrow("aborted");
  await vi.waitFor(() => expect(openDirectories()).toEqual([]));
  expect(lstat.mock.calls.length).toBeLessThan(many);
  expect(bugs).toEqual([]);
});

test("a full listing is truncated and reports the total, and pages reach the rest", async () => {
  const { url } = await rig({ whole: 100 });
  const whole = await fetch(`${url}?path=/box/many`);
  expect([whole.headers.get("x-total-count"), (await whole.json()) as unknown[]]).toEqual([`${many}`, expect.any(Array)]);
  expect(((await (await fetch(`${url}?path=/box/many`)).json()) as unknown[]).length).toBe(100);
  expect(((await (await fetch(`${url}?path=/box/many&offset=100&limit=9`)).json()) as Paged).entries).toHaveLength(9);
});

test("does not count names beyond the directory limit, and limits the page size", async () => {
  const { url } = await rig({ names: 1_400, page: 7 });
  const { total, entries } = (await (await fetch(`${url}?path=/box/many&limit=100`)).json()) as Paged;
  expect([total, entries.length]).toEqual([1_400, 7]);
});

test("rejects a large listing while too many are in progress, but accepts pages and later requests", async () => {
  const { url } = await rig({ sent: many + 100 });
  let resume = (): void => {};
  const asked = new Promise<void>((resolve) => (resume = resolve));
  lstat.mockImplementationOnce(async (path) => asked.then(() => realLstat(path)));
  const leave = new AbortController();
  const first = fetch(`${url}?path=/box/many`, { signal: leave.signal });
  first.catch(() => {});
  await vi.waitFor(() => expect(lstat).toHaveBeenCalled(), { interval: 1 });
  const refused = await fetch(`${url}?path=/box/many`);
  expect([refused.status, await refused.text()]).toEqual([503, expect.stringContaining("request a page with limit=")]);
  expect((await fetch(`${url}?path=/box/many&limit=9`)).status).toBe(200);
  leave.abort();
  resume();
  while ((await fetch(`${url}?path=/box/many`)).status !== 200);
});
