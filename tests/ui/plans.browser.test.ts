/** Tests deployment plans in a real browser while the cluster changes. */
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

/** Delays the responses to writes, so that the page receives a change's event long before its response. */
async function delayWriteResponses(page: Page): Promise<void> {
  await page.route(/\/v2\/apps/, async (route) => {
    const request = route.request();
    if (request.method() === "GET" || request.url().includes("dryRun")) return route.continue();
    const response = await route.fetch();
    await page.waitForTimeout(2_000);
    await route.fulfill({ response });
  });
}

test("a change in progress is not planned again, which Marathon would reject", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await delayWriteResponses(page);
  const replanned: string[] = [];
  let isBeingMade = false;
  page.on("request", (request) => {
    if (request.url().includes("dryRun")) return void (isBeingMade && replanned.push(request.method()));
    if (request.method() !== "GET") isBeingMade = true;
  });
  await page.goto(`${cluster.marathonUrl}/ui/#/create`);
  await page.getByLabel("JSON of the application").fill(JSON.stringify({ id: "/web", cmd: "sleep 100", cpus: 0.1, mem: 32 }));
  await page.getByRole("button", { name: "See the plan" }).click();
  await page.getByText("1 instance starts").waitFor();
  await page.getByRole("button", { name: "Deploy" }).click();
  await page.getByRole("table", { name: "Instances" }).getByText("Running", { exact: true }).first().waitFor();

  isBeingMade = false;
  await page.getByRole("button", { name: "Scale", exact: true }).click();
  await page.getByRole("dialog").getByLabel("Instances", { exact: true }).fill("2");
  await page.getByRole("dialog").getByText("1 instance starts").waitFor();
  await page.getByRole("button", { name: "Scale to 2" }).click();
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  expect(replanned).toEqual([]);
  expect(errors).toEqual([]);
});
