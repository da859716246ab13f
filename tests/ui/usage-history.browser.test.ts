/** Tests the charts of the last 24 hours in a real browser against a real cluster. */
import type { AppsUsage, UsageHistory } from "@mesolite/api";
import { expect, test } from "vitest";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { checkAppearance } from "./appearance.ts";
import { startApps, startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

/** Returns a day in which the app was scaled up, and was not recorded for two hours except for one step. */
function wholeDay(): UsageHistory {
  const [stepMs, untilMs] = [300_000, Date.now()];
  const points = Array.from({ length: 288 }, (_, index) => ({
    atMs: untilMs - (untilMs % stepMs) - (287 - index) * stepMs,
    allocated: index < 200 ? { cpus: 1, memMiB: 1024 } : { cpus: 2, memMiB: 2048 },
    used: { cpus: index / 200 + (index % 7) / 30, memMiB: 313 + index * 2 },
  })).filter((_, index) => index < 100 || index === 112 || index > 124);
  return { stepMs, untilMs, points, unavailable: [{ agentId: "S1", error: "timed out" }] };
}

test("charts the used and allocated resources of an app and of an agent", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await startApps(cluster.marathonUrl, [{ id: "/shop/web", cmd: "exec sleep 300", cpus: 0.1, mem: 32 }]);
  const measuredTask = async () => (await json<AppsUsage>(`${cluster.marathonUrl}/v2/usage?tasks=true`)).tasks?.[0];
  await expect.poll(measuredTask, { timeout: 60_000, interval: 250 }).toHaveProperty("used.cpus");
  await using browser = await openBrowser();
  const { page, errors } = browser;
  const charts = page.getByRole("region", { name: "Last 24 hours" });
  const memory = charts.getByRole("img", { name: /^Memory in this period\. Highest usage: [\d.]+ MiB$/ });

  await page.goto(`${cluster.masterUrl}/#/agents/${(await measuredTask())?.agentId}`);
  await memory.scrollIntoViewIfNeeded();
  const problems = [...(await checkAppearance(page, "agent-history", memory))];
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fshop%2Fweb`);
  await page.getByRole("link", { name: "Metrics" }).click();
  await memory.waitFor();

  await page.route("**/v2/usage/history?*", (route) => route.fulfill({ json: wholeDay() }));
  await page.reload();
  await charts.getByText("The charts lack the usage on 1 agent that did not respond.").waitFor();
  await charts.getByText("Used 887 MiB").waitFor();
  await charts.getByText("Allocated 2 GiB").waitFor();
  problems.push(...(await checkAppearance(page, "app-history", memory)));
  await memory.hover();
  await charts.getByText("Allocated 1 GiB").waitFor();
  expect({ problems, errors }).toEqual({ problems: [], errors: [] });
});
