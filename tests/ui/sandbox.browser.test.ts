/** Tests the sandbox view in a real browser, with large directories, unusual file names and unreachable agents. */
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { onMachineWith } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { type Cluster, startApps, startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

const entries = 20_000;
/** Fills one directory with many files, and another with names that are awkward in HTML, URLs and shells. */
const command = [
  `mkdir many odd && cd many && seq -f file-%06g 1 ${entries} | xargs touch && cd ../odd`,
  `echo latin > "$(printf 'caf\\351')"`,
  `echo lines > "$(printf 'two\\nlines')"`,
  `echo signs > '100% #1?&+ "x"'`,
  `echo right > "$(printf '\\342\\200\\256gpj.exe')"`,
  "exec sleep 1000",
].join("; ");

/** The tests only read the sandbox of /files, so they share it. */
let cluster: Cluster;
const { beforeAll, afterAll } = onMachineWith("chromium");
beforeAll(async () => {
  cluster = await startCluster();
  await startApps(cluster.marathonUrl, [{ id: "/files", cmd: command, cpus: 0.1, mem: 32 }]);
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

async function openSandbox(page: Page): Promise<void> {
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await page.getByRole("link", { name: "/files" }).click();
  await page.getByRole("link", { name: /^Log and files of / }).click();
  await page.getByText("All files").click();
}

test("a directory of 20,000 files can be counted, scrolled and searched; a hidden tab sends no requests", async () => {
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.clock.install();
  await openSandbox(page);
  const table = page.getByRole("table", { name: "sandbox files" });
  const row = (name: string) => table.getByRole("row").filter({ hasText: name });
  await row("odd/").waitFor();

  await table.getByRole("button", { name: "many/" }).click();
  await page.getByText("20,000 entries").waitFor();
  await row("file-000001").waitFor();
  await table.hover();
  await page.mouse.wheel(0, 1e7);
  await row("file-020000").waitFor();

  const requested: string[] = [];
  page.on("request", (request) => requested.push(request.url()));
  await showTab(page, false);
  requested.length = 0;
  await page.clock.fastForward("05:00");
  expect(requested.filter((url) => url.includes("/files/"))).toEqual([]);
  await showTab(page, true);
  await eventually("the directory is requested again", () => requested.some((url) => url.includes("/files/browse")));

  await page.getByLabel("Find sandbox files by name").fill("E-01234");
  await page.getByText("10 found").waitFor();
  await row("file-012345").getByRole("button").click();
  await page.getByText("(empty so far)").waitFor();
  expect(errors).toEqual([]);
});

test("files with unusual names are displayed correctly and can be opened", async () => {
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await openSandbox(page);
  const table = page.getByRole("table", { name: "sandbox files" });
  await table.getByRole("button", { name: "odd/" }).click();
  await table.getByRole("row").nth(4).waitFor();
  for (const [shown, content] of [
    ["caf\\xE9", "latin"],
    ["two\\nlines", "lines"],
    ['100% #1?&+ "x"', "signs"],
    ["U+202Egpj.exe", "right"],
  ] as const) {
    await table.getByRole("button", { name: shown, exact: true }).click();
    await page.getByRole("region", { name: "file contents" }).getByText(content).waitFor();
    await page.reload(); // The URL alone must also open the file.
    await page.getByRole("region", { name: "file contents" }).getByText(content).waitFor();
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Download" }).click()]);
    expect(await download.failure()).toBeNull();
    await page.getByRole("button", { name: "odd" }).click();
  }
  expect(errors).toEqual([]);
});

test("reports an unreachable agent and a deleted sandbox, and keeps the last known content", async () => {
  await using browser = await openBrowser();
  const { page } = browser;
  await openSandbox(page);
  const table = page.getByRole("table", { name: "sandbox files" });
  await table.getByRole("button", { name: "many/" }).click();
  await page.getByText("20,000 entries").waitFor();
  await page.route("**/files/browse?*", (route) =>
    route.fulfill({ status: 502, body: "The agent at 10.0.0.7:5051 does not answer: x" }),
  );
  const alert = page.getByRole("alert");
  await alert.getByText("The agent is unreachable").waitFor();
  await alert.getByText("Last updated").waitFor();
  await table.getByText("file-000001").waitFor();
  await page.unroute("**/files/browse?*");
  await alert.waitFor({ state: "hidden" });

  await page.route("**/files/browse?*", (route) => route.fulfill({ status: 404, body: "" }));
  await alert.getByText("This file or directory no longer exists").waitFor();
  await alert.getByRole("button", { name: "Open the sandbox root" }).click();
  await alert.getByText("There is no sandbox").waitFor();
});

test("keeps the scroll position when files above it are added or removed", async () => {
  await using browser = await openBrowser();
  const { page } = browser;
  let before = 0;
  await page.route("**/files/browse?*", (route) => {
    const { searchParams } = new URL(route.request().url());
    const [offset, limit] = [Number(searchParams.get("offset")), Number(searchParams.get("limit"))];
    const directory = searchParams.get("path") ?? "";
    const entry = (i: number): object => ({
      path: `${directory}/${i < before ? `a-${i}` : `file-${i - before}`}`,
      nlink: 1,
      size: 1,
      mtime: 1,
      mode: "-rw-r--r--",
      uid: "u",
      gid: "g",
    });
    return route.fulfill({
      json: { total: 5_000 + before, entries: Array.from({ length: limit }, (_, i) => entry(offset + i)) },
    });
  });
  await openSandbox(page);
  const table = page.getByRole("table", { name: "sandbox files" });
  await page.getByText("5,000 entries").waitFor();
  await table.hover();
  await page.mouse.wheel(0, 36 * 2_050);
  await table.getByText("file-2050", { exact: true }).waitFor();
  const topOf = async (name: string): Promise<number | undefined> =>
    (await table.getByText(name, { exact: true }).boundingBox())?.y;
  const top = await topOf("file-2050");
  for (const [count, said] of [
    [30, "5,030 entries"],
    [7, "5,007 entries"],
  ] as const) {
    before = count;
    await page.getByText(said).waitFor();
    await eventually("the same file is at the same position", async () => (await topOf("file-2050")) === top);
  }
});

test("the log view follows rotations without losing or repeating lines, and marks output that was deleted", async () => {
  const scratch = scratchDir("log-view");
  onTestFinished(() => scratch.remove());
  const waitFor = (name: string): string => `until [ -e ${scratch.path}/${name} ]; do sleep 0.05; done`;
  const print = (first: number, last: number): string => `seq -f '%0200g' ${first} ${last}`;
  const cmd = [print(1, 30), waitFor("more"), print(31, 150), waitFor("flood"), print(151, 1000), "sleep 1000"].join("; ");
  const id = `/log-${randomUUID().slice(0, 8)}`; // A retry needs a new app.
  await startApps(cluster.marathonUrl, [{ id, cmd, env: { CONTAINER_LOGGER_MAX_STDOUT_SIZE: "4KB" }, cpus: 0.1, mem: 32 }]);
  await using browser = await openBrowser();
  const { page } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await page.getByRole("link", { name: id }).click();
  await page.getByRole("link", { name: /^Log and files of / }).click();
  const log = page.getByRole("region", { name: "file contents" });
  const shown = async (): Promise<number[]> => ((await log.textContent())?.match(/\d{200}/g) ?? []).map(Number);
  const range = (first: number, last: number): number[] => Array.from({ length: last - first + 1 }, (_, index) => first + index);
  await expect.poll(shown).toEqual(range(1, 30));
  writeFileSync(`${scratch.path}/more`, "");
  await expect.poll(shown).toEqual(range(1, 150));
  writeFileSync(`${scratch.path}/flood`, "");
  await expect.poll(async () => (await shown()).slice(-100)).toEqual(range(901, 1000));
  await log.getByText("not shown: the log was rotated").first().waitFor();
});

/** Simulates the browser showing or hiding the tab. */
async function showTab(page: Page, isShown: boolean): Promise<void> {
  await page.evaluate(`
    Object.defineProperty(document, "visibilityState", { configurable: true, value: "${isShown ? "visible" : "hidden"}" });
    Object.defineProperty(document, "hidden", { configurable: true, value: ${!isShown} });
    document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
  `);
}
