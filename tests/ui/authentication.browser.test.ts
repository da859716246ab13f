/** Tests the web UI of a cluster that requires authentication. */
import { writeFileSync } from "node:fs";
import type { Route } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

test("streams, files, terminals, usage and notices work after a single login", async (context) => {
  need(context, "chromium");
  const scratch = scratchDir("locked-pages");
  onTestFinished(scratch.remove);
  const secrets = `${scratch.path}/secrets`;
  writeFileSync(secrets, "ann s3cret\n", { mode: 0o600 });
  const realms = ["readonly", "readwrite", "frameworks"].map((realm) => `--authenticate_http_${realm}`);
  await using cluster = await startCluster(["--", `--credentials=${secrets}`, ...realms, "--http_credentials=ann:s3cret"]);
  const app = { cmd: "echo the shop is open; exec sleep 1000", cpus: 0.1, mem: 1536 };
  const posted = await fetch(`${cluster.marathonUrl}/v2/groups`, {
    method: "POST",
    headers: { "Content-Type": "application/json", Authorization: `Basic ${btoa("ann:s3cret")}` },
    body: JSON.stringify({
      id: "/shop",
      apps: [
        { ...app, id: "web" },
        { ...app, id: "db", constraints: [["rack", "IS", "none"]] },
      ],
    }),
  });
  expect(posted.status).toBe(201);

  await using browser = await openBrowser({ username: "ann", password: "s3cret" });
  const { page } = browser;
  // Some users put their credentials in the URL to avoid the prompt.
  await page.goto(`${cluster.masterUrl.replace("://", "://ann:s3cret@")}/#/tasks`);
  await page.getByRole("link", { name: "/shop/web" }).first().click();
  // The shell opens only after the command has been typed, as it may on a busy machine.
  let hold: (route: Route) => void = () => undefined;
  const opening = new Promise<Route>((resolve) => (hold = resolve));
  await page.route(/\/terminals\?/, hold);
  await page.getByRole("link", { name: "Terminal" }).click();
  const request = await opening;
  await page.locator(".xterm-screen").click();
  await page.keyboard.type("echo $((6 * 7))00\n");
  await request.continue();
  await page.locator(".xterm-rows").getByText("4200").waitFor();
  await page.getByRole("link", { name: "Overview" }).click();
  // The task uses a small part of its allocation. Agents measure it in the background.
  const memory = page.getByRole("region", { name: "Memory" });
  await expect.poll(() => memory.textContent()).toMatch(/Allocated1\.5 GiBUsed(?!0 )[\d.]+ MiB/);
  const attention = page.getByRole("region", { name: "Needs attention" });
  await attention.getByRole("link", { name: "/shop/db: 1 instance not started" }).click();
  await page.getByRole("heading", { name: "Why 1 instance is not running" }).waitFor();
  // The other app of the unfinished deployment has its own state.
  await page.getByRole("link", { name: "Applications" }).first().click();
  const web = page.getByRole("row").filter({ hasText: "/shop/web" });
  await web.getByText("Running", { exact: true }).waitFor();
  await expect.poll(() => web.innerText()).toMatch(/1\.5 GiB\s+(?!0 )[\d.]+ MiB/);
  // The 401 that precedes the browser's authenticated request is expected.
  expect(browser.errors.filter((error) => !error.includes("401"))).toEqual([]);
});

test("a user with few permissions sees complete pages, and each disabled button names the permission that it needs", async (context) => {
  need(context, "chromium");
  const scratch = scratchDir("few-rights");
  onTestFinished(scratch.remove);
  const [secrets, acls] = [`${scratch.path}/secrets`, `${scratch.path}/acls.json`];
  writeFileSync(secrets, "ann s3cret\nbob s3cret\n", { mode: 0o600 });
  const none = { type: "NONE" };
  const bob = { values: ["bob"] };
  const rules = {
    drain_agents: [{ principals: bob, agents: none }],
    teardown_frameworks: [{ principals: bob, framework_principals: none }],
    view_tasks: [{ principals: bob, users: none }],
    view_containers: [{ principals: bob, users: none }],
    get_quotas: [{ principals: bob, roles: none }],
    get_maintenance_schedules: [{ principals: bob, machines: none }],
  };
  writeFileSync(acls, JSON.stringify(rules));
  const realms = ["readonly", "readwrite", "frameworks"].map((realm) => `--authenticate_http_${realm}`);
  await using cluster = await startCluster(["--", `--credentials=${secrets}`, `--acls=${acls}`, ...realms]);
  await using browser = await openBrowser({ username: "bob", password: "s3cret" });
  const { page } = browser;
  const at = (path: string) => page.goto(`${cluster.masterUrl.replace("://", "://bob:s3cret@")}/#${path}`);
  const lacks = async (name: string, right: string) => {
    const button = page.getByRole("button", { name, exact: true });
    await button.waitFor();
    expect([await button.isDisabled(), await button.getAttribute("title")]).toEqual([true, expect.stringContaining(right)]);
  };

  await at("/tasks");
  await page.getByText("This requires the view_tasks permission").waitFor();
  await at("/agents");
  await page.getByRole("row").nth(1).getByRole("link").first().click();
  await lacks("Drain", "drain_agents");
  expect(await page.getByRole("button", { name: "Deactivate" }).isEnabled()).toBe(true);
  await page.getByText(/^The agent's resource usage .* is not authorized for view_containers/).waitFor();
  await at("/frameworks");
  await page.getByRole("link", { name: "marathon" }).first().click();
  await lacks("Tear down", "teardown_frameworks");
  await at("/maintenance");
  await lacks("Schedule maintenance", "get_maintenance_schedules");
  await at("/roles");
  await page
    .getByRole("button", { name: /^Change/ })
    .first()
    .click();
  await page.getByText("This requires the get_quotas permission").waitFor();
  // The page requests an agent's container usage, which this user is denied.
  expect(browser.errors.filter((error) => !/401|403/.test(error))).toEqual([]);
});
