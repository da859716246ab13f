import { writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { type BrowserContextOptions, chromium, type Locator, type Page } from "playwright-core";
import { chromiumProgram } from "../support/chromium.ts";
import type { TestMachine } from "../support/machines/cluster-machines.ts";

const args = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];
/** Pages load within seconds, even on a busy machine. */
const timeoutMs = 40_000;

export interface OpenPage {
  readonly page: Page;
  /** The errors so far: console errors and warnings, exceptions, failed requests and error responses. */
  readonly errors: readonly string[];
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Opens a page in a new Chromium instance.
 * @param login the credentials for the browser's authentication prompt
 */
export async function openBrowser(login?: { readonly username: string; readonly password: string }): Promise<OpenPage> {
  return openPage(chromiumProgram, login && { httpCredentials: login });
}

/** Opens a page in the network of a machine, and accepts every certificate. */
export function openBrowserOn({ host, root }: TestMachine): Promise<OpenPage> {
  writeFileSync(`${root}/chromium`, `#!/bin/sh\nexec ${host.prefix.join(" ")} ${chromiumProgram} --no-proxy-server "$@"\n`, {
    mode: 0o755,
  });
  return openPage(`${root}/chromium`, { ignoreHTTPSErrors: true });
}

export async function fillLogin(page: Page, user: string, password: string): Promise<void> {
  await page.getByLabel("User name").fill(user);
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Log in", exact: true }).click();
}

/** Empties a field, and passes through another text on the way to `text`. */
export async function retype(field: Locator, text: string): Promise<void> {
  for (const typed of ["", "1"]) await field.fill(typed);
  await field.fill(text);
}

/** Returns a list that collects the page's writes from now on. */
export function writesOf(page: Page): readonly string[] {
  const writes: string[] = [];
  page.on("request", (request) => request.method() !== "GET" && writes.push(`${request.method()} ${request.url()}`));
  return writes;
}

/**
 * Checks that the open dialog, which edits one value, sends nothing if that value ends up as it was. A request would undo what
 * someone else has set since the dialog was opened.
 */
export async function expectNoWriteIfUnchanged(page: Page, label: string): Promise<void> {
  const [dialog, writes] = [page.getByRole("dialog"), writesOf(page)];
  const field = dialog.getByLabel(label, { exact: true });
  const value = await field.inputValue();
  const detours = await fc.sample(fc.stringMatching(/^\d{0,3}$/), {
    seed: Number(process.env["MESOLITE_SEED"] ?? 1),
    numRuns: 3,
  });
  for (const typed of [...detours, value]) await field.fill(typed);
  await dialog.locator("[type=submit]").click();
  await dialog.waitFor({ state: "hidden" });
  if (writes.length > 0) throw new Error(`An unchanged "${label}" has sent ${writes.join(", ")}`);
}

/** Goes from any page to a terminal in an instance of the app, and runs a command there. */
export async function useTerminal(page: Page, appId: string): Promise<void> {
  await page.getByRole("link", { name: "Applications" }).first().click();
  await page
    .locator(`a[href$="/apps/${encodeURIComponent(appId)}"]`)
    .first()
    .click();
  await page.locator('a[href*="/instances/"]').first().click();
  await page.getByRole("link", { name: "Terminal" }).click();
  await page.locator(".xterm-screen").click();
  await page.keyboard.type("echo $((6 * 7))00\n");
  await page.locator(".xterm-rows").getByText("4200").waitFor();
}

/** A page follows the log of a task from its launch, which can be before the agent has created the files. */
const isLogRead = (url: string): boolean => /\/files\/read\?path=[^&]*%2Fstd(out|err)&offset=-1&/.test(url);

async function openPage(executablePath: string, options: BrowserContextOptions | undefined): Promise<OpenPage> {
  const browser = await chromium.launch({ executablePath, args });
  const page = await (await browser.newContext(options)).newPage();
  page.context().setDefaultTimeout(timeoutMs);
  const errors: string[] = [];
  page.on("console", (message) => {
    // The browser repeats each error response here.
    if (isLogRead(message.location().url) && message.text().includes("status of 404")) return;
    if (["error", "warning"].includes(message.type())) errors.push(`${message.type()}: ${message.text()}`);
  });
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on("response", (response) => {
    if (response.status() === 404 && isLogRead(response.url())) return;
    if (response.status() >= 400) errors.push(`${response.status()} ${response.url()}`);
  });
  page.on("requestfailed", (request) => {
    const why = request.failure()?.errorText ?? "";
    // The page itself aborts requests that it no longer needs, such as the event stream on navigation or a superseded request.
    if (why !== "net::ERR_ABORTED") errors.push(`${why} ${request.url()}`);
  });
  return { page, errors, [Symbol.asyncDispose]: () => browser.close() };
}
