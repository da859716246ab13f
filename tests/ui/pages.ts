import { type Page, chromium } from "playwright-core";
import { chromiumProgram } from "../support/chromium.ts";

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
  const browser = await chromium.launch({ executablePath: chromiumProgram, args });
  const page = await browser.newPage(login && { httpCredentials: login });
  page.setDefaultTimeout(timeoutMs);
  const errors: string[] = [];
  page.on("console", (message) => {
    if (["error", "warning"].includes(message.type())) errors.push(`${message.type()}: ${message.text()}`);
  });
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on("response", (response) => {
    if (response.status() >= 400) errors.push(`${response.status()} ${response.url()}`);
  });
  page.on("requestfailed", (request) => {
    const why = request.failure()?.errorText ?? "";
    // The page itself aborts requests that it no longer needs, such as the event stream on navigation or a superseded request.
    if (why !== "net::ERR_ABORTED") errors.push(`${why} ${request.url()}`);
  });
  return { page, errors, [Symbol.asyncDispose]: () => browser.close() };
}
