/** Tests Marathon's web UI in a real browser against a real cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Locator, Page } from "playwright-core";
import { expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { startApps, startCluster } from "./cluster.ts";
import { checkAppearance } from "./appearance.ts";
import { openBrowser } from "./pages.ts";
import { startPrefixProxy } from "./prefix-proxy.ts";

const server = "exec python3 -m http.server $PORT0 --bind 127.0.0.1";
const healthChecks = [{ protocol: "HTTP", path: "/", portIndex: 0, intervalSeconds: 1, delaySeconds: 0 }];

const row = (page: Page, text: string): Locator =>
  page.getByRole("table", { name: "Applications" }).getByRole("row").filter({ hasText: text });

test("follows the tutorial: create with the form, plan, deploy, scale, read the logs and destroy", async (context) => {
  need(context, "chromium", "python3");
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/`);
  await page.getByText("There are no applications yet").waitFor();
  await page.keyboard.press("c");
  await page.getByLabel("ID", { exact: true }).fill("/shop/web");
  await page.getByLabel("Command").fill(`echo "the shop opens on port $PORT0"; ${server}`);
  await page.getByLabel("Environment").fill("GREETING=hello");
  // The form and the JSON stay in sync in both directions.
  const json = page.getByLabel("JSON of the application");
  const definition = JSON.parse(await json.inputValue()) as { env: unknown };
  expect(definition.env).toEqual({ GREETING: "hello" });
  await json.fill(JSON.stringify({ ...definition, memory: 64 }));
  await page.getByText("did you mean mem?").waitFor();
  await json.fill(JSON.stringify({ ...definition, instances: 2 }));
  await eventually("the form matches the JSON", async () => (await page.getByLabel("Instances").inputValue()) === "2");
  // The input is restored after a visit to another page.
  await page.getByRole("link", { name: "Applications" }).last().click();
  await page.getByText("There are no applications yet").waitFor();
  await page.goBack();
  await page.getByRole("button", { name: "See the plan" }).click();
  await page.getByText("2 instances start").waitFor();
  await page.getByRole("button", { name: "Deploy" }).click();

  const instances = page.getByRole("table", { name: "Instances" });
  const running = instances.getByRole("row").filter({ hasText: "Running" });
  await eventually("two instances run", async () => (await running.count()) === 2);
  await page
    .getByRole("region", { name: "Log of /shop/web" })
    .getByText(/the shop opens on port \d+/)
    .first()
    .waitFor();

  await page.getByRole("button", { name: "Scale" }).click();
  await page.getByRole("dialog").getByLabel("Instances").fill("3");
  await page.getByRole("dialog").getByText("1 instance starts").waitFor();
  await page.getByRole("button", { name: "Scale to 3" }).click();
  await eventually("three instances run", async () => (await running.count()) === 3);
  await page.goto(`${cluster.marathonUrl}/ui/#/create`);
  expect(await page.getByLabel("ID", { exact: true }).inputValue(), "what was deployed is not kept").toBe("/");
  await page.goBack();

  await running
    .first()
    .getByRole("link", { name: /^Log and files of / })
    .click();
  await page
    .getByRole("region", { name: "file contents" })
    .getByText(/^the shop opens on port \d+/)
    .waitFor();
  await page.getByRole("link", { name: "Terminal" }).click();
  await page.getByRole("heading", { name: "/shop/web" }).waitFor();
  await page.locator(".xterm-screen").click();
  await page.keyboard.type("echo $GREETING from $MARATHON_APP_ID\n");
  await page.locator(".xterm-rows").getByText("hello from /shop/web").waitFor();
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fshop%2Fweb`);

  await page.getByRole("button", { name: "Actions for /shop/web" }).click();
  await page.getByRole("menuitem", { name: "Destroy" }).click();
  await page.getByRole("dialog").getByText("3 instances stop").waitFor();
  // The response is delayed, so that the events of the deletion arrive first.
  await page.route("**/v2/apps/**", async (route) => {
    if (route.request().method() !== "DELETE") return route.fallback();
    const response = await route.fetch();
    await sleep(1_000);
    await route.fulfill({ response });
  });
  await page.getByRole("dialog").getByRole("button", { name: "Destroy" }).click();
  await page.getByText("There are no applications yet").waitFor();
  expect(errors).toEqual([]);

  await page.goto(`${cluster.marathonUrl}/ui/#/create`);
  await page.getByLabel("Command").fill("sleep 100");
  await page.getByLabel("ID", { exact: true }).fill("/Shop/my_web");
  const invalidId = await page.getByText("is not a valid ID: use lowercase letters").innerText();
  expect(invalidId.match(/is not a valid ID/g)).toHaveLength(1);
  expect(await cluster.end()).toEqual({ endedByDown: 0, processes: [] });
});

test("explains four stuck apps and fixes them with the suggested button", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster(["--attributes=rack:r1", "--resources=cpus:4;mem:4096;disk:4096"]);
  await startApps(cluster.marathonUrl, [
    { id: "/rack", cmd: "exec sleep 1000", cpus: 0.1, mem: 32, constraints: [["rack", "IS", "r7"]] },
    { id: "/spread", cmd: "exec sleep 1000", cpus: 0.1, mem: 32, instances: 2, constraints: [["hostname", "UNIQUE"]] },
    { id: "/disk", cmd: "exec sleep 1000", cpus: 0.1, mem: 32, disk: 900_000 },
    { id: "/cpus", cmd: "exec sleep 1000", cpus: 1000, mem: 32 },
  ]);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  for (const [id, why, change] of [
    ["/rack", "rack is r7", "constraint rack IS r7 → rack IS r1"],
    ["/spread", "each on a different hostname", "constraint hostname UNIQUE → hostname MAX_PER 2"],
    ["/disk", "878.91 GiB disk", "disk 878.91 GiB → 4 GiB"],
    ["/cpus", "1,000 CPU", /CPU 1,000 → 3\.\d/],
  ] as const) {
    await page.goto(`${cluster.marathonUrl}/ui/#/apps/${encodeURIComponent(id)}`);
    const panel = page.getByRole("region", { name: "Diagnosis" });
    await panel.getByText(why, { exact: true }).waitFor();
    await panel.getByText(change).waitFor();
    await panel.getByRole("button", { name: "Preview this change" }).click();
    await page.getByRole("button", { name: "Deploy" }).click();
    await panel.waitFor({ state: "hidden" });
    await page.getByRole("table", { name: "Instances" }).getByText("Running").first().waitFor();
  }
  expect(errors).toEqual([]);
});

test("rolls back a bad release and restores an old version", async (context) => {
  need(context, "chromium", "python3");
  await using cluster = await startCluster();
  await startApps(cluster.marathonUrl, [{ id: "/web", cmd: server, cpus: 0.1, mem: 32, healthChecks }]);
  await using browser = await openBrowser();
  const { page } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fweb`);
  await page.getByRole("cell", { name: "healthy", exact: true }).waitFor();
  await page.getByRole("link", { name: "Edit" }).click();
  await page.getByLabel("Command").fill("echo no configuration >&2; exit 3");
  await page.getByRole("button", { name: "See the plan" }).click();
  await page.getByRole("heading", { name: "Plan: /web" }).waitFor();
  await page.getByText("echo no configuration").waitFor();
  await page.getByText("1 new instance starts").waitFor();
  await page.getByRole("button", { name: "Deploy" }).click();
  await page.getByText("no configuration", { exact: true }).first().waitFor(); // The new task's fatal error message.

  await page.keyboard.press("g");
  await page.keyboard.press("d");
  // The app's page has the same button, and stays visible until the next page has loaded.
  await page.getByRole("heading", { name: "Deployments", level: 1 }).waitFor();
  await page.getByRole("button", { name: "Roll back" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Roll back" }).click();
  await page.getByText("No deployments are in progress").waitFor();
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fweb?tab=configuration`);
  await eventually("the old command is back", async () => (await page.getByLabel("Command").inputValue()) === server);

  await page.getByRole("link", { name: /^Versions/ }).click();
  await page.getByText("echo no configuration").waitFor();
  await page.getByRole("button", { name: "Plan the rollback" }).click();
  await page.getByRole("heading", { name: "Plan: /web" }).waitFor();
  await page.getByText("1 new instance starts").waitFor();
});

/** Markup that the page must render as text. */
const markup = '<img src=x onerror="document.title=1"><b>bold</b>';

test("behind a path prefix, renders names, labels and output as text, and reports and reconnects a broken event stream", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await startApps(cluster.marathonUrl, [
    { id: "/odd", cmd: `echo '${markup}'; exec sleep 1000`, cpus: 0.1, mem: 32, labels: { [markup]: markup } },
  ]);
  await using proxy = await startPrefixProxy("/marathon", cluster.marathonUrl);
  await using browser = await openBrowser();
  const { page } = browser;
  await page.goto(`${proxy.url}/marathon/ui/`);
  await row(page, "/odd").getByText("Running").waitFor();
  await page.getByLabel("Search id, label, image, host").fill("onerror");
  await row(page, "/odd").getByRole("link").first().click();
  await page.getByRole("region", { name: "Log of /odd" }).getByText(markup).waitFor();
  await page.getByText(`${markup}=${markup}`).waitFor();
  expect(await page.title()).not.toBe("1");

  proxy.cut(true);
  await page.getByText("Live updates stopped").waitFor();
  await page.getByText("Last updated").waitFor();
  await page.getByRole("table", { name: "Instances" }).getByText("Running").waitFor();
  proxy.cut(false);
  await page.getByText("Live updates stopped").waitFor({ state: "hidden" });
  await page.getByText("Last updated").waitFor({ state: "hidden" });
});

/** Apps in every state: running, waiting, failing and suspended. */
const everyKind = [
  { id: "/edge/gateway", cmd: "while sleep 3; do echo GET /; done", cpus: 0.2, mem: 64, instances: 8, labels: { team: "edge" } },
  { id: "/shop/web", cmd: server, cpus: 0.1, mem: 64, instances: 4, healthChecks },
  { id: "/shop/recommender", cmd: "while sleep 3; do echo GET /similar; done", cpus: 0.5, mem: 3072, instances: 14 },
  { id: "/ml/trainer", cmd: "echo no data >&2; exit 3", cpus: 0.1, mem: 64, backoffSeconds: 300 },
  { id: "/ml/notebook", cmd: "exec sleep 1000", cpus: 0.1, mem: 64, instances: 0 },
];

type Capture = (name: string, ready: Locator) => Promise<void>;

/** Opens a cluster with `everyKind` of app, and checks that the visited pages have no errors or accessibility violations. */
async function checkPages(
  visit: (page: Page, capture: Capture, open: (path: string) => Promise<unknown>) => Promise<void>,
): Promise<void> {
  await using cluster = await startCluster(["--agents", "4", "--resources=cpus:4;mem:8192;disk:65536", "--attributes=rack:r1"]);
  await startApps(cluster.marathonUrl, everyKind);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  const problems: string[] = [];
  await visit(
    page,
    async (name, ready) => void problems.push(...(await checkAppearance(page, name, ready))),
    (path) => page.goto(`${cluster.marathonUrl}/ui/#${path}`),
  );
  expect(problems).toEqual([]);
  expect(errors).toEqual([]);
}

test("the app list, app tree and creation form render in every theme and size", { tags: ["slow"] }, async (context) => {
  need(context, "chromium", "python3");
  await checkPages(async (page, capture, open) => {
    await open("/");
    await row(page, "/shop/recommender").getByText("Waiting").waitFor();
    await row(page, "/ml/trainer").getByText("Delayed").waitFor();
    await capture("apps", row(page, "/shop/web"));
    await page.getByRole("button", { name: "Group tree" }).click();
    await capture("apps-tree", page.getByRole("button", { name: /^shop\// }));
    await open("/create");
    await capture("create", page.getByRole("button", { name: "See the plan" }));
  });
});

test("an app's page and the plan that fixes it render in every theme and size", { tags: ["slow"] }, async (context) => {
  need(context, "chromium", "python3");
  await checkPages(async (page, capture, open) => {
    await open("/apps/%2Fshop%2Frecommender");
    await page
      .getByRole("region", { name: /^Log of/ })
      .getByText("GET /similar")
      .first()
      .waitFor();
    await capture("app", page.getByRole("button", { name: "Preview this change" }));
    await page.getByRole("button", { name: "Preview this change" }).click();
    await capture("plan", page.getByRole("heading", { name: "Steps" }));
  });
});

test("deployments, events and a definition render in every theme and size", { tags: ["slow"] }, async (context) => {
  need(context, "chromium", "python3");
  await checkPages(async (page, capture, open) => {
    await open("/deployments");
    await capture("deployments", page.getByRole("button", { name: "Roll back" }).first());
    await open("/events");
    await capture("services-events", page.getByRole("table", { name: "Events" }));
    await open("/apps/%2Fshop%2Frecommender?tab=configuration");
    await capture("configuration", page.getByLabel("JSON of the application"));
  });
});
