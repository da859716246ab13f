/** Tests the cluster page in a real browser, against a real Marathon that forwards to a mock cluster API. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { BackupList, ClusterStatus, JoinTokenInfo, MachineReport, Setting, SettingsChange, User } from "@mesolite/api";
import { expect, onTestFinished, test } from "vitest";
import { need } from "../support/needs.ts";
import { checkAppearance } from "./appearance.ts";
import { startCluster } from "./cluster.ts";
import { expectNoWriteIfUnchanged, openBrowser } from "./pages.ts";

const nowMs = Date.now();
const dayMs = 86_400_000;

function machine(name: string, number: number, report?: Partial<MachineReport>): ClusterStatus["machines"][number] {
  const ports = { cluster: 1, agent: 2, master: 3, marathon: 4, zookeeper: 5, zookeeperQuorum: 6, zookeeperElection: 7 };
  const healthy = { version: "0.1.0", protocol: 1, machineId: name, isReady: true, nowMs, components: [], warnings: [] };
  return {
    ...{
      id: name,
      name,
      role: number <= 3 ? "master" : "agent",
      ip: `10.0.0.${number}`,
      ports,
      state: "member",
      joinedAtMs: nowMs,
    },
    report: report && { ...healthy, certificateExpiresAtMs: nowMs + 80 * dayMs, ...report },
  };
}

const status: ClusterStatus = {
  clusterId: "id",
  name: "prod",
  machines: [
    { ...machine("alder", 1, { zookeeper: "leader" }), publicAddress: "203.0.113.101" },
    machine("birch", 2, { zookeeper: "follower" }),
    machine("cedar", 3),
    machine("elm", 4, { components: [{ name: "proxy", isRunning: false, restarts: 3 }] }),
    { ...machine("fir", 5, {}), health: "failing" },
    { ...machine("oak", 6, {}), health: "degraded" },
  ],
  masterLeader: "alder",
  marathonLeader: "birch",
  quorum: { isManaged: true, hasQuorum: true, voters: 3, available: 2 },
  caExpiresAtMs: nowMs + 3_650 * dayMs,
  upgrade: {
    id: 1,
    by: "admin",
    atMs: nowMs,
    version: "0.4.1",
    isRollback: false,
    timeoutMs: 1,
    state: "running",
    machine: "birch",
    done: [],
    remaining: ["birch"],
  },
  warnings: [
    { code: "upgrading", text: "The upgrade to 0.4.1 is at birch. Follow it with `mesolite cluster upgrade`" },
    { code: "machineDown", text: "cedar does not respond. If it is lost, run: mesolite cluster remove cedar" },
    {
      code: "daemonUnresponsive",
      machine: "fir",
      part: "dns",
      text: "dns on fir has not responded for 14 s: it hangs, or the machine is overloaded. Check `journalctl -u mesolite@dns.service`",
    },
    {
      code: "diskLow",
      machine: "oak",
      part: "disk",
      text: "oak: The disk is nearly full: /var/lib/mesolite/machine has 1.5 GiB of 40.0 GiB free",
    },
  ],
};

const backups: BackupList = {
  machine: "alder",
  directory: "/var/lib/mesolite/machine/backups",
  backups: [{ name: "scheduled-1.backup", kind: "scheduled", createdAtMs: nowMs - dayMs / 8, bytes: 48_000 }],
};

const common = { type: "string", scope: "cluster", overrides: [] } as const;
const settings: readonly Setting[] = [
  { ...common, key: "agent.docker_config", help: "Registry logins", restarts: "agent", value: "(hidden)", isHidden: true },
  {
    ...common,
    key: "agent.gc_delay",
    help: "Sandbox lifetime",
    restarts: "agent",
    value: "3days",
    overrides: [{ machine: "elm", value: "1days" }],
  },
  { ...common, key: "marathon.max_running_deployments", help: "Concurrent deployments", restarts: "marathon", default: "100" },
  { ...common, key: "login.issuer_ca", help: "The provider's CA", value: "first\nsecond" },
];
const failedChange: SettingsChange = {
  id: 1,
  by: "admin",
  atMs: nowMs,
  summary: "set agent.isolation=bogus",
  state: "rolledBack",
  remaining: 0,
  skipped: [],
  error: "elm: agent exited with status 1: unknown isolator bogus",
};

async function mockClusterApi() {
  const api = {
    url: "",
    role: "admin",
    joinTokens: [] as JoinTokenInfo[],
    users: [{ name: "admin", role: "admin", groups: [], runAs: [] }] as User[],
    writes: [] as string[],
  };
  const respond = (route: string, body: string): unknown => {
    if (route === "GET /tokens" || route === "GET /sessions") return { tokens: [], sessions: [] };
    if (!route.startsWith("GET")) api.writes.push(`${route} ${body}`.trim());
    if (route === "POST /join-tokens")
      api.joinTokens.push({ id: "f3a9c1", role: "master", expiresAtMs: nowMs + dayMs, createdBy: "admin" });
    if (route === "POST /users") api.users.push({ runAs: [], ...JSON.parse(body) } as User);
    if (route === "DELETE /join-tokens/f3a9c1") api.joinTokens.pop();
    if (route === "DELETE /users/ann") api.users.pop();
    const { role, joinTokens, users } = api;
    if (route.startsWith("GET /settings")) return { settings, unknown: [], changes: [failedChange] };
    if (route.startsWith("POST /frameworks")) return { name: "chronos", files: { "env.sh": "", secret: "s" }, notes: [] };
    if (route === "GET /teams") return { teams: [{ name: "blog" }, { name: "shop" }] };
    if (route === "GET /status") return status;
    if (route === "GET /addresses?machines=true") return { machines: [{ name: "birch", ip: "127.0.0.1" }] };
    return route === "GET /backups"
      ? backups
      : { principal: "admin", role, joinTokens, users, token: "TOKEN", password: "PASSWORD" };
  };
  const server = createServer((request, response) => {
    const route = `${request.method} ${request.url?.replace("/v2/cluster", "")}`;
    void text(request).then((body) => response.end(JSON.stringify(respond(route, body))));
  });
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  api.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return api;
}

test("shows the machines to everybody, and lets an administrator manage join tokens and users", async (context) => {
  need(context, "chromium");
  const api = await mockClusterApi();
  await using cluster = await startCluster(["--no-dns", "--no-proxy", `--marathon.cluster_api=${api.url}`]);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await page.getByRole("link", { name: "Machines" }).click();
  const row = (table: string, hasText: string) => page.getByRole("table", { name: table }).getByRole("row").filter({ hasText });
  await row("Machines", "cedar").getByText("Not responding").waitFor();
  await row("Machines", "elm").getByText("Not running: proxy").waitFor();
  await row("Machines", "fir").getByText("Failing: dns").waitFor();
  await row("Machines", "oak").getByText("Degraded: disk").waitFor();
  await row("Machines", "alder").getByText("Mesos, ZooKeeper").waitFor();
  await row("Machines", "birch").getByText("Upgrading").waitFor();
  await page.getByText("2 of 3 servers").waitFor();
  await page.getByText("· leader birch").waitFor();

  const dialog = page.getByRole("dialog");
  const press = (name: string) => dialog.getByRole("button", { name, exact: true }).click();
  await page.getByRole("button", { name: "Create a join token" }).click();
  await dialog.getByLabel("Role").selectOption("master");
  await press("Create");
  expect(await dialog.getByLabel("Run this command").inputValue()).toBe("sudo mesolite join TOKEN");
  await press("Done");
  const open = (path: string) => page.goto(`${cluster.marathonUrl}/ui/#${path}`);
  await open("/access");
  await page.getByRole("button", { name: "Add a user" }).click();
  await dialog.getByLabel("User name").fill("ann");
  await dialog.getByLabel("Role").selectOption("deployer");
  await dialog.getByLabel("Groups").fill("/shop/web, blgo");
  await press("Add");
  const mistyped = dialog.getByText("The team blgo does not exist. Use one of the teams (blog, shop)");
  const problems = [...(await checkAppearance(page, "managed-cluster-user", mistyped))];
  await dialog.getByLabel("Groups").fill("/shop, /blog");
  await press("Add");
  expect(await dialog.getByLabel("Password").inputValue()).toBe("PASSWORD");
  await press("Done");
  await page.getByRole("button", { name: "Remove ann" }).click();
  await press("Remove");
  await row("Users", "ann").waitFor({ state: "hidden" });
  await open("/cluster");
  await row("Backups", "Scheduled").getByRole("link", { name: "Download" }).waitFor();
  await page.evaluate(() => window.scrollTo(0, 0));
  problems.push(...(await checkAppearance(page, "managed-cluster", row("Machines", "alder"))));

  await page.getByRole("button", { name: "Revoke f3a9c1" }).click();
  await press("Revoke");
  await page.getByText("There is no valid join token").waitFor();

  await page.getByRole("button", { name: "Connect a framework" }).click();
  await dialog.getByLabel("Name of the framework").fill("chronos");
  await dialog.getByLabel("Team").fill("data");
  await press("Create the files");
  const secretLink = dialog.getByRole("link", { name: "secret" });
  problems.push(...(await checkAppearance(page, "managed-cluster-framework", secretLink)));
  const [download] = await Promise.all([page.waitForEvent("download"), secretLink.click()]);
  expect([download.suggestedFilename(), await text(await download.createReadStream())]).toEqual(["secret", "s"]);
  await press("Done");
  await page.getByRole("button", { name: "Set the public address of alder" }).click();
  await expectNoWriteIfUnchanged(page, "Public address");
  for (const [name, before, after] of [
    ["birch", "", " b.example.com"],
    ["alder", "203.0.113.101", ""],
  ] as const) {
    await page.getByRole("button", { name: `Set the public address of ${name}` }).click();
    expect(await dialog.getByRole("textbox").inputValue()).toBe(before);
    await dialog.getByRole("textbox").fill(after);
    if (after) problems.push(...(await checkAppearance(page, "managed-cluster-public-address", dialog)));
    await press("Save");
    await dialog.waitFor({ state: "detached" });
  }
  expect(api.writes).toEqual([
    'POST /join-tokens {"role":"master","lifetimeSeconds":86400}',
    'POST /users {"name":"ann","role":"deployer","groups":["/shop","/blog"]}',
    "DELETE /users/ann",
    "DELETE /join-tokens/f3a9c1",
    'POST /frameworks/chronos/config {"team":"data"}',
    'POST /machines/birch/public-address {"publicAddress":"b.example.com"}',
    "POST /machines/alder/public-address {}",
  ]);

  api.role = "viewer";
  await page.getByRole("button", { name: "中文" }).click();
  await row("机器", "oak").getByText("降级：磁盘").waitFor();
  await row("机器", "cedar").getByText("无响应").waitFor();
  await row("机器", "alder").getByText("203.0.113.101").waitFor();
  expect(await row("机器", "alder").getByRole("button").count()).toBe(0);
  problems.push(...(await checkAppearance(page, "managed-cluster-viewer", row("机器", "cedar"))));
  expect(await page.getByRole("table").count()).toBe(1);
  await page.goto(`${cluster.marathonUrl}/ui/#/jobs`);
  await page.locator('a[href$="/jobs/create"]').waitFor({ state: "attached" });
  await page.locator('a[href$="/jobs/create"]').waitFor({ state: "hidden" });
  expect([...problems, ...errors]).toEqual([]);
});

test("lets an administrator change a setting and remove an override, and explains a rollback", async (context) => {
  need(context, "chromium");
  const api = await mockClusterApi();
  await using cluster = await startCluster(["--no-dns", "--no-proxy", `--marathon.cluster_api=${api.url}`]);
  await using browser = await openBrowser();
  const { page, errors } = browser;
  await page.goto(`${cluster.marathonUrl}/ui/`);
  await page.getByRole("link", { name: "Settings" }).click();
  await page.getByRole("status").filter({ hasText: "unknown isolator bogus" }).waitFor();
  const [dialog, reset] = [page.getByRole("dialog"), page.getByRole("button", { name: "Reset agent.gc_delay on elm" })];
  const problems = [...(await checkAppearance(page, "settings", reset))];
  await reset.click();
  await dialog.getByRole("button", { name: "Reset" }).click();
  await dialog.waitFor({ state: "detached" });
  const changeCa = page.getByRole("button", { name: "Change login.issuer_ca" });
  await changeCa.click();
  await expectNoWriteIfUnchanged(page, "Value");
  await changeCa.click();
  await dialog.getByLabel("Value").press("Control+End");
  await page.keyboard.type("!");
  await dialog.getByRole("button", { name: "Apply" }).click();
  await dialog.waitFor({ state: "detached" });
  await page.getByRole("searchbox", { name: "Search all settings" }).fill("concurrent");
  await page.getByRole("button", { name: "Change marathon.max_running_deployments" }).click();
  await dialog.getByLabel("Value").fill("200");
  problems.push(...(await checkAppearance(page, "settings-dialog", dialog.getByText("one machine at a time"))));
  await dialog.getByRole("button", { name: "Apply" }).click();
  await dialog.waitFor({ state: "detached" });
  expect(api.writes).toEqual([
    'POST /settings/changes {"edits":[{"key":"agent.gc_delay","machine":"elm"}]}',
    String.raw`POST /settings/changes {"edits":[{"key":"login.issuer_ca","value":"first\nsecond!"}]}`,
    'POST /settings/changes {"edits":[{"key":"marathon.max_running_deployments","value":"200"}]}',
  ]);
  expect([...problems, ...errors]).toEqual([]);
});
