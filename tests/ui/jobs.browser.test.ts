/** Tests the job pages in a real browser against a real cluster. */
import { expect, test } from "vitest";
import { need } from "../support/needs.ts";
import { startCluster } from "./cluster.ts";
import { checkAppearance } from "./appearance.ts";
import { openBrowser } from "./pages.ts";

test("creates, runs, edits and deletes a job, changes the queue, and runs a command", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/#/jobs`);
  await page.getByText("There are no jobs yet").waitFor();
  await page.getByRole("link", { name: "Create a job" }).click();
  await page.getByLabel("ID", { exact: true }).fill("prod.report");
  await page.getByLabel("Command").fill("echo all is well");
  await page.getByLabel("Runs at").fill("0 0 30 2 *");
  await page.getByText("matches no date in the future").waitFor();
  await page.getByLabel("Runs at").fill("30 2 * * 1-5");
  await page.getByLabel("Time zone").fill("Europe/Berlin");
  await page.getByRole("button", { name: "See the plan" }).click();
  await page.getByRole("button", { name: "Deploy" }).click();

  await page.getByText("The job has not run yet").waitFor();
  await page.getByRole("button", { name: "Run now" }).click();
  const runs = page.getByRole("table", { name: "Runs" });
  await runs.getByText("Succeeded").waitFor();
  const barriers = [...(await checkAppearance(page, "job", runs))];
  await runs.getByRole("link", { name: /^Log and files of / }).click();
  await page.getByRole("region", { name: "file contents" }).getByText("all is well").waitFor();
  await page.goBack();

  await page.getByRole("link", { name: "Edit" }).click();
  await page.getByLabel("Runs at").fill("0 4 * * *");
  await page.getByLabel("CPUs", { exact: true }).fill("0.1");
  await page.getByLabel("Tasks per run").fill("2");
  await page.getByLabel("Start all tasks together").check();
  await page.getByRole("button", { name: "See the plan" }).click();
  await page.getByText("0 4 * * *").waitFor();
  await page.getByRole("button", { name: "Deploy" }).click();
  await page.getByText("0 4 * * *").waitFor();
  await page.getByText("2 tasks per run · All tasks start together").waitFor();
  await page.getByRole("button", { name: "Run now" }).click();
  const ranks = page.getByRole("table", { name: "Ranks" });
  await ranks.getByText("Succeeded").nth(1).waitFor();
  barriers.push(...(await checkAppearance(page, "job-ranks", ranks)));
  await page.getByRole("link", { name: "Jobs", exact: true }).first().click();
  const row = page.getByRole("table", { name: "Jobs" }).getByRole("row").filter({ hasText: "prod.report" });
  await row.getByText("Succeeded").waitFor();
  barriers.push(...(await checkAppearance(page, "jobs", row)));
  await row.getByRole("link", { name: "prod.report" }).click();
  await page.getByRole("button", { name: "Delete" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
  await page.getByText("There are no jobs yet").waitFor();

  const huge = { id: "huge", run: { cmd: "true", cpus: 1_000 } };
  for (const path of ["/v1/jobs", "/v1/jobs/huge/runs"]) await page.request.post(cluster.marathonUrl + path, { data: huge });
  const queue = page.getByRole("table", { name: "Queue" });
  const dialog = page.getByRole("dialog");
  await queue.getByRole("row").filter({ hasText: "huge" }).getByRole("button", { name: "Priority" }).click();
  await dialog.getByLabel("Priority", { exact: true }).fill("77");
  await dialog.getByRole("button", { name: "Set priority" }).click();
  await queue.getByText("77").waitFor();
  barriers.push(...(await checkAppearance(page, "job-queue", queue)));
  await queue.getByRole("button", { name: "Stop" }).click();
  await dialog.getByRole("button", { name: "Stop" }).click();
  await queue.waitFor({ state: "detached" });
  await page.getByRole("button", { name: "Run a command" }).click();
  await dialog.getByLabel("Shell command").fill("true");
  await dialog.getByLabel("CPUs").fill("0.1");
  await dialog.getByRole("button", { name: "Run now" }).click();
  await runs.getByText("Succeeded").waitFor();

  const scheduled = { id: "/shop/cron", cmd: "true", cpus: 0.1, env: { A: "1" }, schedule: "0 3 1 1 *" };
  await page.request.post(`${cluster.marathonUrl}/v2/apps`, { data: scheduled });
  await page.goto(`${cluster.marathonUrl}/ui/#/jobs/shop.cron`);
  await page.getByRole("link", { name: "/shop/cron" }).click();
  await page.getByRole("link", { name: "Show job" }).waitFor();
  await page.getByText("The job has not run yet").waitFor();
  await page.getByRole("button", { name: "/shop/cron" }).click();
  await page.getByRole("menuitem", { name: "Run a command" }).click();
  await dialog.getByLabel("Shell command").fill('test "$A" = 1');
  await dialog.getByRole("button", { name: "Run now" }).click();
  await runs.getByText("Succeeded").waitFor();
  expect(barriers).toEqual([]);
  // Marathon rejects February 30 with a 422.
  expect(errors.filter((error) => !error.includes("422"))).toEqual([]);
});
