import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Answer, HttpRequest } from "@mesolite/net";
import { afterAll, expect, test } from "vitest";
import { indexPage } from "./index-page.ts";

const folder = mkdtempSync(join(tmpdir(), "mesolite-page-"));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, "marathon.html"), "<page>");
for (const language of ["en", "zh"]) {
  const drawing = `export const asksFor = () => ["/v2/apps", "/v2/queue"];
export const withFirstScreen = (html, answers, scheme) => ["${language}", html, ...answers, scheme].join(" ");`;
  writeFileSync(join(folder, `first-page.${language}.mjs`), drawing);
}

const answers: Record<string, Answer> = {
  "/v2/apps": { status: 200, body: ["[", "", "{}", "]"] },
  "/v2/queue": { status: 200, body: Buffer.from("[1]") },
};

/** @returns the body; `plain` where the page is sent as it was built */
async function pageFor({ path = "/ui/", headers = {}, said = answers, from = folder }): Promise<unknown> {
  const warnings: string[] = [];
  const page = indexPage({
    folder: from,
    plain: () => ({ status: 200, body: "plain" }),
    ask: (_, asked) => Promise.resolve(said[asked] ?? { status: 404 }),
    log: { warn: (message) => void warnings.push(message) },
  });
  const answer = await page({ method: "GET", path, headers } as unknown as HttpRequest);
  return [(answer as Answer).body, ...warnings];
}

test("has what Marathon answers, in the language and the colours of whoever asks", async () => {
  expect(await pageFor({})).toEqual(["en <page> [{}] [1] light"]);
  expect(await pageFor({ headers: { "accept-language": "zh-CN,zh;q=0.9" } })).toEqual(["zh <page> [{}] [1] light"]);
  const headers = { "accept-language": "zh", cookie: "a=b; mesolite-language=en; mesolite-theme=dark" };
  expect(await pageFor({ headers })).toEqual(["en <page> [{}] [1] dark"]);
});

test("is sent as it was built where Marathon does not answer, or with more apps than can be drawn at once", async () => {
  expect(await pageFor({ path: "/ui/assets/main.js" })).toEqual(["plain"]);
  expect(await pageFor({ said: { ...answers, "/v2/queue": { status: 403 } } })).toEqual(["plain"]);
  expect(await pageFor({ said: { ...answers, "/v2/apps": { status: 200, body: " ".repeat(2 ** 20 + 1) } } })).toEqual(["plain"]);
});

test("is sent as it was built, with a line in the log, when it can't be drawn", async () => {
  expect(await pageFor({ from: join(folder, "none") })).toEqual([
    "plain",
    expect.stringContaining("without the pre-rendered app list"),
  ]);
});
