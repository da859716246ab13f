/** Rebalances a cluster from Marathon's web UI. */
import { expect, test } from "vitest";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { checkAppearance } from "./appearance.ts";
import { startApps, startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

test("Rebalance shows a plan, and then the progress of its moves", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster(["--agents", "2", "--resources=cpus:2;mem:1024"]);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  const { masterUrl, marathonUrl } = cluster;
  const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 60_000 });
  await poll(async () => (await json(`${masterUrl}/slaves`)).slaves.length).toBe(2);
  const evacuation = `${marathonUrl}/v2/evacuations/${(await json(`${masterUrl}/slaves`)).slaves[1]!.id}`;
  await json(evacuation, { method: "PUT", body: {} });
  const app = { cmd: "exec sleep 1000", cpus: 0.2, mem: 32, instances: 2 };
  await startApps(marathonUrl, [
    { ...app, id: "/shop/web" },
    { ...app, id: "/shop/queue", instanceNumbers: true },
  ]);
  await poll(() => json(`${marathonUrl}/v2/deployments`)).toEqual([]);
  await fetch(evacuation, { method: "DELETE" });

  await page.goto(`${marathonUrl}/ui/#/deployments`);
  await page.getByRole("button", { name: "Rebalance" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("1 app cannot move").click();
  expect(await checkAppearance(page, "rebalance-plan", dialog.getByText("40% → 30%"))).toEqual([]);
  await dialog.getByRole("button", { name: "Move 1 instance" }).click();
  const done = page.getByText("Rebalancing: 1 of 1 instance moved");
  await done.waitFor({ timeout: 60_000 });
  expect(await checkAppearance(page, "rebalance-done", done)).toEqual([]);
  await page.getByRole("button", { name: "Rebalance" }).click();
  await dialog.getByText("Nothing to move.").waitFor();
  expect(errors).toEqual([]);
});
