/** Drains an agent from the web UIs of the master and Marathon. */
import { expect, test } from "vitest";
import { json } from "../support/http.ts";
import { need } from "../support/needs.ts";
import { checkAppearance } from "./appearance.ts";
import { startApps, startCluster } from "./cluster.ts";
import { openBrowser } from "./pages.ts";
import { residentApp, volumeIn } from "./resident-app.ts";

test(
  "Drain shows a plan, moves instances first, can be cancelled, and needs no open page",
  { tags: ["slow"] },
  async (context) => {
    need(context, "chromium");
    await using cluster = await startCluster(["--agents", "2", "--resources=cpus:2;mem:1024;disk:1024"]);
    await using browser = await openBrowser();
    const { page, errors } = browser;
    const { masterUrl, marathonUrl } = cluster;
    const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 60_000 });
    const evacuations = async () => (await json(`${marathonUrl}/v2/evacuations`)).evacuations;
    const webAgents = async () =>
      (await json(`${marathonUrl}/v2/apps/web/tasks`)).tasks.flatMap((task) =>
        task.state === "TASK_RUNNING" ? task.slaveId : [],
      );
    // The replacement does not fit until /filler is deleted, so the evacuation waits.
    const upgradeStrategy = { minimumHealthCapacity: 1, maximumOverCapacity: 1 };
    const app = { cmd: "exec sleep 1000", mem: 32, instances: 2, upgradeStrategy };
    await startApps(marathonUrl, [{ ...app, id: "/web", cpus: 0.6 }, residentApp("/db")]);
    await poll(async () => new Set(await webAgents()).size).toBe(2);
    const { agentId } = await volumeIn(cluster, "/db", "in-use");
    await startApps(marathonUrl, [{ ...app, id: "/filler", cpus: 1 }]);
    await poll(async () => (await json(`${marathonUrl}/v2/apps/filler`)).app.tasksRunning).toBe(2);

    const click = (name: string) => page.getByRole("button", { name, exact: true }).click();
    const dialog = page.getByRole("dialog");
    const confirm = (name: string) => dialog.getByRole("button", { name, exact: true }).click();
    const openAgent = () => page.goto(`${masterUrl}/#/agents/${agentId}`);
    const openPlan = async (): Promise<void> => {
      await click("Drain");
      await confirm("Show the plan");
    };
    const waiting = page.getByText("No other agent has capacity for a replacement").first();

    await openAgent();
    await click("Drain");
    expect(await checkAppearance(page, "drain-dialog", dialog)).toEqual([]);
    await confirm("Show the plan");
    expect(await checkAppearance(page, "drain-plan", page.getByText("1 instance cannot move"))).toEqual([]);
    await page.getByLabel("Move the volumes").check();
    await page.getByText("Moves with its volumes").waitFor();
    await page.getByLabel("Move the volumes").uncheck();
    expect(await evacuations()).toEqual([]);
    await click("Start the drain");
    await page.getByText("Moving instances").waitFor();
    await click("Cancel the drain");
    await page.getByText("Not started").waitFor();
    await openAgent();
    await page.getByText("Active", { exact: true }).waitFor();
    expect(await evacuations()).toEqual([]);

    // The user leaves the page, and later reactivates the agent on the master.
    await openPlan();
    await click("Start the drain");
    await page.getByText("Moving instances").waitFor();
    await openAgent();
    await click("Reactivate");
    await confirm("Reactivate");
    await poll(evacuations).toEqual([]);

    // The drain finishes after the user has left the page.
    await page.getByText("Active", { exact: true }).waitFor();
    await click("Drain");
    await dialog.getByLabel("Maximum grace period in seconds").fill("7");
    await confirm("Show the plan");
    await click("Start the drain");
    expect(await checkAppearance(page, "drain-progress", waiting)).toEqual([]);
    expect(await webAgents()).toContain(agentId);
    await openAgent();
    await json(`${marathonUrl}/v2/apps/filler`, { method: "DELETE" });
    await page.getByText("Drained", { exact: true }).waitFor();
    expect((await webAgents()).map((id) => id === agentId)).toEqual([false, false]);
    await poll(evacuations).toEqual([]);
    const { slaves } = await json(`${masterUrl}/slaves?slave_id=${agentId}`);
    expect(slaves[0].drain_info.config.max_grace_period).toEqual({ nanoseconds: 7e9 });

    // No agent can take the instances of the second agent, so its drain must be forced. This part uses the Chinese texts.
    await page.context().addCookies([{ name: "mesolite-language", value: "zh", url: masterUrl }]);
    await page.goto(`${masterUrl}/#/agents/${(await webAgents())[0]}`);
    await page.reload();
    await click("排空");
    await confirm("查看计划");
    await click("开始排空");
    await click("立即停止");
    await confirm("立即停止");
    await page.getByText("已排空", { exact: true }).waitFor();
    expect(await webAgents()).toEqual([]);
    expect(errors).toEqual([]);
  },
);
