/** Tests the master's web UI in a real browser against a real cluster. */
import type { Locator, Page } from "playwright-core";
import { expect, test } from "vitest";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { eventually } from "../support/eventually.ts";
import { need } from "../support/needs.ts";
import { runProgram, start } from "../support/program.ts";
import { freePorts } from "../support/scratch.ts";
import { startApps, startCluster } from "./cluster.ts";
import { checkAppearance } from "./appearance.ts";
import { openBrowser } from "./pages.ts";
import { startPrefixProxy } from "./prefix-proxy.ts";

/** A realistic set of apps, one of which fails. */
const apps = [
  { id: "/shop/web", cmd: "echo 'the shop is open'; exec sleep 1000", cpus: 1, mem: 512, instances: 6 },
  { id: "/shop/cart", cmd: "sleep 1000", cpus: 0.5, mem: 1024, instances: 4 },
  { id: "/data/store", cmd: "sleep 1000", cpus: 4, mem: 4096, instances: 3 },
  { id: "/data/index", cmd: "sleep 1000", cpus: 2, mem: 2048, instances: 4 },
  { id: "/shop/search", cmd: "sleep 1000", cpus: 1, mem: 512, instances: 2 },
  { id: "/ops/crash", cmd: "echo no configuration >&2; exit 3", cpus: 0.1, mem: 32, backoffSeconds: 2, backoffFactor: 1 },
];

const row = (page: Page, table: string, text: string) =>
  page.getByRole("table", { name: table }).getByRole("row").filter({ hasText: text });

/** Opens the web UI of a cluster that runs these apps, and collects the problems found on its pages. */
async function openPages() {
  const cluster = await startCluster(["--agents", "8", "--resources=cpus:8;mem:16384;disk:65536", "--attributes=rack:r1"]);
  const browser = await openBrowser();
  const { page, errors } = browser;
  const problems: string[] = [];
  const open = (path: string) => page.goto(`${cluster.masterUrl}/#${path}`);
  const close = async (): Promise<void> => {
    try {
      await browser[Symbol.asyncDispose]();
    } finally {
      await cluster[Symbol.asyncDispose]();
    }
  };
  try {
    await startApps(cluster.marathonUrl, apps);
    await open("/tasks");
    await page.getByRole("button", { name: /^Running (1[7-9]|2\d)/ }).waitFor();
  } catch (error) {
    await close(); // The caller never receives the pages, so it cannot dispose of them.
    throw error;
  }
  return {
    page,
    open,
    wrong: () => [...problems, ...errors],
    capture: async (name: string, ready: Locator) => void problems.push(...(await checkAppearance(page, name, ready))),
    [Symbol.asyncDispose]: close,
  };
}

test("the overview shows what needs attention, in every theme and size", { tags: ["slow"] }, async (context) => {
  need(context, "chromium");
  await using pages = await openPages();
  const { page, open, capture, wrong } = pages;
  await open("/");
  await page.getByText(/^\/ops\/crash: \d+ restarts$/).waitFor();
  await capture("cluster", page.getByText("marathon", { exact: true }).first());
  expect(wrong()).toEqual([]);
});

test.for([
  ["agents", "frameworks", "tasks", "roles"],
  ["offers", "events", "maintenance", "usage"],
])("the lists of %s and others render in every theme and size", { tags: ["slow"] }, async (paths, context) => {
  need(context, "chromium");
  await using pages = await openPages();
  const { page, open, capture, wrong } = pages;
  for (const path of paths) {
    await open(`/${path}`);
    await capture(path, page.getByRole("heading", { level: 1 }));
  }
  expect(wrong()).toEqual([]);
});

test(
  "the pages for task files, logs, terminals, agents, quota and maintenance work in every theme and size",
  { tags: ["slow"] },
  async (context) => {
    need(context, "chromium");
    await using pages = await openPages();
    const { page, open, capture, wrong } = pages;
    await open("/tasks?q=/shop/web");
    await row(page, "Tasks", "/shop/web").first().getByRole("link", { name: "/shop/web" }).click();
    await page.getByRole("button", { name: "stdout" }).waitFor();
    await capture("files", page.getByRole("button", { name: "stdout" }));
    await page.getByRole("button", { name: "stdout" }).click();
    await page.getByRole("region", { name: "file contents" }).getByText("the shop is open").waitFor();
    await capture("log", page.getByRole("region", { name: "file contents" }));
    await page.getByRole("link", { name: "Terminal" }).click();
    await page.locator(".xterm-screen").click();
    await page.keyboard.type("echo $((6 * 7)) from inside\n");
    await page.locator(".xterm-rows").getByText("42 from inside").waitFor();
    await capture("terminal", page.locator(".xterm-screen"));

    await open("/agents");
    await page.getByRole("table", { name: "Agents" }).getByRole("link").first().click();
    await page.getByRole("heading", { name: "Resource usage" }).waitFor();
    await capture("agent", page.getByRole("button", { name: "Drain" }));
    await page.getByRole("button", { name: "Deactivate" }).click();
    await page.getByRole("dialog").getByText("The agent accepts no new tasks until you reactivate it.").waitFor();
    await capture("deactivate", page.getByRole("dialog"));
    await page.getByRole("dialog").getByRole("button", { name: "Deactivate" }).click();
    await page.getByText("Deactivated", { exact: true }).waitFor();
    await page.getByRole("button", { name: "Reactivate" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Reactivate" }).click();
    await page.getByText("Active", { exact: true }).waitFor();

    await open("/roles");
    await page.getByRole("button", { name: "Change: *" }).click();
    await page.getByLabel("CPU, Limit").fill("100");
    await page.getByLabel("Weight").fill("2");
    await capture("role", page.getByRole("dialog"));
    await page.getByRole("button", { name: "Save" }).click();
    await row(page, "Roles & quota", "100 CPU").waitFor();

    await open("/maintenance");
    await page.getByRole("button", { name: "Schedule maintenance" }).click();
    await page.getByLabel("Hosts, one per line").fill("node-a");
    await page.getByRole("dialog").getByRole("button", { name: "Schedule maintenance" }).click();
    await row(page, "Maintenance", "node-a").getByText("Planned").waitFor();

    expect(wrong()).toEqual([]);
  },
);

test("Apache Mesos UI URLs lead to the matching pages, also behind a path prefix", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  await startApps(cluster.marathonUrl, apps);
  const state = async () => (await (await fetch(`${cluster.masterUrl}/state`)).json()) as State;
  await eventually("a task of the shop runs", async () => (await state()).frameworks[0]?.tasks.some(isOpenShop) ?? false);
  const task = (await state()).frameworks[0]!.tasks.find(isOpenShop)!;
  await using proxy = await startPrefixProxy("/dcos/mesos", cluster.masterUrl);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  const disk = `/var/lib/mesos/slaves/${task.slave_id}/frameworks/${task.framework_id}/executors/${task.id}/runs/latest`;
  await page.goto(`${proxy.url}/dcos/mesos/#/agents/${task.slave_id}/browse?path=${encodeURIComponent(`${disk}/stdout`)}`);
  await page.getByRole("region", { name: "file contents" }).getByText("the shop is open").waitFor();
  await page.goto(`${proxy.url}/dcos/mesos/#/agents/${task.slave_id}/frameworks/${task.framework_id}/executors/${task.id}`);
  await page.getByRole("heading", { name: "/shop/web" }).waitFor();
  await page.goto(`${proxy.url}/dcos/mesos/#/frameworks/${task.framework_id}`);
  await page.getByRole("heading", { name: "marathon" }).waitFor();
  // Writes also work through the proxy, which rewrites the Host header.
  await page.goto(`${proxy.url}/dcos/mesos/#/roles`);
  await page.getByRole("button", { name: "Change: *" }).click();
  await page.getByLabel("Weight").fill("3");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await page.getByRole("link", { name: "Usage" }).click();
  await page.getByRole("table", { name: "Usage" }).getByRole("button", { name: "*" }).click();
  await row(page, "Usage", "marathon").waitFor();
  await page.getByRole("button", { name: "Dates" }).click();
  await page.getByLabel("First day").fill("2020-01-01");
  await page.getByLabel("Last day").fill("2020-01-31");
  await page.getByText("from 2020-01-01 00:00 to 2020-02-01 00:00 UTC").waitFor();
  expect(errors).toEqual([]);
});

test("task names and output are rendered as text, even if they contain markup", async (context) => {
  need(context, "chromium");
  await using cluster = await startCluster();
  const evil = '<img src=x onerror="document.title=1">';
  const master = new URL(cluster.masterUrl).host;
  const { status, output } = await runProgram("mesos-execute", [
    `--master=${master}`,
    `--name=${evil}`,
    `--command=echo '${evil}'`,
  ]);
  expect(status, output).toBe(0);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  for (const path of ["events", "tasks?state=ended"]) {
    await page.goto(`${cluster.masterUrl}/#/${path}`);
    await page.getByRole("main").getByText(evil).first().waitFor();
  }
  await page.getByRole("link", { name: evil }).click();
  await page.getByRole("button", { name: "stdout" }).click();
  await page.getByRole("region", { name: "file contents" }).getByText(evil).waitFor();
  expect(await page.title()).toBe("Mesolite: cluster");
  expect(errors).toEqual([]);
});

interface State {
  readonly frameworks: readonly { readonly tasks: readonly TaskOfState[] }[];
}
interface TaskOfState {
  readonly id: string;
  readonly name: string;
  readonly state: string;
  readonly slave_id: string;
  readonly framework_id: string;
}

function isOpenShop({ name, state }: TaskOfState): boolean {
  return name === "web.shop" && state === "TASK_RUNNING";
}

test("the page switches to the new leader when its master is killed", async (context) => {
  need(context, "chromium");
  const zookeeper = await FakeZooKeeper.start();
  const [first, second] = await freePorts(2);
  const flags = [`--zk=zk://${zookeeper.connectString}/mesos`, "--ip=127.0.0.1", "--no-hostname_lookup", "--registry=in_memory"];
  const leader = start("mesos-master", [...flags, `--port=${first}`, "--cluster=ours"]);
  await leader.waitForOutput("Elected as the leading master!");
  const [session = 0n] = zookeeper.sessions;
  const standby = start("mesos-master", [...flags, `--port=${second}`, "--cluster=ours"]);
  try {
    await using browser = await openBrowser();
    const { page } = browser;
    await eventually("the standby knows the leader", async () => {
      const headers = { Referer: `http://127.0.0.1:${second}/` };
      return (await fetch(`http://127.0.0.1:${second}/cluster`, { headers })).ok;
    });
    await page.goto(`http://127.0.0.1:${second}/`);
    const foot = page.getByRole("navigation").first();
    await foot.getByText(`127.0.0.1:${first}`).waitFor();
    await leader.stop("SIGKILL");
    zookeeper.expireSession(session);
    await foot.getByText(`127.0.0.1:${second}`).waitFor({ timeout: 60_000 });
    await page.getByText("The master is not responding").waitFor({ state: "hidden" });
    // If there is no new leader, the page reports that and keeps the last known state.
    await standby.stop("SIGKILL");
    await page.getByText("The master is not responding").waitFor();
    await page.getByRole("heading", { name: "ours" }).waitFor();
  } finally {
    await leader.stop("SIGKILL");
    await standby.stop("SIGKILL");
    await zookeeper.stop();
  }
});
