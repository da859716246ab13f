import { coreOperations } from "@mesolite/api";
import { encodeUtf8 } from "@mesolite/wire";
import { expect, it } from "vitest";
import { sleepApp } from "./fake-cluster.ts";
import { allow, teamRules, teams } from "./teams.ts";

const id = "/eng/shop/web";
const key = "key-4711";
const fields = ["/env/KEY", "/args", "/labels/a.io/token", "/healthChecks", "/beforeKill", "/fetch"];

function service(value: string, more = {}) {
  return sleepApp(id, 1, {
    cmd: undefined,
    args: ["serve", `--key=${value}`],
    env: { KEY: value, MODE: "production" },
    labels: { MESOLITE_COMPOSE_SERVICE: "web", "a.io/token": value, owner: "sales" },
    healthChecks: [
      { protocol: "COMMAND", command: { value: `ping ${value}` } },
      { protocol: "HTTP", path: `/?key=${value}`, port: 80, intervalSeconds: 5, timeoutSeconds: 2, maxConsecutiveFailures: 0 },
    ],
    beforeKill: { cmd: `bye ${value}` },
    fetch: [{ uri: `https://files.test/?token=${value}` }],
    container: { type: "DOCKER", docker: { image: "web", parameters: [{ key: "hostname", value }] } },
    ...more,
  });
}

function project() {
  const t = teams({ view_apps: [...teamRules, allow("vera", "/", "/%")] });
  const vera = (path: string) => ((t.c.principal = "vera"), t.c.http("GET", path));
  const release = (apps, inputs = [{ kind: "variable", name: "KEY", state: "set", fields }]) => {
    const services = Object.fromEntries(apps.map((app) => [app.id, { file: "compose.yaml", inputs }]));
    const origin = { namedBy: "command", checkout: [], files: [], fixedVolumes: [], services };
    const body = { definitions: [{ id: "/eng/shop", apps }], projects: { "/eng/shop": origin } };
    const response = t.ann("POST", "/v2/releases?force=true", body);
    expect(response.status, response.text).toBe(200);
    t.c.advance(5_000);
    for (const { info } of t.c.running()) t.c.update(info.task_id.value, "TASK_RUNNING", { healthy: true });
    t.c.advance(30_000);
  };
  release([service(key), service(key, { id: "/eng/shop/nightly", instances: 0, schedule: "0 0 * * *", healthChecks: [] })]);
  return { ...t, vera, release };
}

/** Reads every route of the table, with every version and embed. */
function everything({ c, vera }: ReturnType<typeof project>): string {
  const { versions, rootVersions } = c.marathon.state;
  const all = [...(versions.get(id)?.keys() ?? []), ...rootVersions.map(({ version }) => version)];
  const values = { appId: id, serviceId: id, groupId: "/eng/shop", jobId: "eng.shop.nightly" };
  const paths = Object.values(coreOperations)
    .filter(({ method, path }) => method === "GET" && !/openapi|schemas/.test(path))
    .flatMap(({ path, query }) => {
      const embeds = query?.embed?.shape.items?.shape.values.map((name) => `embed=${name}`).join("&") ?? "";
      const target = (version) => path.replace("{version}", version).replace(/\{(\w+)\}/g, (_, name) => values[name] ?? "x");
      return all.flatMap((version) => [target(version), `${target(version)}?${embeds}`]);
    });
  paths.push("/v2/apps?fields=env,KEY,args", "/v2/apps/eng/*", "/v2/variables/eng/shop?values=true");
  return JSON.stringify([c.published, ...[...new Set(paths)].map((path) => vera(path).text)]);
}

it("a viewer reads a service without the values of its variables, and its deployer with them", () => {
  const { vera, ann } = project();
  expect(vera(`/v2/apps${id}`).json.app).toMatchObject({
    env: { KEY: "(hidden)", MODE: "production" },
    labels: { MESOLITE_COMPOSE_SERVICE: "web", "a.io/token": "(hidden)", owner: "sales" },
    container: { docker: { image: "web" } },
  });
  for (const path of ["/v2/apps", `/v2/apps${id}`, "/v2/groups"])
    expect([ann("GET", path).text.includes(key), vera(path).text.includes(key)]).toEqual([true, false]);
  expect(vera(`/v2/apps?label=a.io\\/token==${key}`).json.apps).toEqual([]);
});

it("no route or event has a value, during a deployment or after the service's removal", () => {
  const t = project();
  t.c.probe = () => ({ kind: "http", status: 500 });
  t.c.advance(10_000);
  expect(t.c.types()).toContain("failed_health_check_event");
  expect(t.ann("PUT", `/v2/apps${id}`, { cpus: 100 }).status).toBe(200);
  expect(t.ann("POST", "/v1/jobs/eng.shop.nightly/runs").status).toBe(201);
  t.c.advance(30_000);
  expect(everything(t)).toContain("production");
  expect(everything(t)).not.toContain(key);
  t.ann("DELETE", "/v2/groups/eng/shop?force=true");
  t.c.advance(30_000);
  t.release([service("public")], []);
  expect(everything(t)).not.toContain(key);
});

it("a rollback across the removal of a service reveals nothing", () => {
  const t = project();
  t.release([sleepApp("/eng/shop/other", 1, { labels: { MESOLITE_COMPOSE_SERVICE: "other" } })]);
  t.release([service("public")], []);
  expect(t.ann("POST", "/v2/releases/eng/shop/rollback?to=1").status).toBe(200);
  expect(t.ann("GET", `/v2/apps${id}`).text).toContain(key);
  expect(everything(t)).not.toContain(key);
});

it("the record of release 0.5.0 is enough, and no task restarts", () => {
  const t = project();
  const [record, tasks] = [t.c.storedJson(`service-origins${id}`), t.c.running()];
  record.source.inputs = [{ kind: "variable", name: "KEY", state: "set" }];
  t.c.store.set(`service-origins${id}`, encodeUtf8(JSON.stringify(record)));
  t.c.restart();
  t.c.advance(30_000);
  expect(everything(t)).not.toContain(key);
  expect(t.c.running()).toEqual(tasks);
});

it("a definition that is written back keeps the values that were hidden in it", () => {
  const { c, vera, ann } = project();
  const [before, tasks] = [c.marathon.state.root.apps.get(id), c.running()];
  const read = { ...vera(`/v2/apps${id}`).json.app, version: undefined };
  const { apps } = vera("/v2/groups/eng/shop").json;
  expect(ann("PUT", `/v2/apps${id}`, read).status).toBe(200);
  expect(ann("PUT", "/v2/groups/eng/shop", { apps }).status).toBe(200);
  c.advance(30_000);
  expect([c.marathon.state.root.apps.get(id), c.running()]).toEqual([before, tasks]);
  ann("PUT", `/v2/apps${id}`, { env: { ...read.env, MODE: "test" } });
  expect(ann("GET", `/v2/apps${id}`).json.app.env).toEqual({ KEY: key, MODE: "test" });
  for (const change of [{ args: ["--quiet", ...read.args] }, { env: { RENAMED: read.env.KEY } }])
    expect(ann("PUT", `/v2/apps${id}?force=true`, change)).toMatchObject({
      status: 422,
      text: expect.stringContaining("hidden"),
    });
});
