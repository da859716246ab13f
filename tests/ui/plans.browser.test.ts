/** Tests deployment plans in a real browser while the cluster changes. */
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { startApps, startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

test("a concurrent change between planning and deploying is not silently overwritten", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await startApps(cluster.marathonUrl, [{ id: "/web", cmd: "sleep 100", cpus: 0.1, mem: 32 }]);
  await using browser = await openBrowser();
  const { page } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fweb?tab=configuration`);
  await page.getByLabel("Command").fill("sleep 200");
  await page.getByRole("button", { name: "See the plan" }).click();
  // The editor stays visible until the plan page has loaded, and two of its fields contain the command.
  await page.getByText('+ "cmd": "sleep 200"').waitFor();

  const app = `${cluster.marathonUrl}/v2/apps//web`;
  const put = (body: object) =>
    fetch(app, { method: "PUT", body: JSON.stringify(body), headers: { "Content-Type": "application/json" } });
  expect((await put({ labels: { team: "shop" } })).status).toBe(200);
  await page.getByText("labels.team").waitFor(); // The plan would remove this label.
  await page.getByRole("button", { name: "Deploy" }).click();
  await page.getByText("The definition was changed after you opened this plan").waitFor();
  expect(((await (await fetch(app)).json()) as { app: object }).app).toMatchObject({
    cmd: "sleep 100",
    labels: { team: "shop" },
  });
  await page.getByRole("button", { name: "Deploy" }).click();
  await page.getByRole("table", { name: "Instances" }).getByText("Running", { exact: true }).first().waitFor();
  expect(((await (await fetch(app)).json()) as { app: object }).app).toMatchObject({ cmd: "sleep 200", labels: {} });
});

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
