import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { HttpResponse, HttpRequest } from "@mesolite/net";
import { afterAll, expect, test } from "vitest";
import { indexPage } from "./index-page.ts";

const directory = mkdtempSync(join(tmpdir(), "mesolite-page-"));
afterAll(() => rmSync(directory, { recursive: true }));
writeFileSync(join(directory, "marathon.html"), "<page>");
for (const language of ["en", "zh"]) {
  const drawing = `export const preloadPaths = () => ["/v2/apps", "/v2/queue"];
export const withFirstScreen = (html, answers, scheme) => ["${language}", html, ...answers, scheme].join(" ");`;
  writeFileSync(join(directory, `first-page.${language}.mjs`), drawing);
}

const answers: Record<string, HttpResponse> = {
  "/v2/apps": { status: 200, body: ["[", "", "{}", "]"] },
  "/v2/queue": { status: 200, body: Buffer.from("[1]") },
};

/** @returns the body, which is `plain` if the page was not pre-rendered */
async function pageFor({ path = "/ui/", headers = {}, said = answers, from = directory }): Promise<unknown> {
  const warnings: string[] = [];
  const page = indexPage({
    directory: from,
    plain: () => ({ status: 200, body: "plain" }),
    getApi: (_, asked) => Promise.resolve(said[asked] ?? { status: 404 }),
    log: { warn: (message) => void warnings.push(message) },
  });
  const answer = await page({ method: "GET", path, headers } as unknown as HttpRequest);
  return [(answer as HttpResponse).body, ...warnings];
}

test("pre-renders Marathon's data in the caller's language and theme", async () => {
  expect(await pageFor({})).toEqual(["en <page> [{}] [1] light"]);
  expect(await pageFor({ headers: { "accept-language": "zh-CN,zh;q=0.9" } })).toEqual(["zh <page> [{}] [1] light"]);
  const headers = { "accept-language": "zh", cookie: "a=b; mesolite-language=en; mesolite-theme=dark" };
  expect(await pageFor({ headers })).toEqual(["en <page> [{}] [1] dark"]);
});

test("serves the static page if an API request fails or there are too many apps", async () => {
  expect(await pageFor({ path: "/ui/assets/main.js" })).toEqual(["plain"]);
  expect(await pageFor({ said: { ...answers, "/v2/queue": { status: 403 } } })).toEqual(["plain"]);
  expect(await pageFor({ said: { ...answers, "/v2/apps": { status: 200, body: " ".repeat(2 ** 20 + 1) } } })).toEqual(["plain"]);
});

test("serves the static page and logs a warning if rendering fails", async () => {
  expect(await pageFor({ from: join(directory, "none") })).toEqual([
    "plain",
    expect.stringContaining("without the pre-rendered app list"),
  ]);
});
