/** Tests measured usage and service discovery in a cluster with two agents and ACLs. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AppsUsage, ClusterUsage, ScrapeTarget, UsageHistory } from "@mesolite/api";
import { startMarathon } from "@mesolite/marathon-server";
import type { Daemon } from "@mesolite/service";
import { FakeZooKeeper } from "@mesolite/zookeeper/testing";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { runProgram } from "../../../tests/support/program.ts";
import { freePorts } from "../../../tests/support/scratch.ts";
import * as start from "./start.ts";

const dir = mkdtempSync(join(tmpdir(), "mesolite-monitoring-"));
const [ann, bob] = ["ann:a", "bob:b"];
let master: Daemon;
let marathon: Daemon;
let first: Daemon;
let second: Daemon;
let secondPort: number;

function startAgent(name: string, port: number): Promise<Daemon> {
  const own = [`--attributes=name:${name}`, "--resources=cpus:2;mem:512;disk:512", "--ip=127.0.0.1", `--port=${port}`];
  return start.agent(join(dir, name), master, ...own);
}

async function get<T>(url: string, login?: string): Promise<T> {
  const response = await start.ask(url, login);
  const text = await response.text();
  expect(response.status, text).toBe(200);
  return JSON.parse(text) as T;
}

async function create(kind: "apps" | "pods", definition: object): Promise<void> {
  const headers = { Authorization: `Basic ${btoa(ann)}`, "Content-Type": "application/json" };
  const response = await fetch(`${marathon.url}/v2/${kind}`, { method: "POST", headers, body: JSON.stringify(definition) });
  expect(response.status, await response.text()).toBe(201);
}

const usage = (query = "", login = ann): Promise<AppsUsage> => get(`${marathon.url}/v2/usage${query}`, login);
const history = (appId: string): Promise<UsageHistory> => get(`${marathon.url}/v2/usage/history?appId=${appId}`, ann);
const idsOf = ({ apps }: AppsUsage): string[] => apps.map(({ id }) => id).toSorted();

function top(...args: string[]): ReturnType<typeof runProgram> {
  const env = { MESOLITE_MASTER: master.url, MESOLITE_MARATHON: marathon.url.replace("://", `://${ann}@`) };
  return runProgram("mesolite", ["top", ...args], { env });
}

beforeAll(async () => {
  master = await start.master();
  [secondPort = 0] = await freePorts(1);
  first = await startAgent("first", 0);
  second = await startAgent("second", secondPort);
  writeFileSync(join(dir, "users"), "ann a\nbob b\n", { mode: 0o600 });
  const only = (name: string, apps: object): object[] => [{ principals: { values: [name] }, apps }];
  const acls = {
    view_apps: [...only("bob", { values: ["/blog/%"] }), ...only("bob", { type: "NONE" })],
    view_marathon: [{ principals: { values: ["bob"] }, parts: { type: "NONE" } }],
  };
  const access = ["--http_credentials_file", join(dir, "users"), "--acls", JSON.stringify(acls)];
  marathon = await start.marathon(join(dir, "marathon"), master, ...access);
  await vi.waitFor(() => get(`${marathon.url}/v2/apps`, ann));
  const idle = { cmd: "exec sleep 600", cpus: 0.25, mem: 32 };
  await create("apps", { ...idle, id: "/shop/web", instances: 2, constraints: [["name", "UNIQUE"]] });
  // An app cannot report its usage under another ID.
  await create("apps", {
    ...idle,
    id: "/blog/db",
    env: { MARATHON_APP_ID: "/shop/web" },
    constraints: [["name", "IS", "second"]],
  });
  const container = { resources: { cpus: 0.1, mem: 32 }, exec: { command: { shell: idle.cmd } } };
  await create("pods", { id: "/shop/pod", containers: ["one", "two"].map((name) => ({ ...container, name })) });
  await vi.waitFor(
    async () => {
      const { tasks = [] } = await usage("?tasks=true");
      expect(tasks.filter(({ used }) => used.cpus !== undefined && used.memMiB)).toHaveLength(5);
    },
    { timeout: 45_000, interval: 250 },
  );
});

afterAll(async () => {
  try {
    for (const group of ["shop", "blog"]) await start.ask(`${marathon.url}/v2/groups/${group}?force=true`, ann, "DELETE");
    for (const { url } of [first, second])
      await vi.waitFor(async () => expect(await get(`${url}/containers`)).toEqual([]), 25_000);
  } finally {
    for (const daemon of [marathon, first, second, master]) await daemon?.stop();
    rmSync(dir, { recursive: true, force: true });
  }
});

test("Marathon adds up the usage of each app and pod across agents", async () => {
  const all = await usage();
  expect(all).toMatchObject({ allocated: { cpus: 0.95, memMiB: 160 }, unavailable: [] });
  expect(all.apps.map(({ id, taskCount, allocated }) => `${id} ${taskCount} ${allocated.cpus}`).toSorted()).toEqual([
    "/blog/db 1 0.25",
    "/shop/pod 2 0.2",
    "/shop/web 2 0.5",
  ]);
  expect(all.used.memMiB).toBeGreaterThan(0);
  expect(all.used.memMiB).toBeLessThan(160);
  expect(idsOf(await usage("?appId=shop/"))).toEqual(["/shop/pod", "/shop/web"]);
  expect(idsOf(await usage("?appId=/sho"))).toEqual([]);
});

test("a user gets only the usage of the apps that the ACLs show", async () => {
  const visible = await usage("?tasks=true", bob);
  expect(visible).toMatchObject({ allocated: { cpus: 0.25 }, apps: [{ id: "/blog/db" }], tasks: [{ appId: "/blog/db" }] });
  const statusOf = async (path: string): Promise<number> => (await start.ask(marathon.url + path, bob)).status;
  expect(await statusOf("/v2/usage/history?appId=/blog/db")).toBe(200);
  expect(await statusOf("/v2/usage/history?appId=/shop/web")).toBe(403);
  expect(await statusOf("/v2/usage/history")).toBe(400);
  expect(await statusOf("/metrics/targets")).toBe(403);
});

test("the master lists the usage of each agent", async () => {
  const { agents, used, unavailable } = await get<ClusterUsage>(`${master.url}/monitor/usage`);
  const agent = { total: { cpus: 2, memMiB: 512 } };
  expect({ agents, unavailable }).toMatchObject({ agents: [agent, agent], unavailable: [] });
  expect(agents.reduce((sum, { taskCount }) => sum + taskCount, 0)).toBe(5);
  expect(used.memMiB).toBeGreaterThan(0);
});

test("service discovery lists every daemon, and each target serves metrics", async () => {
  const targets = await get<ScrapeTarget[]>(`${marathon.url}/metrics/targets`, ann);
  const daemons = targets.map(({ labels }) => `${labels.daemon} http://${labels.instance}`);
  const expected = [`master ${master.url}`, `agent ${first.url}`, `agent ${second.url}`, `marathon ${marathon.url}`];
  expect(daemons.toSorted()).toEqual(expected.toSorted());
  const scrape = async ({ targets: [address], labels }: ScrapeTarget): Promise<string> =>
    (await start.ask(`${labels.__scheme__}://${address}${labels.__metrics_path__}`, ann)).text();
  const text = (await Promise.all(targets.map(scrape))).join("");
  expect(text).toMatch(/^mesos_master_elected 1$/m);
  expect(text).toMatch(/^marathon_apps_active_gauge \d/m);
  expect(text.match(/^mesos_task_memory_rss_bytes\{app_id="\/shop\/web",task_id="shop_web\..*\} [1-9]/gm)).toHaveLength(2);
  expect(await get(`${master.url}/metrics/targets?daemon=agent`)).toHaveLength(2);
  const invalid = await start.ask(`${marathon.url}/metrics/targets?daemon=slave`, ann);
  expect([invalid.status, await invalid.text()]).toEqual([400, expect.stringContaining("daemon=slave is not valid")]);
});

test("mesolite top lists apps, tasks and agents", async () => {
  expect((await top("--sort=name")).output).toMatch(
    /^APP +TASKS +CPU USED .*\n\/blog\/db +1 +\d\.\d\d +0\.25 +\d+% +[\d.]+ MiB +32 MiB +\d+% +-\n\/shop\/pod +2 .*\n\/shop\/web +2 .*\n$/,
  );
  expect(JSON.parse((await top("tasks", "/shop/web", "--json")).output)).toMatchObject([
    { appId: "/shop/web" },
    { appId: "/shop/web" },
  ]);
  expect((await top("/shop/none")).output).toBe("/shop/none has no running task.\n");
  expect((await top("agents")).output).toMatch(/^HOST .*\n(127\.0\.0\.1 +\d .* 512 MiB .*\n){2}$/);
});

test("a stopped agent is reported as unavailable, and keeps its history", async () => {
  const { points } = await history("/blog/db");
  expect(points.at(-1)?.used.memMiB).toBeGreaterThan(0);
  await second.stop();
  try {
    const unavailable = [{ agentId: expect.any(String), error: expect.any(String) }];
    expect(await usage("?appId=/shop/web")).toMatchObject({ apps: [{ taskCount: 1 }], unavailable });
    expect(await history("/blog/db")).toMatchObject({ points: [], unavailable });
    expect(await get(`${master.url}/monitor/usage`)).toMatchObject({ agents: [{}], unavailable });
  } finally {
    second = await startAgent("second", secondPort);
  }
  // The first sample after a restart is not recorded, so the first response has only restored points.
  const restored = await vi.waitFor(() => get<UsageHistory>(`${second.url}/monitor/history?app_id=/blog/db`));
  expect(restored.points[0]?.atMs).toBe(points[0]?.atMs);
  await expect.poll(() => usage("?appId=/shop/web")).toMatchObject({ apps: [{ taskCount: 2 }], unavailable: [] });
});

test("service discovery lists standbys, and follows a failover", async () => {
  const zookeeper = await FakeZooKeeper.start();
  const running = new Set<Daemon>();
  onTestFinished(async () => {
    for (const daemon of [...running].toReversed()) await daemon.stop();
    await zookeeper.stop();
  });
  const zk = `zk://${zookeeper.connectString}`;
  const addMarathon = (name: string): Promise<Daemon> =>
    startMarathon(start.marathonOptions(join(dir, name), `${zk}/mesos`, ["--zk", `${zk}/marathon`]));
  for (const _ of [1, 2]) running.add(await start.master(`--zk=${zk}/mesos`));
  for (const name of ["leader", "standby"]) running.add(await addMarathon(name));
  const [leadingMaster, , leadingMarathon, standby] = running;
  const listed = async (): Promise<string[]> =>
    (await get<ScrapeTarget[]>(`${standby?.url}/metrics/targets`)).map(({ targets }) => `http://${targets[0]}`).toSorted();
  const urls = (): string[] => [...running].map(({ url }) => url).toSorted();
  await expect.poll(listed).toEqual(urls());
  for (const leader of [leadingMaster!, leadingMarathon!]) {
    running.delete(leader);
    await leader.stop();
  }
  await expect.poll(listed).toEqual(urls());
});
