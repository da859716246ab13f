/** Authorization by `--acls`: Ann has permissions below /eng, Olga has all permissions, and other users have none. */
import { parseAcls } from "@mesolite/http-api";
import { describe, expect, it } from "vitest";
import { routes } from "../src/api/routes.ts";
import { defaultConfig } from "../src/index.ts";
import { forbiddenFile, canViewStatistics } from "../src/permissions/agent-files.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { HttpResponse, Json } from "./http-response.ts";

const olga = { principals: { values: ["olga"] }, apps: { type: "ANY" } };
const ann = { principals: { values: ["ann"] }, apps: { values: ["/eng/%"] } };
const parts = { principals: { values: ["olga"] }, parts: { type: "ANY" } };
const rules = {
  permissive: false,
  view_apps: [olga, ann],
  create_apps: [olga, ann],
  update_apps: [olga, ann],
  delete_apps: [olga, ann],
  view_marathon: [parts, { principals: { values: ["ann"] }, parts: { values: ["events"] } }],
  update_marathon: [parts],
};

const nightly = { id: "ops.nightly", run: { cmd: "true", cpus: 0.1, mem: 32, disk: 0 }, labels: { marker: "hidden" } };

function clusterWithAcls(changed: object = {}): FakeCluster {
  const acls = parseAcls(JSON.stringify({ ...rules, ...changed }));
  if (!acls.ok) throw new Error(acls.error);
  const c = cluster(3, { acls: acls.value });
  c.principal = "olga";
  c.http("PUT", "/v2/groups", {
    apps: [],
    groups: [
      { id: "/eng", apps: [sleepApp("web")] },
      { id: "/ops", apps: [sleepApp("db", 1, { labels: { marker: "hidden" } })], groups: [{ id: "inner" }] },
    ],
  });
  expect(c.http("POST", "/v1/jobs", nightly).status).toBe(201);
  c.advance(20_000);
  expect(c.running()).toHaveLength(2);
  return c;
}

function as(c: FakeCluster, principal: string | undefined, method: string, path: string, body?: unknown): HttpResponse {
  c.principal = principal;
  return c.http(method, path, body);
}

const message = (denied: string) => ({ message: `Principal 'ann' is not authorized for ${denied}`, code: "forbidden" });
const ofHidden = (action: string): string => `${action} of an app, pod or group that is not visible to this caller`;

describe("a user who may view some apps", () => {
  it("sees only those apps in every list", () => {
    const c = clusterWithAcls();
    const asAnn = (path: string): Json => as(c, "ann", "GET", path).json;
    const ids = (apps: Json[]) => apps.map(({ id, appId }) => id ?? appId);
    expect(ids(asAnn("/v2/apps").apps)).toEqual(["/eng/web"]);
    expect(ids(asAnn("/v2/apps//*")["*"])).toEqual(["/eng/web"]);
    expect(asAnn("/v2/tasks").tasks.map(({ appId }: Json) => appId)).toEqual(["/eng/web"]);
    expect(asAnn("/v2/groups")).toMatchObject({ id: "/", apps: [], groups: [{ id: "/eng", apps: [{ id: "/eng/web" }] }] });
    expect(asAnn("/v2/groups").groups).toHaveLength(1);
    expect(ids(asAnn("/v2/groups/apps").apps)).toEqual(["/eng/web"]);
    expect(ids(as(c, "olga", "GET", "/v2/apps").json.apps)).toEqual(["/eng/web", "/ops/db"]);
    c.principal = "ann";
    expect(c.http("GET", "/v2/tasks", undefined, { accept: "text/plain" }).text).toMatch(/^eng_web\t[^\n]*\n$/);
  });

  it("gets an error that names the missing permission for any other app, whether or not it exists", () => {
    const c = clusterWithAcls();
    for (const path of ["/v2/apps//ops/db", "/v2/apps//ops/db/tasks", "/v2/apps//ops/db/explain", "/v2/apps//ops/db/versions"])
      expect(as(c, "ann", "GET", path)).toMatchObject({ status: 403, json: message("view_apps of '/ops/db'") });
    expect(as(c, "ann", "GET", "/v2/apps//ops/no").status).toBe(403);
    expect(as(c, "ann", "GET", "/v2/groups//ops")).toMatchObject({ status: 403, json: message("view_apps of '/ops'") });
    expect(as(c, "ann", "GET", "/metrics")).toMatchObject({ status: 403, json: message("view_marathon of 'metrics'") });
    const { frameworkId } = c.marathon.state;
    expect(as(c, "ann", "GET", "/v2/info").json).toMatchObject({ frameworkId, marathon_config: {}, http_config: {} });
    expect(as(c, "ann", "GET", "/v2/info").json.marathon_config).toEqual({});
    expect(as(c, undefined, "GET", "/v2/apps").json).toEqual({ apps: [] });
  });

  it("still gets the settings for the navigation of the web UI if there is a cluster API", () => {
    const navigation = { cluster_api: true, mesos_leader_ui_url: "https://m1:5050/" };
    const c = cluster(1, {
      acls: clusterWithAcls().marathon.state.config.acls,
      info: { ...defaultConfig.info, marathon: navigation },
    });
    expect(as(c, "ann", "GET", "/v2/info").json.marathon_config).toEqual(navigation);
  });

  it("sees only the parts of deployments, the queue and events that concern those apps", () => {
    const c = clusterWithAcls();
    const apps = ["/eng/web", "/ops/db"].map((id) => ({ id, cpus: 100 }));
    as(c, "olga", "PATCH", "/v2/apps", apps);
    const [deployment] = as(c, "ann", "GET", "/v2/deployments?embed=waitsFor").json;
    expect(deployment).toMatchObject({
      affectedApps: ["/eng/web"],
      steps: [{ actions: [{ app: "/eng/web" }] }],
      currentActions: [{ app: "/eng/web" }],
      waitsFor: [{ app: "/eng/web" }],
    });
    expect(as(c, "ann", "GET", "/v2/queue").json.queue.map(({ app }: Json) => app.id)).toEqual(["/eng/web"]);
    expect(as(c, "olga", "GET", "/v2/queue").json.queue).toHaveLength(2);
    const untold = c.published.filter(
      ({ data, about }) => JSON.stringify(data).includes("/ops/db") && !about.includes("/ops/db"),
    );
    expect(untold).toEqual([]);
    expect(c.published.filter(({ about }) => about.includes("/ops/db")).length).toBeGreaterThan(5);
  });
});

describe("a user who may change some apps", () => {
  it("can create, update and delete those apps and their parent groups, but no others", () => {
    const c = clusterWithAcls();
    const change = (method: string, path: string, body?: unknown) => as(c, "ann", method, path, body);
    expect(change("POST", "/v2/apps", sleepApp("/eng/new/api")).status).toBe(201);
    expect(change("PUT", "/v2/apps//eng/web?force=true", { instances: 2 }).status).toBe(200);
    expect(change("PUT", "/v2/groups//eng?force=true", { apps: [sleepApp("web", 2)] }).status).toBe(200);
    expect(change("DELETE", "/v2/groups//eng/new?force=true").status).toBe(200);
    const refused: [string, string, unknown, string][] = [
      ["POST", "/v2/apps", sleepApp("/ops/web"), "create_apps of '/ops/web'"],
      ["POST", "/v2/apps", sleepApp("/ops/db"), "create_apps of '/ops/db'"],
      ["PUT", "/v2/apps//ops/db", { instances: 1 }, "update_apps of '/ops/db'"],
      [
        "PUT",
        "/v2/apps",
        [
          { id: "/eng/web", instances: 1 },
          { id: "/ops/db", instances: 9 },
        ],
        "update_apps of '/ops/db'",
      ],
      ["POST", "/v2/apps//ops/db/restart", undefined, "update_apps of '/ops/db'"],
      ["DELETE", "/v2/apps//ops/db", undefined, "delete_apps of '/ops/db'"],
      ["DELETE", "/v2/apps//ops/db/tasks", undefined, "update_apps of '/ops/db'"],
      [
        "POST",
        "/v2/tasks/delete",
        { ids: c.running("/ops/db").map(({ info }) => info.task_id.value) },
        "update_apps of '/ops/db'",
      ],
      ["DELETE", "/v2/queue//ops/db/delay", undefined, "update_apps of '/ops/db'"],
      ["DELETE", "/v2/groups//ops", undefined, ofHidden("delete_apps")],
      ["PUT", "/v2/groups//ops", { scaleBy: 3 }, ofHidden("update_apps")],
      ["POST", "/v2/groups", { id: "/mine" }, "create_apps of '/mine'"],
      ["PUT", "/v2/groups//eng", { dependencies: ["/ops"], apps: [sleepApp("web")] }, "update_apps of '/eng'"],
      ["DELETE", "/v2/leader", undefined, "update_marathon of 'leader'"],
    ];
    for (const [method, path, body, denied] of refused) {
      const force = path.includes("?") ? "" : "?force=true";
      expect([path, change(method, path + force, body)]).toMatchObject([path, { status: 403, json: message(denied) }]);
    }
    expect(change("PUT", "/v2/apps//ops/db?dryRun=true", { instances: 9 }).status).toBe(403);
    expect(change("PUT", "/v2/groups//ops?dryRun=true", { scaleBy: 3 }).status).toBe(403);
  });

  it("cannot send back the visible group tree, because that would delete the hidden apps", () => {
    const c = clusterWithAcls();
    const shown = { apps: [], groups: [{ id: "/eng", apps: [sleepApp("web")] }] };
    expect(as(c, "ann", "PUT", "/v2/groups", shown).json).toEqual(message(ofHidden("delete_apps")));
  });

  it("cannot cancel or roll back a deployment that also changes other apps", () => {
    const c = clusterWithAcls();
    const { version } = as(c, "olga", "GET", "/v2/groups").json;
    const apps = ["/eng/web", "/ops/db"].map((id) => ({ id, cpus: 100 }));
    const { deploymentId } = as(c, "olga", "PUT", "/v2/apps", apps).json;
    const denied = message(ofHidden("update_apps"));
    expect(as(c, "ann", "PUT", "/v2/apps//eng/web?force=true", { cpus: 0.1 })).toMatchObject({ status: 403, json: denied });
    expect(as(c, "ann", "DELETE", `/v2/deployments/${deploymentId}?force=true`)).toMatchObject({ status: 403, json: denied });
    expect(as(c, "ann", "DELETE", `/v2/deployments/${deploymentId}`)).toMatchObject({ status: 403, json: denied });
    expect(as(c, "ann", "PUT", "/v2/groups?force=true", { version })).toMatchObject({ status: 403, json: denied });
    expect(as(c, "olga", "DELETE", `/v2/deployments/${deploymentId}`).status).toBe(200);
  });
});

it("jobs follow the ACLs for apps: prod.report is authorized as /prod/report", () => {
  const c = clusterWithAcls();
  expect(as(c, "ann", "POST", "/v1/jobs", { ...nightly, id: "eng.report" }).status).toBe(201);
  expect(as(c, "ann", "GET", "/v1/jobs").json.map(({ id }: Json) => id)).toEqual(["eng.report"]);
  expect(as(c, "ann", "POST", "/v1/jobs/eng.report/runs").status).toBe(201);
  expect(as(c, "ann", "DELETE", "/v1/jobs/eng.report?stopCurrentJobRuns=true").status).toBe(200);
  const refused: [string, string, unknown, string][] = [
    ["POST", "/v1/jobs", { ...nightly, id: "ops.more" }, "create_apps of '/ops/more'"],
    ["PUT", "/v0/scheduled-jobs/ops.nightly", nightly, "update_apps of '/ops/nightly'"],
    ["PUT", "/v1/jobs/ops.nightly?dryRun=true", nightly, "update_apps of '/ops/nightly'"],
    ["POST", "/v1/jobs/ops.nightly/runs", undefined, "update_apps of '/ops/nightly'"],
    ["DELETE", "/v1/jobs/ops.nightly", undefined, "delete_apps of '/ops/nightly'"],
    ["GET", "/v1/jobs/ops.nightly", undefined, "view_apps of '/ops/nightly'"],
  ];
  for (const [method, path, body, denied] of refused)
    expect([path, as(c, "ann", method, path, body)]).toMatchObject([path, { status: 403, json: message(denied) }]);
  expect(c.published.find(({ type }) => type === "job_created")?.about).toEqual(["/ops/nightly"]);
});

it("no request by a user without permissions reveals or changes anything", () => {
  const c = clusterWithAcls();
  const task = c.running("/ops/db")[0]?.info.task_id.value ?? "";
  const seen = () => JSON.stringify([c.marathon.state.root.version, [...c.tasks.keys()], [...c.marathon.state.jobs.jobs]]);
  const before = seen();
  const bodies: Json[] = [
    undefined,
    {},
    [],
    { id: "/ops/db", cmd: "true" },
    { ...nightly, labels: {} },
    { ...nightly, id: "mine", labels: {} },
    { ids: [task] },
    { scaleBy: 0 },
  ];
  for (const { method, pattern } of routes) {
    const text = pattern.source.replace(/^\^|\$$|\\/g, "");
    const path = text
      .replace("([^/]+)", text.includes("job") ? "ops.nightly" : task)
      .replace("(.+)", text.includes("groups") ? "/ops" : "/ops/db");
    for (const body of method === "GET" ? [undefined] : bodies) {
      const answer = as(c, "eve", method, `${path}?force=true`, body);
      expect([path, answer.text]).toEqual([path, expect.not.stringMatching(/hidden|"\/ops\/inner"/)]);
    }
  }
  c.advance(5_000);
  expect(seen()).toBe(before);
});

it("the files and usage of tasks on agents are visible only to users who may view their apps", () => {
  const { state } = clusterWithAcls().marathon;
  const id = state.frameworkId ?? "";
  const dir = (task: string, framework = id) => `/var/lib/mesos/slaves/S/frameworks/${framework}/executors/${task}/runs/latest`;
  const mine = dir("eng_web.instance-1._app.1");
  const denial = (...paths: string[]) => forbiddenFile(state, { principal: "ann" }, paths)?.message;
  expect([denial(mine), denial(`${mine}/logs/stdout`)]).toEqual([undefined, undefined]);
  expect(denial(dir("ops_db.instance-1._app.1"))).toBe(message("view_apps of '/ops/db'").message);
  expect(denial(`${dir("ops_db.instance-1._app.1")}${mine}`)).toBe(message("view_apps of '/ops/db'").message);
  for (const paths of [[], [mine, mine], ["/slave/log"], [dir("eng_web.instance-1._app.1", "other")], [`${mine}/../../../x`]])
    expect(denial(...paths)).toMatch(/^With --acls, Marathon gives access only/);
  const sees = canViewStatistics(state, { principal: "ann" });
  expect([
    sees(id, "eng_web.instance-1._app.1"),
    sees(id, "ops_db.instance-1._app.1"),
    sees("other", "eng_web.instance-1"),
  ]).toEqual([true, false, false]);
});

it("the sandbox of an imported pod instance is authorized as that pod", () => {
  const c = clusterWithAcls();
  const containers = [{ name: "a", exec: { command: { shell: "true" } }, resources: { cpus: 0.1, mem: 32 } }];
  c.http("POST", "/v2/pods", { id: "/eng/pod", containers });
  c.advance(10_000);
  const { state } = c.marathon;
  const uuid = state.instances.ofApp("/eng/pod")[0]?.id.split(".instance-")[1];
  const path = `/frameworks/${state.frameworkId}/executors/instance-eng_pod.${uuid}/runs/latest`;
  expect(forbiddenFile(state, { principal: "ann" }, [path])).toBeUndefined();
  expect(forbiddenFile(state, { principal: "bob" }, [path])?.message).toContain("view_apps of '/eng/pod'");
});

it("Metronome's /info, /leader and /v1/metrics need the same permissions as Marathon's routes", () => {
  const c = clusterWithAcls();
  expect(as(c, "ann", "GET", "/leader")).toMatchObject({ status: 403, json: message("view_marathon of 'leader'") });
  expect(as(c, "ann", "GET", "/v1/metrics")).toMatchObject({ status: 403, json: message("view_marathon of 'metrics'") });
  expect(as(c, "ann", "GET", "/info").json).toEqual({ version: "0.6.48", libVersion: "1.11.24", config: {} });
  expect(as(c, "olga", "GET", "/info").json.config).toMatchObject({ "metronome.framework.name": "marathon" });
  expect(as(c, "olga", "GET", "/leader").json).toEqual({ leader: "localhost:8080" });
  expect(as(c, "olga", "GET", "/v1/metrics").json).toEqual(as(c, "olga", "GET", "/metrics").json);
});

it("shows the response to a readiness check only to callers that may read logs", () => {
  const c = clusterWithAcls({ access_sandboxes: [{ principals: { values: ["ann"] }, users: { type: "NONE" } }] });
  const readinessChecks = [{ name: "up", portName: "http", intervalSeconds: 5, timeoutSeconds: 2, preserveLastResponse: true }];
  c.probe = () => ({ kind: "http", status: 503, contentType: "text/plain", body: "SECRET" });
  const { version } = c.http("PUT", "/v2/apps/eng/web", { portDefinitions: [{ port: 0, name: "http" }], readinessChecks }).json;
  c.advance(12_000);
  for (const path of [
    "deployments",
    "apps",
    "apps/eng/web",
    "apps/eng/*",
    "groups/eng",
    "groups/eng/apps",
    `groups/eng/versions/${version}`,
  ]) {
    const shownTo = (name: string): string => JSON.stringify(as(c, name, "GET", `/v2/${path}?embed=apps.readiness`).json);
    expect(shownTo("olga"), path).toContain("SECRET");
    expect(shownTo("ann"), path).toContain('{"name":"up","ready":false,"taskId"');
  }
});
