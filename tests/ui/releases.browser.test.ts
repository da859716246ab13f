/** The releases of a group in the web UI, in a real browser against a real cluster. */
import { expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { checkAppearance } from "./appearance.ts";
import { startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

const app = (id: string, cpus = 0.1): object => ({ id, cmd: "exec sleep 1000", cpus, mem: 32 });

test("a stuck release is rolled back from the page of its group", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  const api = `${cluster.marathonUrl}/v2`;
  await json(`${api}/groups/shop`, { method: "PUT", body: { apps: [app("web")] } });
  await eventually("the group is deployed", async () => (await json<unknown[]>(`${api}/deployments`)).length === 0);
  await json(`${api}/groups/shop`, { method: "PUT", body: { apps: [app("web", 1000), app("cache")] } });
  await using browser = await openBrowser();
  const { page, errors } = browser;

  await page.goto(`${cluster.marathonUrl}/ui/#/group/%2Fshop`);
  await page.getByRole("link", { name: "Releases of /shop" }).click();
  await page.getByRole("button", { name: "Roll back to release 1" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("/shop/cache is removed, and its volumes are retained").waitFor();
  await dialog.getByRole("button", { name: "Roll back" }).click();
  const done = page.getByRole("row", { name: /Succeeded.*Rollback to release 1/ });
  expect(await checkAppearance(page, "releases", done)).toEqual([]);
  expect(await json(`${api}/groups/shop`)).toMatchObject({ apps: [{ id: "/shop/web", cpus: 0.1 }] });
  expect(errors).toEqual([]);
});
