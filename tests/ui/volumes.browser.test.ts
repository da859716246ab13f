/** Persistent volumes in the web UI, in a real browser against a real cluster. */
import { readFileSync } from "node:fs";
import type { Locator, Page } from "playwright-core";
import { expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { type Cluster, startApps, startCluster } from "./cluster.ts";
import { checkAppearance } from "./appearance.ts";
import { expectNoWriteIfUnchanged, openBrowser } from "./pages.ts";
import { type Volume, residentApp, volumeIn, volumesOf } from "./resident-app.ts";

const rowOf = (page: Page, text: string): Locator =>
  page.getByRole("table", { name: "Volumes" }).getByRole("row").filter({ hasText: text });
const shortId = ({ id }: Volume): string => id.slice(0, 8);

const put = ({ marathonUrl }: Cluster, path: string, body: object): Promise<unknown> =>
  json(`${marathonUrl}/v2/${path}?force=true`, { method: "PUT", body });

test("a retained volume is listed, named in a plan and deleted; destroying an app names its volume", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const { page, errors } = browser;
  const dialog = page.getByRole("dialog");
  await page.goto(`${cluster.marathonUrl}/ui/#/volumes`);
  await page.getByText("There are no persistent volumes").waitFor();
  await startApps(cluster.marathonUrl, [residentApp("/shop/db"), residentApp("/old/orders")]);
  const db = await volumeIn(cluster, "/shop/db", "in-use");
  const orders = await volumeIn(cluster, "/old/orders", "in-use");
  await put(cluster, "groups/old", { apps: [] });

  const retained = rowOf(page, shortId(orders));
  await retained.getByText("a rollback or a group update removed it").waitFor();
  expect(await retained.innerText()).toMatch(/\/old\/orders.*data.*10 MiB.*Retained.*ago/s);
  expect(
    await rowOf(page, shortId(db)).getByRole("button", { name: "Delete" }).count(),
    "a volume in use has no delete button",
  ).toBe(0);
  const violations = [...(await checkAppearance(page, "volumes", retained))];

  await page.goto(`${cluster.marathonUrl}/ui/#/create`);
  await page.getByLabel("JSON of the application").fill(JSON.stringify(residentApp("/old/orders")));
  await page.getByRole("button", { name: "See the plan" }).click();
  await page.getByRole("region", { name: "1 retained volume is reused" }).getByText(shortId(orders)).waitFor();

  await page.getByRole("link", { name: "Volumes" }).click();
  await retained.getByRole("button", { name: "Delete" }).click();
  await dialog.getByText('All data that /old/orders stored in "data" on this volume is destroyed').waitFor();
  await dialog.getByRole("button", { name: "Cancel" }).click();
  expect(await volumesOf(cluster, "/old/orders")).toMatchObject([{ state: "retained" }]);
  await retained.getByRole("button", { name: "Delete" }).click();
  await dialog.getByRole("button", { name: "Delete volume" }).click();
  await retained.waitFor({ state: "hidden" });
  expect(await volumesOf(cluster, "/")).toMatchObject([{ id: db.id, state: "in-use" }]);

  await rowOf(page, shortId(db)).getByRole("link", { name: "/shop/db" }).click();
  await page.getByRole("link", { name: "data (10 MiB)" }).click();
  await page.getByRole("heading", { name: "Volumes of /shop/db" }).waitFor();
  await page.goBack();
  const releaseDryRun = await holdRequests(page, /dryRun/);
  await page.getByRole("button", { name: "Actions for /shop/db" }).click();
  await page.getByRole("menuitem", { name: "Destroy" }).click();
  const destroy = dialog.getByRole("button", { name: "Destroy" });
  expect(await destroy.isDisabled(), "the plan must name the data first").toBe(true);
  releaseDryRun();
  await dialog.getByRole("checkbox", { name: "Delete all its volumes" }).check();
  await dialog.getByRole("region", { name: "1 volume is deleted with its data" }).getByText(shortId(db)).waitFor();
  await destroy.click();
  await page.getByText("There are no applications yet").waitFor();
  expect(violations).toEqual([]);
  expect(errors).toEqual([]);
});

test("a volume is enlarged, backed up, restored, moved, exported and imported", async (context) => {
  need(context, "chromium");
  const scratch = scratchDir("repository");
  context.onTestFinished(scratch.remove);
  const repository = [`--backup_repository=${scratch.path}/restic`, "--backup_passphrase=correct-horse", "--backup_schedule=off"];
  await using cluster = await startCluster(["--agents", "2", "--", ...repository]);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  const dialog = page.getByRole("dialog");
  await startApps(cluster.marathonUrl, [{ ...residentApp("/db"), cmd: "echo row > data/table; sleep 1000" }]);
  const first = await volumeIn(cluster, "/db", "in-use");
  await page.goto(`${cluster.marathonUrl}/ui/#/volumes`);
  const latest = page.getByRole("list", { name: "Recent operations" }).getByRole("listitem").first();
  const violations: unknown[] = [];
  const run = async (name: string, fill?: () => Promise<unknown>): Promise<void> => {
    await page.getByRole("button", { name: `Actions for ${shortId(await volumeIn(cluster, "/db", "in-use"))}` }).click();
    await page.getByRole("menuitem", { name }).click();
    await fill?.();
    await dialog.getByRole("button", { name, exact: true }).click();
    if (name !== "Resize") await expect.poll(() => latest.innerText()).toMatch(new RegExp(`^${name} /db.*Done`, "s"));
  };

  await expect.poll(() => json(`${cluster.marathonUrl}/v2/deployments`)).toEqual([]);
  await run("Resize", () => dialog.getByLabel("Size in MiB").fill("30"));
  await rowOf(page, "30 MiB").waitFor();
  await page.getByRole("button", { name: /^Actions for/ }).click();
  await page.getByRole("menuitem", { name: "Resize" }).click();
  await expectNoWriteIfUnchanged(page, "Size in MiB");
  await run("Back up");
  await run("Verify backup");
  await rowOf(page, "verified").waitFor();
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    run("Download file", () => dialog.getByLabel("Path").fill("table")),
  ]);
  expect([file.suggestedFilename(), readFileSync(await file.path(), "utf8")]).toEqual(["table", "row\n"]);
  await run("Restore", async () =>
    violations.push(...(await checkAppearance(page, "volume-restore", dialog.getByText("The data is from")))),
  );
  await rowOf(page, shortId(first)).getByText("from before a restore").waitFor();
  await run("Move");
  expect((await volumeIn(cluster, "/db", "in-use")).agentId).not.toBe(first.agentId);
  const [download] = await Promise.all([page.waitForEvent("download"), run("Export")]);
  await run("Import", async () => dialog.getByLabel("Tar file").setInputFiles(await download.path()));
  violations.push(...(await checkAppearance(page, "volume-operations", latest)));
  expect([violations, errors]).toEqual([[], []]);
});

/** Delays matching requests until the returned function is called. */
async function holdRequests(page: Page, url: RegExp): Promise<() => void> {
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(url, (route) => released.then(() => route.continue()));
  return release;
}

interface Reserved {
  readonly disk?: { readonly persistence?: { readonly id: string } };
}

/** Destroys a volume through the operator API of the master, so that Marathon still has its record. */
async function destroyOnAgent({ masterUrl }: Cluster, { agentId, persistenceId }: Volume): Promise<void> {
  const { slaves } = await json<{ slaves: { reserved_resources_full: Record<string, Reserved[]> }[] }>(`${masterUrl}/slaves`);
  const reserved = slaves.flatMap((agent) => Object.values(agent.reserved_resources_full).flat());
  const volumes = reserved.filter(({ disk }) => disk?.persistence?.id === persistenceId);
  const body = { type: "DESTROY_VOLUMES", destroy_volumes: { agent_id: { value: agentId }, volumes } };
  await json(`${masterUrl}/api/v1`, { method: "POST", body });
}

test("a missing volume is reached from its app and deleted; the page handles a missing permission, a missing route and 5,000 volumes", async (context) => {
  need(context, "chromium");
  const acls = { delete_apps: [{ principals: { type: "NONE" }, apps: { values: ["/protected"] } }] };
  await using cluster = await startCluster(["--", `--acls=${JSON.stringify(acls)}`, "--reconciliation_interval=5000"]);
  await startApps(cluster.marathonUrl, [residentApp("/db"), residentApp("/protected")]);
  for (const id of ["/db", "/protected"]) {
    await volumeIn(cluster, id, "in-use");
    await put(cluster, `apps${id}`, { instances: 0 });
  }
  const lost = await volumeIn(cluster, "/db", "suspended");
  await eventually("the master accepts the operation", () => destroyOnAgent(cluster, lost).then(() => true));
  await put(cluster, "apps/db", { instances: 1 });
  await using browser = await openBrowser();
  const { page, errors } = browser;
  const dialog = page.getByRole("dialog");

  await page.goto(`${cluster.marathonUrl}/ui/#/volumes`);
  await rowOf(page, "/protected").getByRole("button", { name: "Delete" }).click();
  await dialog.getByRole("alert").getByText("delete_apps").waitFor();
  expect(await dialog.getByRole("button", { name: "Delete volume" }).isDisabled()).toBe(true);
  await dialog.getByRole("button", { name: "Cancel" }).click();

  await rowOf(page, "/db").getByRole("link").click();
  await page.getByText("The data of 1 instance no longer exists on agent").waitFor();
  await page.getByRole("link", { name: "Show the missing volume" }).click();
  await rowOf(page, "The agent cannot find this volume")
    .getByRole("button", { name: `Delete volume ${shortId(lost)}` })
    .click();
  await dialog.getByText("starts with an empty one instead").waitFor();
  await dialog.getByRole("button", { name: "Delete volume" }).click();
  expect((await volumeIn(cluster, "/db", "in-use")).id).not.toBe(lost.id);

  // A test cluster cannot produce this response.
  const volumes = Array.from({ length: 5000 }, (_, i) => ({ ...lost, id: String(i).padStart(8, "0"), appId: `/db-${i}` }));
  await page.route("**/v2/volumes?all=true", (route) => route.fulfill({ json: { volumes } }));
  await page.getByRole("link", { name: "Show all volumes" }).click();
  await page.reload();
  await page.getByText("5,000 of 5,000").waitFor();
  expect(await rowOf(page, "/db-").count(), "only the visible rows are rendered").toBeLessThan(100);
  await page.getByRole("searchbox").fill("00004321");
  await rowOf(page, "/db-4321").waitFor();
  expect(errors.filter((trouble) => !/\b40[34]\b/.test(trouble))).toEqual([]);
});

test("an edit that would stop a database for good needs the user's consent", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const { page } = browser;
  await startApps(cluster.marathonUrl, [residentApp("/db")]);
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fdb/configuration`);
  await page.getByLabel("JSON of the application").fill(JSON.stringify({ ...residentApp("/db"), cpus: 999 }));
  await page.getByRole("button", { name: "See the plan" }).click();
  await page.getByText("/db: this would stop 1 running instance").waitFor();
  await page.getByText("1 old instance stops without waiting for a replacement").waitFor();
  await page.getByText("at most 1 running").waitFor();
  const deploy = page.getByRole("button", { name: "Deploy", exact: true });
  expect(await deploy.isDisabled()).toBe(true);
  await page.getByLabel("Accept the downtime").check();
  await deploy.click();
  await page.getByText("which cannot run the task").first().waitFor();
  await page.getByRole("heading", { name: "Why 1 instance is not running" }).waitFor();
});

test("an edit that would hide the data of a service shows Marathon's objection", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const { page } = browser;
  const service = (name: string) => ({
    ...residentApp("/shop/db"),
    cmd: "echo row > data/table; sleep 1000",
    labels: { MESOLITE_COMPOSE_SERVICE: "db" },
    container: { type: "MESOS", volumes: [{ containerPath: "data", named: { name }, mode: "RW" }] },
  });
  await startApps(cluster.marathonUrl, [service("data")]);
  await volumeIn(cluster, "/shop/data", "in-use");
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fshop%2Fdb/configuration`);
  await page.getByText("A Compose file defines this service").waitFor();
  await page.getByRole("button", { name: "Show and edit" }).click();
  await page.getByLabel("JSON of the application").fill(JSON.stringify(service("other")));
  await page.getByRole("button", { name: "See the plan" }).click();
  const objection = page.getByText("/shop/db would no longer see the data at data, which is in the volume /shop/data");
  await objection.waitFor();
  expect(await checkAppearance(page, "objection", objection)).toEqual([]);
  const deploy = page.getByRole("button", { name: "Deploy", exact: true });
  expect(await deploy.isDisabled()).toBe(true);
  await page.getByLabel("Accept the data loss").check();
  const request = page.waitForRequest(/enforce=true&accept=dataLoss/);
  await deploy.click();
  await request;
  await volumeIn(cluster, "/shop/data", "retained");
});
