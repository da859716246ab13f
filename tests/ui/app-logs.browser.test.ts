/** Tests the combined log on an app's page in a real browser. */
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { eventually } from "../support/eventually.ts";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { scratchDir } from "../support/scratch.ts";
import { startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";

test("shows the output of all instances in time order, and the output of the last failure, and searches them", async (context) => {
  need(context, "chromium");
  const { path, remove } = scratchDir("app-logs");
  context.onTestFinished(remove);
  await using cluster = await startCluster();
  // The first task crashes. Then the two instances take turns. A line gets its time when it reaches the log, which ends the turn.
  const crash = `mkdir ${path}/crashed 2>/dev/null && { printf 'Échec %0150000d Ende\\nno database' 0 >&2; exit 3; }`;
  const print = `echo line $n; until grep -qx "line $n" stdout; do sleep 0.05; done`;
  const turn = `until [ -e ${path}/turn$n ]; do sleep 0.05; done; sleep 0.2; ${print}; touch ${path}/turn$((n + 1))`;
  const own = `mkdir ${path}/turn1 2>/dev/null && own="1 3" || own="2 4"`;
  const cmd = `${crash}; ${own}; for n in $own; do ${turn}; done; sleep 1000`;
  await json(`${cluster.marathonUrl}/v2/apps`, { method: "POST", body: { id: "/web", cmd, instances: 2, cpus: 0.01, mem: 16 } });
  await eventually("both instances have printed their lines", () => existsSync(`${path}/turn5`));

  await using browser = await openBrowser();
  const { page } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fweb`);
  const log = page.getByRole("region", { name: "Log of /web" });
  const numbers = async (): Promise<string> =>
    [...(await log.innerText()).matchAll(/\d\d:\d\d:\d\d \S+\s+line (\d)/g)].map(([, number]) => number).join("");
  // A log that takes more than two seconds to load may be out of order, so a busy machine needs another attempt.
  await eventually("the lines are in order", async () => {
    await page.reload();
    await log.getByText("line 3").waitFor();
    await log.getByText("line 4").waitFor();
    return (await numbers()) === "1234";
  });
  await page.getByRole("button", { name: "Last failure" }).click();
  await log.getByText("no database").waitFor();
  expect(await numbers()).toBe("");

  await page.goto(`${cluster.marathonUrl}/ui/#/apps/%2Fweb?tab=logs`);
  await page.getByText("All releases").click();
  const search = async (pattern: string): Promise<void> => {
    await page.getByRole("searchbox").fill(pattern);
    await page.getByRole("button", { name: "Search" }).click();
  };
  await search("^échec.* ende$");
  await expect.poll(() => page.getByRole("region", { name: "/web" }).textContent()).toMatch(/^[^\n]*Échec 0{150000} Ende\n$/);
  await search("(0+)+e");
  await page.getByRole("alert").getByText("The pattern takes too long").waitFor();
});
