/** Canaries, promotions and rollbacks in the web UI, in a real browser against a real cluster. */
import { expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { startApps, startCluster } from "./cluster.ts";
import { checkAppearance } from "./appearance.ts";
import { openBrowser } from "./pages.ts";
import { residentApp, volumeIn } from "./resident-app.ts";

interface Deployment {
  readonly affectedApps: readonly string[];
  readonly isPaused: boolean;
  readonly pausedApps: readonly string[];
}

const [oldCmd, newCmd] = ["exec sleep 1000", "exec sleep 2000"];
const resources = { cpus: 0.1, mem: 32 };
const canary = { instances: 1 };

test("apps of one deployment are promoted and rolled back separately; its rollback names all apps and volumes", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  const api = `${cluster.marathonUrl}/v2`;
  const deployments = (): Promise<Deployment[]> => json(`${api}/deployments?embed=waitsFor`);
  const pausedAre = (...ids: string[]): Promise<Deployment> =>
    eventually(`only ${ids.join()} are paused`, async () =>
      (await deployments()).find(({ pausedApps }) => pausedApps.toSorted().join() === ids.join()),
    );
  const cmdOf = async (id: string): Promise<string> => (await json<{ app: { cmd: string } }>(`${api}/apps${id}`)).app.cmd;
  const apps = ["/shop/api", "/shop/cart", "/shop/search", "/shop/web"].map((id) => ({
    id,
    cmd: oldCmd,
    ...resources,
    instances: 2,
  }));
  await startApps(cluster.marathonUrl, apps);
  await eventually("the apps are deployed", async () => (await deployments()).length === 0);
  // The canary of /shop/search fits on no agent, so the deployment as a whole never pauses.
  const updated = apps.map((app) => ({
    ...app,
    cmd: newCmd,
    upgradeStrategy: { canary },
    ...(app.id === "/shop/search" && { cpus: 1000 }),
  }));
  await json(`${api}/groups/shop`, { method: "PUT", body: { apps: [...updated, residentApp("/shop/db")] } });
  await using browser = await openBrowser();
  const { page, errors } = browser;
  const dialog = page.getByRole("dialog");

  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fshop%2Fapi`);
  expect(await pausedAre("/shop/api", "/shop/cart", "/shop/web")).toMatchObject({ isPaused: false });
  await page.getByRole("heading", { name: "Canary is waiting for promotion" }).waitFor();
  await page.getByRole("button", { name: "Promote /shop/api" }).click();
  await pausedAre("/shop/cart", "/shop/web");

  await page.getByRole("link", { name: "Deployments" }).click();
  const promoteCart = page.getByRole("button", { name: "Promote /shop/cart" });
  const violations = [...(await checkAppearance(page, "deployment-paused", promoteCart))];
  await promoteCart.click();
  await pausedAre("/shop/web");

  await page.getByRole("link", { name: "/shop/web" }).click();
  await page.getByRole("heading", { name: "web", exact: true }).waitFor();
  await page.getByRole("button", { name: "Roll back" }).click();
  await dialog.getByText("Only /shop/web is rolled back").waitFor();
  await dialog.getByText(`+ "cmd": "${oldCmd}"`).waitFor();
  await dialog.getByRole("button", { name: "Roll back" }).click();
  await dialog.waitFor({ state: "hidden" });
  expect(await Promise.all(apps.map(({ id }) => cmdOf(id)))).toEqual([newCmd, newCmd, newCmd, oldCmd]);

  const volume = await volumeIn(cluster, "/shop/db", "in-use");
  await page.getByRole("link", { name: "Deployments" }).click();
  await page.getByRole("region", { name: "4 applications" }).getByRole("button", { name: "Roll back" }).click();
  await dialog.getByRole("region", { name: "1 volume is retained with its data" }).getByText(volume.id.slice(0, 8)).waitFor();
  await dialog.getByText("/shop/db is removed, because the deployment created it").waitFor();
  await dialog.getByText("/shop/api returns to an earlier version").waitFor();
  expect(await dialog.innerText()).not.toContain("/shop/web");
  // Checked before the rollback, because the page may request /shop/db once more after it is removed.
  expect(errors).toEqual([]);
  await dialog.getByRole("button", { name: "Roll back" }).click();
  await volumeIn(cluster, "/shop/db", "retained");
  expect(violations).toEqual([]);
});

test("a pod keeps its canaries when it is edited, and can be rolled back to the last healthy version", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  const url = `${cluster.marathonUrl}/v2/pods`;
  const pod = (shell: string, more: object = {}): object => ({
    id: "/pair",
    containers: [{ name: "main", exec: { command: { shell } }, resources }],
    scaling: { kind: "fixed", instances: 3 },
    ...more,
  });
  await json(url, { method: "POST", body: pod(oldCmd) });
  const upgrade = { deadlineSeconds: 600, canary };
  const body = pod("exit 1", { scheduling: { upgrade } });
  await eventually("the first deployment has finished", () => json(`${url}/pair`, { method: "PUT", body }));
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await page.getByRole("link", { name: /pair/ }).click();
  await page.getByRole("link", { name: "Edit" }).click();
  await page.getByLabel("Command").fill("exit 2");
  await page.getByRole("button", { name: "See the plan" }).click();
  await page.getByText("1 canary instance of the new version starts first").waitFor();
  await page.getByText("The update pauses until you promote it").waitFor();
  await page.getByRole("button", { name: "Deploy" }).click();

  await page.getByRole("link", { name: /^Versions/ }).click();
  expect(await json(`${url}/pair`)).toMatchObject(pod("exit 2", { scheduling: { upgrade } }));
  await page.getByRole("button", { name: "Not yet confirmed healthy" }).waitFor();
  await page.getByRole("button", { name: "Was healthy", pressed: true }).waitFor();
  await page.getByRole("button", { name: "Never healthy" }).click();
  await page.getByText("This version was never healthy").waitFor();
  await page.getByRole("button", { name: "Was healthy" }).click();
  await page.getByRole("button", { name: "Plan the rollback" }).click();
  // A rollback keeps the instances that still run the target version.
  await page.getByText("3 instances keep running").waitFor();
  await page.getByRole("button", { name: "Deploy" }).click();
  await page.getByRole("table", { name: "Containers" }).waitFor();
  expect(await json(`${url}/pair`)).toMatchObject(pod(oldCmd));
  expect(errors).toEqual([]);
});
