/** Tests the history of an app in the CLI and in the web UI, against a real cluster. */
import { expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { runProgram } from "../support/program.ts";
import { checkAppearance } from "./appearance.ts";
import { startApps, startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

test("the CLI and the web UI list a crash, and lead to its log", { tags: ["slow"] }, async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  const env = { MESOLITE_MASTER: cluster.masterUrl, MESOLITE_MARATHON: cluster.marathonUrl };
  const mesolite = async (...args: string[]): Promise<string> => (await runProgram("mesolite", args, { env })).output;
  await startApps(cluster.marathonUrl, [
    { id: "/shop/web", cmd: "echo the-reason; exit 3", cpus: 0.1, mem: 32, backoffSeconds: 3600, maxLaunchDelaySeconds: 3600 },
    { id: "/other", cmd: "exec sleep 1000", cpus: 0.1, mem: 32, instances: 0 },
  ]);
  let history = "";
  await eventually("the crash is recorded", async () => (history = await mesolite("history", "/shop/web")).includes("failure"));
  expect(history).toContain("Restarts: 1,");
  const [, task = "none"] = /failure +(\S+) +Task failed on \S+: .*status 3/.exec(history) ?? [];
  expect(await mesolite("logs", task)).toContain("the-reason");
  expect(JSON.parse(await mesolite("events", "/shop", "--kind", "change", "--since", "1h", "--json"))).toMatchObject([
    { appId: "/shop/web", code: "created" },
  ]);

  await using browser = await openBrowser();
  const { page, errors } = browser;
  const rows = page.getByRole("table", { name: "Events" }).getByRole("row");
  const crash = rows.filter({ hasText: "Task failed on" });
  await page.goto(`${cluster.marathonUrl}/ui/#/events`);
  await rows.filter({ hasText: "/other" }).first().waitFor();
  await page.getByRole("button", { name: "Failures" }).click();
  await rows.filter({ hasText: "Created" }).first().waitFor({ state: "hidden" });
  await page.getByRole("button", { name: "Live events" }).click();
  await rows.filter({ hasText: "The definition was changed" }).first().waitFor();

  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fshop%2Fweb?tab=events`);
  expect(await checkAppearance(page, "history", crash)).toEqual([]);
  await crash.getByRole("link", { name: `Log of ${task}` }).click();
  await page.getByText("the-reason", { exact: true }).waitFor();
  expect(errors).toEqual([]);
});
