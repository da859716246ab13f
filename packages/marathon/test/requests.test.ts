/** Handling of imperfect requests from users and old clients. */
import { describe, expect, it } from "vitest";
import { defaultConfig, handleApi } from "../src/index.ts";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";

describe("a body", () => {
  const text = JSON.stringify(sleepApp("/a", 0, { env: { PASSWORD: "clé" } }));

  it("is decoded from UTF-16, and from Latin-1 if the content type says so", () => {
    const c = cluster();
    const latin1 = { "content-type": "application/json; charset=ISO-8859-1" };
    const sent: [Uint8Array, Record<string, string>][] = [
      [Buffer.from(`\uFEFF${text}`, "utf16le"), {}],
      [Buffer.from(text, "latin1"), latin1],
    ];
    for (const [body, headers] of sent) {
      expect(c.http("POST", "/v2/apps", body, headers).json.env).toEqual({ PASSWORD: "clé" });
      c.http("DELETE", "/v2/apps//a");
    }
  });

  it.each([
    ["undeclared Latin-1", Buffer.from(text, "latin1"), /^line 1, column \d+: .*save it as UTF-8/],
    ["JSON with an extra comma", '{\n  "id": "/a",\n}', /^line 3, column 1: extra comma/],
    ["the name of a file", "nginx.json", /use -d @nginx\.json$/],
    ["nothing", "", /the request has no body/],
  ])("that is %s is rejected with a helpful message", (_name, body, message) => {
    const refused = cluster().http("POST", "/v2/apps", body);
    expect([refused.status, refused.json.details]).toEqual([400, expect.stringMatching(message)]);
  });
});

describe("an unknown field", () => {
  const warning = (method: string, path: string, body: unknown): string | undefined =>
    cluster().http(method, path, body).headers["Warning"];

  it.each([
    [{ instance: 3 }, "unknown field /instance is ignored: did you mean instances?"],
    [{ memory: 64 }, "unknown field /memory is ignored: did you mean mem?"],
    [{ image: "nginx" }, "unknown field /image is ignored: it belongs in container.docker"],
    [{ command: "x" }, "unknown field /command is ignored: did you mean cmd?"],
    [{ environment: {} }, "unknown field /environment is ignored: did you mean env?"],
    [{ replicas: 2 }, "unknown field /replicas is ignored: did you mean instances?"],
    [{ healthChecks: [{ cmd: "x" }] }, "unknown field /healthChecks(0)/cmd is ignored: did you mean command?"],
    [{ "päge\n": 1 }, "unknown field /p?ge? is ignored"],
    [
      { healthChecks: [{ protocol: "TCP", interval: 5 }] },
      "unknown field /healthChecks(0)/interval is ignored: did you mean intervalSeconds?",
    ],
  ])("is named in a header: %j", (more, message) => {
    expect(warning("POST", "/v2/apps", sleepApp("/a", 0, more))).toBe(`299 - "${message}"`);
  });

  it("is reported for updates, lists, groups and dry runs, and when the definition is rejected", () => {
    const app = sleepApp("/a", 0, { memory: 1 });
    expect(warning("PUT", "/v2/apps//a", { ...app, id: undefined })).toMatch(/ \/memory /);
    expect(warning("PUT", "/v2/apps", [app])).toMatch(/ \(0\)\/memory /);
    expect(warning("POST", "/v2/apps?dryRun=true", app)).toMatch(/ \/memory /);
    expect(warning("PUT", "/v2/groups//g", { groups: [{ id: "h", apps: [{ ...app, id: "a" }] }] })).toMatch(
      /\/groups\(0\)\/apps\(0\)\/memory/,
    );
    expect(warning("POST", "/v2/apps", { id: "/a", command: "x" })).toMatch(/ \/command /);
  });

  it("is not reported for fields that Marathon adds or for user-defined keys", () => {
    const c = cluster();
    c.http("POST", "/v2/apps", sleepApp("/a", 0, { env: { memory: "1" }, labels: { memory: "1" } }));
    const saved = c.http("GET", "/v2/apps//a?embed=app.taskStats&embed=app.readiness").json.app;
    c.http("DELETE", "/v2/apps//a");
    const created = c.http("POST", "/v2/apps", { ...saved, storeUrls: [], uris: null });
    expect([created.status, created.headers["Warning"]]).toEqual([201, undefined]);
  });

  it("is reported only a few times when there are thousands", () => {
    const many = Object.fromEntries(Array.from({ length: 5000 }, (_, i) => [`x${i}`, 1]));
    expect(warning("POST", "/v2/apps", sleepApp("/a", 0, many))?.split("299 - ")).toHaveLength(6);
  });
});

describe("Marathon compatibility", () => {
  it("an empty boolean parameter means its default", () => {
    const c = cluster();
    c.http("POST", "/v2/apps", sleepApp("/a", 2));
    c.advance(20_000);
    const [task] = c.http("GET", "/v2/apps//a/tasks").json.tasks;
    expect(c.http("DELETE", `/v2/apps//a/tasks/${task.id}?scale=`).json.task.id).toBe(task.id);
    expect(c.http("GET", "/v2/apps//a").json.app.instances).toBe(2);
    expect(c.http("PUT", "/v2/apps//a?force", { instances: 1 }).status).toBe(200);
    c.http("PUT", "/v2/apps//a", { instances: 500 }); // Locks the app: the cluster lacks the capacity to finish this deployment.
    expect(c.http("PUT", "/v2/apps//a?force=", { instances: 3 }).status).toBe(409);
    expect(c.http("DELETE", "/v2/apps//a?force=").status).toBe(200);
  });

  it.each([
    [undefined, "text/plain", "pong"],
    ["*/*", "text/plain", "pong"],
    ["application/json", "application/json", '"pong"'],
    ["application/json, text/plain, */*", "application/json", '"pong"'],
    ["text/html,application/xhtml+xml", "text/html", "pong"],
  ])("/ping responds in the media type that the client accepts: %s", (accept, type, body) => {
    const { marathon } = cluster();
    const headers = accept === undefined ? {} : { accept };
    const request = { requestId: "r", method: "GET", path: "/ping", query: {}, headers, remoteAddress: "::1" };
    expect(handleApi(marathon.state, request, 0)).toMatchObject({ response: { contentType: type, body } });
  });

  it("query values may vary in case and prefix", () => {
    const c = cluster();
    c.http("POST", "/v2/apps", sleepApp("/a", 1));
    c.advance(20_000);
    expect([
      c.http("GET", "/v2/tasks?status=RUNNING").json.tasks.length,
      c.http("GET", "/v2/tasks?status=Staging").json.tasks,
    ]).toEqual([1, []]);
    for (const embed of ["tasks", "apps.tasks", "group.apps.tasks"])
      expect(c.http("GET", `/v2/apps?embed=${embed}`).json.apps[0].tasks).toHaveLength(1);
  });

  it("a version is a timestamp in any ISO 8601 format", () => {
    const c = cluster();
    const { version } = c.http("POST", "/v2/apps", sleepApp("/a", 0)).json;
    const elsewhere = version.replace("Z", "+00:00");
    expect(c.http("GET", `/v2/apps//a/versions/${elsewhere}`).json.version).toBe(version);
    const message = "Invalid timestamp provided 'abc'. Expecting ISO-8601 datetime string.";
    for (const [method, path, body] of [
      ["GET", "/v2/apps//a/versions/abc"],
      ["GET", "/v2/groups/versions/abc"],
      ["PUT", "/v2/apps//a", { version: "abc" }],
      ["PUT", "/v2/groups", { version: "abc" }],
    ] as const) {
      const refused = c.http(method, path, body);
      expect([refused.status, refused.json.message]).toEqual([422, message]);
    }
    expect(c.http("GET", "/v2/apps//a/versions/2001-01-01T00:00:00Z").status).toBe(404);
  });

  it("the version in a saved definition is ignored when the app is new", () => {
    const put = cluster().http("PUT", "/v2/apps//a", { ...sleepApp("/a", 0), version: "2016-02-10T08:05:09.250Z" });
    expect(put.status).toBe(201);
  });

  it("the version in a saved definition is ignored when it replaces the whole app", () => {
    const c = cluster();
    const saved = c.http("POST", "/v2/apps", sleepApp("/a", 0)).json;
    expect(c.http("PUT", "/v2/apps//a?partialUpdate=false", saved).status).toBe(200);
    expect(c.http("PUT", "/v2/apps//a", saved).status).toBe(422);
  });

  it("scaling a group that does not exist succeeds without effect", () => {
    const c = cluster();
    expect(c.http("PUT", "/v2/groups/none", { scaleBy: 2 }).status).toBe(200);
    expect(c.http("GET", "/v2/groups/none").status).toBe(404);
  });

  it("/v2/info reports the web UI URL of the leading master, unless a flag overrides it", () => {
    const flags = { mesos_leader_ui_url: "http://pages/" };
    const [c, other] = [cluster(), cluster(1, { info: { ...defaultConfig.info, marathon: flags } })];
    const master_info = { id: "m", ip: 0, port: 5050, address: { hostname: "m1", port: 5051 } };
    const subscribed = { framework_id: { value: "framework-1" }, master_info };
    for (const each of [c, other]) each.dispatch({ kind: "schedulerEvent", event: { type: "SUBSCRIBED", subscribed } });
    expect(c.http("GET", "/v2/info").json.marathon_config.mesos_leader_ui_url).toBe("http://m1:5051/");
    expect(other.http("GET", "/v2/info").json.marathon_config).toMatchObject(flags);
  });

  it("metrics are available in Prometheus format", () => {
    const answer = cluster().http("GET", "/metrics/prometheus");
    expect(answer.text).toMatch(/^# TYPE marathon_apps_active_gauge gauge\nmarathon_apps_active_gauge 0\n/);
    expect(answer.text).toMatch(/^marathon_uptime_gauge_seconds 0$/m);
    const off = cluster(1, { metricsPrometheus: false }).http("GET", "/metrics/prometheus");
    expect(off.status).toBe(404);
  });

  it("metrics have the names that existing Marathon alerts use", () => {
    const c = cluster();
    c.http("POST", "/v2/apps", sleepApp("/a", 2));
    c.advance(10_000);
    const { gauges, counters } = c.http("GET", "/metrics").json;
    expect(gauges).toMatchObject({
      "marathon.uptime.gauge.seconds": { value: 10 },
      "marathon.leadership.duration.gauge.seconds": { value: 10 },
      "marathon.instances.running.gauge": { value: 2 },
    });
    expect(counters).toMatchObject({
      "marathon.deployments.counter": { count: 1 },
      "marathon.deployments.dismissed.counter": { count: 0 },
      "marathon.mesos.offer-operations.launch.counter": { count: 2 },
      "marathon.mesos.task-updates.task-running.counter": { count: 2 },
      "marathon.mesos.task-updates.task-failed.counter": { count: 0 },
    });
    // The names that the first Mesolite release used.
    expect(gauges["marathon.uptime.seconds.gauge"]).toEqual({ value: 10 });
    expect(counters["marathon.deployments.started.counter"]).toEqual({ count: 1 });
  });

  it("an app with one fixed and one dynamic port starts", () => {
    const c = cluster();
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { ports: [31_005, 0], requirePorts: true }));
    c.advance(20_000);
    const [task] = c.http("GET", "/v2/apps//a/tasks").json.tasks;
    expect([task.state, task.ports[0], task.ports.length]).toEqual(["TASK_RUNNING", 31_005, 2]);
  });

  it("an app with two command checks is healthy if the first one passes", () => {
    const c = cluster();
    const check = { protocol: "COMMAND", command: { value: "true" } };
    c.http("POST", "/v2/apps", sleepApp("/a", 1, { healthChecks: [check, check] }));
    c.advance(20_000);
    const [task] = c.http("GET", "/v2/apps//a/tasks").json.tasks;
    c.update(task.id, "TASK_RUNNING", { healthy: true });
    expect(c.http("GET", "/v2/deployments").json).toEqual([]);
  });

  it("a no-op change is not logged", () => {
    const c = cluster();
    c.http("POST", "/v2/apps", sleepApp("/a", 0));
    const before = c.logs.length;
    expect(c.http("PUT", "/v2/apps//a", { instances: 0 }).json.deploymentId).toEqual(expect.any(String));
    expect(c.logs.slice(before)).toEqual([]);
  });
});
