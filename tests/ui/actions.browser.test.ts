/** Tests in a real browser that the web UI sends what the user has asked for, once, and nothing else. */
import { MarathonClient, MasterClient } from "@mesolite/client";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { onMachineWith } from "../support/needs.ts";
import { checkAppearance } from "./appearance.ts";
import { type Cluster, startCluster } from "./cluster.ts";
import { openBrowser, type OpenPage, retype, writesOf } from "./pages.ts";

const { beforeAll, afterAll } = onMachineWith("chromium");
const seed = Number(process.env["MESOLITE_SEED"] ?? 1);
let cluster: Cluster, browser: OpenPage, marathon: MarathonClient, master: MasterClient;

beforeAll(async () => {
  [cluster, browser] = await Promise.all([startCluster(["--no-dns", "--no-proxy"]), openBrowser()]);
  marathon = new MarathonClient({ url: cluster.marathonUrl });
  master = new MasterClient({ url: cluster.masterUrl });
}, 120_000);
afterAll(() => Promise.all([browser?.[Symbol.asyncDispose](), cluster?.[Symbol.asyncDispose]()]));

const open = (path: string) => browser.page.goto(`${cluster.marathonUrl}/ui/#${path}`);
const inDialog = (name: string) => browser.page.getByRole("dialog").getByRole("button", { name, exact: true });
const closed = () => browser.page.getByRole("dialog").waitFor({ state: "hidden" });
const job = (id: string) => ({ id, run: { cmd: "true", cpus: 1_000, mem: 32 } });

test("an action fails while the browser is offline, and is not sent after a reconnect", async () => {
  const { page } = browser;
  await marathon.jobs.put("kept", job("kept"));
  for (const [url, opener, confirm] of [
    [`${cluster.marathonUrl}/ui/#/jobs/kept`, "Delete", "Delete"],
    [`${cluster.masterUrl}/#/maintenance`, "Schedule maintenance", "Schedule maintenance"],
  ]) {
    await page.goto(url);
    await page.getByRole("button", { name: opener }).click();
    await inDialog(confirm).waitFor();
    for (const hosts of await page.getByLabel("Hosts, one per line").all()) await hosts.fill("node-a");
    await page.context().setOffline(true);
    await inDialog(confirm).click();
    await page.getByRole("dialog").getByText("this computer is offline").waitFor();
    await inDialog("Cancel").click();
    const writes = writesOf(page);
    await page.context().setOffline(false);
    await page.evaluate(() => fetch("."));
    await page.getByRole("alert").first().waitFor({ state: "hidden" });
    expect(writes).toEqual([]);
  }
  expect([(await marathon.jobs.get("kept")).id, await master.connection.get("/maintenance/schedule")]).toEqual(["kept", {}]);
});

test("Cancel aborts a request that hangs in the network", async () => {
  const { page } = browser;
  await marathon.jobs.put("hanging", job("hanging"));
  await open("/jobs/hanging");
  await page.route(/stopCurrentJobRuns/, () => {}, { times: 1 });
  await page.getByRole("button", { name: "Delete" }).click();
  const [request] = await Promise.all([page.waitForRequest(/stopCurrentJobRuns/), inDialog("Delete").click()]);
  await inDialog("Cancel").click();
  const notice = page.getByRole("dialog").getByText("The request was cancelled");
  expect(await checkAppearance(page, "cancelled", notice)).toEqual([]);
  expect(request.failure()).toEqual({ errorText: "net::ERR_ABORTED" });
  await inDialog("Cancel").click();
  await closed();
});

test("a double click sends one request, however fast the response is", async () => {
  const { page } = browser;
  await marathon.jobs.put("once", job("once"));
  await open("/jobs/once");
  const [button, writes] = [page.getByRole("button", { name: "Run now" }), writesOf(page)];
  const finished = async (runs: number) => {
    await expect.poll(() => page.getByRole("table", { name: "Runs" }).getByRole("row").count()).toBe(runs + 1);
    await page.locator("[aria-busy]").waitFor({ state: "detached" });
  };
  await button.evaluate((element: HTMLElement) => [element.click(), element.click()]);
  await finished(1);
  await button.click();
  await finished(2);
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await page.evaluate(() => fetch("."));
  expect(writes).toHaveLength(2);
});

describe("a form changes only what the user has changed, and keeps a change from someone else", { retry: 0 }, () => {
  const text = fc.string({ unit: fc.constantFrom("a", "B=1", " ", "\n", "\r\n", '"', "\\", "secret:", "é"), maxLength: 6 });
  const env = fc.record({ PEM: text.map((more) => `first\n${more}`), OTHER: text, EDITED: fc.constant("old") });
  const labels = fc.record({ note: text });
  const constraints = fc.subarray([
    ["rack", "LIKE", "r  1"],
    ["hostname", "UNIQUE"],
  ]);
  const checks = fc.shuffledSubarray<object>(
    [
      { protocol: "COMMAND", command: { value: "true" } },
      { protocol: "MESOS_HTTP", path: "/up", intervalSeconds: 30 },
    ],
    { minLength: 1 },
  );
  const container = env.map((environment) => ({
    name: "main",
    exec: { command: { shell: "true" } },
    resources: { cpus: 1, mem: 32 },
    environment,
  }));
  const schedules = fc.record({ timezone: fc.constantFrom("Asia/Tokyo", "Europe/Paris"), enabled: fc.constant(false) });

  test.for([
    {
      kind: "app",
      generated: fc
        .record({ env, labels, constraints, healthChecks: checks })
        .map((app) => ({ ...app, instances: 0, cmd: "true" })),
      page: (id) => `/apps/%2F${id}`,
      path: (id) => `/v2/apps/${id}`,
      envOf: ({ env }) => env,
    },
    {
      kind: "pod",
      generated: fc.record({ labels, containers: fc.tuple(container), scaling: fc.constant({ kind: "fixed", instances: 0 }) }),
      page: (id) => `/apps/%2F${id}`,
      path: (id) => `/v2/pods/${id}`,
      envOf: ({ containers }) => containers[0].environment,
    },
    {
      kind: "job",
      generated: fc.record({
        labels,
        run: env.map((variables) => ({ ...job("").run, env: variables })),
        schedules: schedules.map((schedule) => [{ id: "nightly", cron: "0 2 * * *", ...schedule }]),
      }),
      page: (id) => `/jobs/${id}`,
      path: (id) => `/v0/scheduled-jobs/${id}`,
      envOf: ({ run }) => run.env,
    },
  ])("$kind", async ({ kind, generated, page: pageOf, path, envOf }) => {
    const { page } = browser;
    const write = (id: string, body: object) =>
      marathon.write("PUT", path(id), { force: true, query: { mayCreate: kind === "job" || undefined }, body });
    const read = async (id: string) => {
      const found = await marathon.connection.get<Record<string, never>>(
        kind === "job" ? `/v1/jobs/${id}?embed=schedules` : path(id),
      );
      const { version: _version, versionInfo: _info, deployments: _deployments, ...definition } = found["app"] ?? found;
      return definition;
    };
    for (const [i, definition] of (await fc.sample<object>(generated, { seed, numRuns: 2 })).entries()) {
      const id = `${kind}${i}`;
      await write(id, { ...definition, id });
      await open(`${pageOf(id)}?tab=configuration`);
      await expect.poll(() => page.getByLabel("JSON of the application").inputValue()).toContain(id);
      for (const field of await page.locator(".parts :is(textarea, input:not([type=checkbox]))").all())
        await retype(field, await field.inputValue());
      expect(await page.getByRole("button", { name: "See the plan" }).isDisabled()).toBe(true);
      const variables = page.getByLabel("Environment");
      await retype(variables, (await variables.inputValue()).replace("EDITED=old", "EDITED=new"));
      await page.getByRole("button", { name: "See the plan" }).click();
      await page.getByText(/^\+ .*EDITED": "new"/).waitFor();

      const theirs = structuredClone(definition);
      envOf(theirs).THEIRS = "1";
      await write(id, { ...theirs, id });
      const expected = await read(id);
      envOf(expected).EDITED = "new";
      await page.getByRole("button", { name: "Deploy" }).click();
      await page.getByRole("heading", { name: new RegExp(`^/?${id}$`) }).waitFor();
      expect(await read(id)).toEqual(expected);
    }
  });

  test("role", async () => {
    const { page } = browser;
    const setLimits = (limits: object) =>
      master.call({ type: "UPDATE_QUOTA", update_quota: { force: true, quota_configs: [{ role: "web", limits }] } });
    await setLimits({ cpus: { value: 1 } });
    await page.goto(`${cluster.masterUrl}/#/roles`);
    await page.getByRole("button", { name: "Change: web" }).click();
    await retype(page.getByLabel("CPU, Limit"), "0.50");
    await setLimits({ cpus: { value: 1 }, mem: { value: 64 } });
    await page.keyboard.press("Enter");
    await closed();
    const { roles } = await master.connection.get<{ roles: { name: string; quota: { limit: object } }[] }>("/roles");
    expect(roles.find(({ name }) => name === "web")?.quota.limit).toEqual({ cpus: 0.5, mem: 64 });
  });

  test("maintenance", async () => {
    const { page } = browser;
    const theirs = { machine_ids: [{ hostname: "b", ip: "10.0.0.2" }], unavailability: { start: { nanoseconds: 4e18 + 1e3 } } };
    const windows = async () => (await master.connection.get<{ windows: object[] }>("/maintenance/schedule")).windows;
    await page.goto(`${cluster.masterUrl}/#/maintenance`);
    await page.getByRole("button", { name: "Schedule maintenance" }).click();
    await page.getByLabel("Hosts, one per line").fill("node-a");
    await master.connection.request("POST", "/maintenance/schedule", { body: { windows: [theirs] } });
    await inDialog("Schedule maintenance").click();
    await closed();
    expect(await windows()).toEqual([theirs, expect.objectContaining({ machine_ids: [{ hostname: "node-a" }] })]);
    for (const [host, left] of [
      ["node-a", [theirs]],
      ["b", undefined],
    ] as const) {
      await page.getByRole("button", { name: `Remove: ${host}` }).click();
      await inDialog("Remove").click();
      await closed();
      expect(await windows()).toEqual(left);
    }
  });
});

test("a concurrent change of the same field is shown before it is overwritten", async () => {
  const { page } = browser;
  await marathon.apps.create({ id: "/web", cmd: "sleep 100", instances: 0 });
  await open("/apps/%2Fweb?tab=configuration");
  await page.getByLabel("Command").fill("sleep 200");
  await page.getByRole("button", { name: "See the plan" }).click();
  // The editor stays visible until the plan page has loaded, and two of its fields contain the command.
  await page.getByText('+ "cmd": "sleep 200"').waitFor();
  await marathon.write("PUT", "/v2/apps/web", { force: true, body: { cmd: "sleep 300" } });
  await page.getByText('- "cmd": "sleep 300"').waitFor();
  await page.getByRole("button", { name: "Deploy" }).click();
  await page.getByText("The definition was changed after you opened this plan").waitFor();
  expect((await marathon.apps.get("/web")).cmd).toBe("sleep 300");
  await page.getByRole("button", { name: "Deploy" }).click();
  await expect.poll(async () => (await marathon.apps.get("/web")).cmd).toBe("sleep 200");
});
