/** Tests the pod pages in a real browser against a real cluster. */
import type { Locator, Page } from "playwright-core";
import { expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { startCluster } from "./cluster.ts";
import { checkAppearance } from "./appearance.ts";
import { openBrowser } from "./pages.ts";

const containersOf = (page: Page): Locator => page.getByRole("table", { name: "Containers" });
const running = (page: Page): Locator => containersOf(page).getByRole("row").filter({ hasText: "Running" });
const seePlan = (page: Page): Locator => page.getByRole("button", { name: "See the plan" });

async function run(page: Page, count: number): Promise<void> {
  await eventually(`${count} containers run`, async () => (await running(page).count()) === count);
}

test("creates a pod with one form per container, kept in sync with its JSON", async (context) => {
  need(context, "chromium", "python3");
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/#/create`);
  await page.getByRole("link", { name: "Pod", exact: true }).click();
  await page.getByLabel("ID", { exact: true }).fill("/shop/clock");
  const writer = page.getByRole("region", { name: /^Container (main|writer)/ });
  await writer.getByLabel("Command").fill("echo it begins; while date > data/index.html; do sleep 1; done");
  await writer.getByLabel("Shared volumes").fill("shared=data");
  await writer.getByLabel("Name").fill("writer");
  await page.getByRole("button", { name: "Add a container" }).click();
  const web = page.getByRole("region", { name: /^Container (container-2|web)/i });
  await web.getByLabel("Command").fill("cd data && exec python3 -m http.server $ENDPOINT_HTTP --bind 127.0.0.1");
  await web.getByLabel("Endpoints").fill("http");
  await web.getByLabel("Shared volumes").fill("shared=data");
  await web.getByLabel("Health check path").fill("/");
  await web.getByLabel("Name").fill("Web!");
  await web.getByText("has an invalid format").waitFor();
  await web.getByLabel("Name").fill("web");
  const definitionText = page.getByLabel("JSON of the application");
  const definition = JSON.parse(await definitionText.inputValue()) as {
    volumes: unknown;
    containers: { healthCheck?: object }[];
  };
  expect(definition.volumes).toEqual([{ name: "shared" }]);
  const timing = { intervalSeconds: 1, delaySeconds: 0 };
  for (const container of definition.containers) Object.assign(container.healthCheck ?? {}, timing);
  await definitionText.fill(JSON.stringify({ ...definition, scaling: { kind: "fixed", instances: 2 } }, undefined, 2));
  await eventually("the form matches the JSON", async () => (await page.getByLabel("Instances").inputValue()) === "2");
  const barriers = [...(await checkAppearance(page, "pod-create", seePlan(page)))];
  await seePlan(page).click();
  await page.getByText("2 instances start").waitFor();
  await page.getByRole("button", { name: "Deploy" }).click();
  await run(page, 4);
  const healthy = containersOf(page).getByText("healthy", { exact: true });
  await eventually("two are healthy", async () => (await healthy.count()) === 2);
  expect(barriers).toEqual([]);
  // Marathon rejects a name that contains an exclamation mark with a 422.
  expect(errors.filter((error) => !error.includes("422"))).toEqual([]);
});

const resources = { cpus: 0.1, mem: 32 };
const exec = { command: { shell: "echo it begins; exec sleep 1000" } };

test("shows a pod's container output, scales the pod and kills one instance", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  const healthCheck = { exec: { command: { shell: "true" } }, intervalSeconds: 1, delaySeconds: 0 };
  const containers = [
    { name: "writer", exec, resources },
    { name: "web", exec, resources, healthCheck },
  ];
  const body = { id: "/shop/clock", containers, scaling: { kind: "fixed", instances: 2 } };
  await json(`${cluster.marathonUrl}/v2/pods`, { method: "POST", body });
  await using browser = await openBrowser();
  const { page, errors } = browser;
  // The log must appear even if its files do not exist at the first read.
  await page.route("**/files/read?*", (route) => route.fulfill({ status: 404, body: "" }), { times: 4 });
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await page.getByRole("link", { name: /clock/ }).click();
  await run(page, 4);
  await page.getByRole("region", { name: "Log of /shop/clock" }).getByText("it begins").first().waitFor();
  const barriers = [...(await checkAppearance(page, "pod", running(page).first()))];

  await page.getByRole("button", { name: "Scale" }).click();
  await page.getByRole("dialog").getByLabel("Instances").fill("1");
  await page.getByRole("dialog").getByText("1 instance stops").waitFor();
  await page.getByRole("button", { name: "Scale to 1" }).click();
  await run(page, 2);

  const name = (await containersOf(page).getByRole("link").first().textContent()) ?? "";
  await running(page)
    .first()
    .getByRole("button", { name: /^Kill / })
    .click();
  await page.getByRole("dialog").getByText("All its containers are stopped: writer, web.").waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Kill" }).click();
  await containersOf(page).getByRole("link", { name }).waitFor({ state: "hidden" });
  await run(page, 2);
  expect(barriers).toEqual([]);
  expect(errors).toEqual([]);
});

test("rolls back a bad pod release from its versions, and shows plans for restart and destroy", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  const containers = ["one", "two"].map((name) => ({ name, exec, resources }));
  await json(`${cluster.marathonUrl}/v2/pods`, { method: "POST", body: { id: "/pair", containers } });
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await page.getByRole("link", { name: /pair/ }).click();
  await run(page, 2);
  await page.getByRole("link", { name: "Edit" }).click();
  await page.getByRole("region", { name: "Container one" }).getByLabel("Command").fill("echo it is over >&2; exit 3");
  const barriers = [...(await checkAppearance(page, "pod-edit", seePlan(page)))];
  await seePlan(page).click();
  await page.getByText("containers(0).exec.command.shell").first().waitFor();
  await page.getByRole("button", { name: "Deploy" }).click();
  await page.getByText("it is over", { exact: true }).first().waitFor();

  await page.getByRole("link", { name: /^Versions/ }).click();
  await page.getByText("echo it begins").first().waitFor();
  barriers.push(...(await checkAppearance(page, "pod-versions", page.getByRole("button", { name: "Plan the rollback" }))));
  await page.getByRole("button", { name: "Plan the rollback" }).click();
  await page.getByRole("button", { name: "Deploy" }).click();
  await run(page, 2);

  const name = (await containersOf(page).getByRole("link").first().textContent()) ?? "";
  await page.getByRole("button", { name: "Restart" }).click();
  await page.getByRole("dialog").getByText("1 new instance starts").waitFor();
  await page.getByRole("button", { name: "Restart 1 instance" }).click();
  await containersOf(page).getByRole("link", { name }).waitFor({ state: "hidden" });
  await run(page, 2);

  await page.getByRole("button", { name: "Actions for /pair" }).click();
  await page.getByRole("menuitem", { name: "Destroy" }).click();
  await page.getByRole("dialog").getByText("1 instance stops").waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Destroy" }).click();
  await page.getByText("There are no applications yet").waitFor();
  expect(barriers).toEqual([]);
  expect(errors).toEqual([]);
  expect(await cluster.end()).toEqual({ endedByDown: 0, processes: [] });
});
