/** `FakeCluster` checks every response against the OpenAPI document. These tests make sure that every route is checked. */
import { appFields, type AnySchema, coreOperations, podFields } from "@mesolite/api";
import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";
import { checkEvent, checkResponse } from "./openapi-contract.ts";
import { resident } from "./resident-app.ts";

const pod = {
  id: "/p",
  containers: [{ name: "main", exec: { command: { shell: "sleep 9" } }, resources: {} }],
  scaling: { kind: "fixed", instances: 2 },
};
const job = { id: "j", run: { cmd: "sleep 9" } };
const schedule = { id: "s", cron: "0 3 * * *" };

it("every route of the core returns a success that matches the document", () => {
  const c = cluster(3, { takesCallbacks: true });
  const succeeded = new Set<string | undefined>();
  const send = (method: string, target: string, body?: unknown): Json => {
    const { status, text, json } = c.http(method, target, body);
    expect([method, target, status < 300 || text]).toEqual([method, target, true]);
    succeeded.add(checkResponse({ method, target, status, text, contentType: json ? "application/json" : "text/plain" }));
    c.advance(10_000);
    return json;
  };
  const get = (...targets: readonly string[]): void => targets.forEach((target) => void send("GET", target));
  const change = (method: string, target: string, body?: unknown): Json => {
    send(method, `${target}?dryRun=true`, body);
    return send(method, target, body);
  };

  get("/ping", "/metrics", "/metrics/prometheus", "/v1/metrics", "/v2/info", "/info", "/v2/leader", "/leader", "/v2/plugins");
  get("/v2/openapi.json", "/v2/schemas/app");
  for (const method of ["POST", "GET", "DELETE"]) send(method, "/v2/eventSubscriptions?callbackUrl=http://localhost/hook");

  c.dispatch({
    kind: "certificatesChecked",
    changed: [{ host: "a.example.com", services: ["/g/a"], status: "pending" }],
    removed: [],
  });
  get("/v2/certificates");
  send("DELETE", "/v2/certificates/a.example.com/delay");

  const { version } = change("POST", "/v2/apps", sleepApp("/g/a", 3, { healthChecks: [{ intervalSeconds: 1 }] }));
  change("PUT", "/v2/apps", [{ id: "/g/a", mem: 20 }]);
  change("PATCH", "/v2/apps", [{ id: "/g/a", mem: 21 }]);
  change("PATCH", "/v2/apps/g/a", { mem: 22 });
  change("POST", "/v2/apps/g/a/restart");
  send("POST", `/v2/apps/g/a/rollback?version=${version}`);
  get(
    "/v2/apps?embed=apps.failures&embed=apps.taskStats&embed=apps.unreachable&embed=apps.readiness",
    "/v2/apps/g/a",
    "/v2/apps/g/*",
  );
  get("/v2/apps/g/a/versions?embed=history", `/v2/apps/g/a/versions/${version}`, "/v2/apps/g/a/explain", "/v2/tasks");
  const { tasks } = send("GET", "/v2/apps/g/a/tasks");
  send("DELETE", `/v2/apps/g/a/tasks/${tasks[0].id}`);
  send("POST", "/v2/tasks/delete?scale=true", { ids: [tasks[1].id] });
  send("DELETE", "/v2/apps/g/a/tasks");

  const { version: podVersion } = change("POST", "/v2/pods", pod);
  change("PUT", "/v2/pods/p", { ...pod, labels: { a: "b" } });
  change("POST", "/v2/pods/p/restart");
  send("POST", `/v2/pods/p/rollback?version=${podVersion}`);
  get("/v2/pods", "/v2/pods/p", "/v2/pods/::status", "/v2/pods/p::versions", `/v2/pods/p::versions/${podVersion}`);
  const { instances } = send("GET", "/v2/pods/p::status");
  send("DELETE", `/v2/pods/p::instances/${instances[0].id}`);
  send("DELETE", "/v2/pods/p::instances", [instances[1].id]);

  change("POST", "/v2/groups", { id: "/h" });
  change("POST", "/v2/groups/h", { id: "i" });
  change("PUT", "/v2/groups/h", { apps: [sleepApp("b")] });
  change("PUT", "/v2/groups", { id: "/k" });
  change("PATCH", "/v2/groups/k", { enforceRole: true });
  get("/v2/groups", "/v2/groups/g", "/v2/groups/apps", "/v2/groups/g/apps", "/v2/groups/versions", "/v2/groups/g/versions");
  get(`/v2/groups/versions/${version}`, `/v2/groups/g/versions/${version}`);
  change("POST", "/v2/apply", [resident("/db"), pod]);
  change("DELETE", "/v2/groups/h");
  get(
    "/v2/history",
    "/v2/history?app=/g/a",
    "/v2/apps?embed=restarts&embed=rollout",
    "/v2/pods/p::status?embed=restarts&embed=rollout",
  );
  change("DELETE", "/v2/pods/p");

  const { deploymentId } = change("PUT", "/v2/apps/huge", sleepApp("/huge", 1, { cpus: 100 }));
  get("/v2/deployments?embed=waitsFor", "/v2/queue?embed=lastUnusedOffers", "/v2/apps/huge/explain");
  send("DELETE", "/v2/queue/huge/delay");
  send("POST", `/v2/deployments/${deploymentId}/promote`);
  change("DELETE", `/v2/deployments/${deploymentId}`);

  send("PUT", "/v2/apps/db", { expose: { host: "db.example.com" } });
  get("/v2/apps::summary");
  send("POST", "/v2/services::plan", { group: "/g", ports: [{ appId: "/g/a", port: "dns", listen: "53/udp" }] });
  get("/v2/kept-images", "/v2/networks", "/v2/services", "/v2/services/db", "/v2/services::watchers");
  send("PUT", "/v2/apps/db", { instances: 0 });
  const [move] = send("POST", "/v2/volume-operations", { kind: "move", target: "/db" }).operations;
  get("/v2/volume-operations?target=/db", `/v2/volume-operations/${move.id}`, "/v2/volume-backups?target=/db");
  send("DELETE", `/v2/volume-operations/${move.id}`);
  c.advance(10_000);
  change("PUT", `/v2/volumes/${move.volumeIds[0]}/size`, { sizeMiB: 200 });
  change("DELETE", `/v2/volumes/${send("GET", "/v2/volumes").volumes[0].id}`);
  change("DELETE", "/v2/apps/db");
  change("POST", "/v2/rebalance", send("GET", "/v2/rebalance/plan"));
  get("/v2/rebalance");
  send("DELETE", "/v2/rebalance");
  change("PUT", "/v2/evacuations/agent-0", {});
  get("/v2/evacuations", "/v2/evacuations/agent-0");
  send("DELETE", "/v2/evacuations/agent-0");
  send("PUT", "/v2/secrets/a/b", { value: "x" });
  get("/v2/secrets");
  send("DELETE", "/v2/secrets/a/b");
  get("/v2/earlier-values");
  for (const action of ["restore", "destroy"]) send("POST", `/v2/earlier-values/${action}`, { names: ["a/b"] });

  change("POST", "/v1/jobs", job);
  change("PUT", "/v1/jobs/j", { ...job, description: "x" });
  send("POST", "/v1/jobs/j/schedules", schedule);
  send("PUT", "/v1/jobs/j/schedules/s", schedule);
  const run = send("POST", "/v1/jobs/j/runs");
  change("POST", "/v0/scheduled-jobs", { id: "k", run: { cmd: "x", cpus: 100 }, schedules: [schedule] });
  change("PUT", "/v0/scheduled-jobs/k", { run: { cmd: "y", cpus: 100 } });
  send("POST", "/v1/jobs/k/runs");
  get(
    "/v1/queue",
    "/v1/jobs/j/runs",
    `/v1/jobs/j/runs/${run.id}`,
    "/v1/jobs/j/schedules",
    "/v1/jobs/j/schedules/s",
    "/v1/jobs/k/explain",
  );
  change("POST", "/v1/runs", { ...job, id: "once" });
  send("PUT", `/v1/jobs/j/runs/${run.id}/priority`, { priority: 1 });
  get("/v1/runs");
  send("POST", `/v1/jobs/j/runs/${run.id}/actions/stop`);
  get("/v1/jobs?embed=activeRuns,history,historySummary", "/v1/jobs/j");
  send("DELETE", "/v1/jobs/j/schedules/s");
  send("DELETE", "/v1/jobs/j");
  change("DELETE", "/v2/groups");
  const labels = { MESOLITE_COMPOSE_SERVICE: "a" };
  send("POST", "/v2/releases", { definitions: [{ id: "/released", apps: [{ id: "a", cmd: "a", instances: 0, labels }] }] });
  send("GET", "/v2/releases/released");
  send("POST", "/v2/releases/released/rollback?to=1");
  for (const action of ["stop", "start", "restart"]) change("POST", `/v2/projects/released/${action}`);
  send("POST", "/v2/variables/released", { set: { A: "1" } });
  get("/v2/projects", "/v2/projects/released", "/v2/variables/released");
  send("PUT", "/v2/projects/released/protection", { branch: "main" });
  send("DELETE", "/v2/projects/released/protection");
  send("DELETE", "/v2/leader");

  expect(Object.keys(coreOperations).filter((id) => !succeeded.has(id))).toEqual([]);
});

it("every route of the core returns documented errors for missing resources and bad bodies", () => {
  const c = cluster();
  const statuses = new Set<number>();
  for (const { method, path } of Object.values(coreOperations).filter((operation) => operation.path !== "/v2/leader")) {
    const bodies = method === "GET" ? [undefined] : [undefined, "{", [7], { id: 7 }, { id: "/A" }];
    for (const body of bodies) statuses.add(c.http(method, path.replace(/\{\w+\}/g, "none"), body).status);
  }
  expect([...statuses]).toEqual(expect.arrayContaining([400, 404, 422]));
});

describe("the check", () => {
  const exchange = {
    method: "GET",
    target: "/v2/leader",
    status: 200,
    contentType: "application/json",
    text: '{"leader":"a:1"}',
  };

  it.each([
    ["an undocumented route", { target: "/v2/new" }, "lacks this route"],
    ["an undocumented status", { status: 201 }, "lacks this status"],
    ["an undocumented media type", { contentType: "text/html" }, "lacks the media type"],
    ["an undocumented field", { text: '{"leader":"a:1","more":1}' }, "additional properties"],
    ["a missing field", { text: "{}" }, "required property 'leader'"],
    ["an error without a code", { status: 403, text: '{"message":"x"}' }, "required property 'code'"],
    ["an undocumented code", { status: 403, text: '{"message":"x","code":"inUse"}' }, "lacks this code"],
  ])("rejects %s", (_, change, message) => {
    expect(checkResponse(exchange)).toBe("getLeader");
    expect(() => checkResponse({ ...exchange, ...change })).toThrow(message);
  });

  it("rejects an event with a missing field", () => {
    expect(() => checkEvent({ eventType: "job_created", timestamp: "" })).toThrow("jobId");
  });
});

/** Returns the path, the stored value and the documented default of each field that was omitted and has a constant default. */
function* omittedFields(schema: AnySchema, sent: Json, stored: Json, path = ""): Generator<readonly [string, unknown, unknown]> {
  const { shape } = schema;
  if (shape.type === "union") for (const option of shape.options) yield* omittedFields(option, sent, stored, path);
  if (shape.type === "array" && sent.length > 0) yield* omittedFields(shape.items, sent[0], stored[0], path);
  if (shape.type !== "object") return;
  for (const [name, field] of Object.entries(shape.fields)) {
    const documented = field.annotations.default;
    // Responses omit some empty lists and maps.
    const isEmpty = /^(\[\]|\{\})$/.test(JSON.stringify(documented));
    if (sent[name] !== undefined) yield* omittedFields(field, sent[name], stored[name], `${path}/${name}`);
    else if (documented !== undefined && !isEmpty) yield [`${path}/${name}`, stored[name], documented];
  }
}

it.each<[string, AnySchema, object, number]>([
  [
    "/v2/apps",
    appFields,
    {
      id: "/host",
      cmd: "x",
      executorResources: {},
      fetch: [{ uri: "/x" }],
      portDefinitions: [{ name: "http-api", port: 10_001 }],
      healthChecks: [{}],
      check: { http: {} },
      readinessChecks: [{}],
      unreachableStrategy: {},
    },
    39,
  ],
  [
    "/v2/apps",
    appFields,
    {
      id: "/db",
      networks: [{ name: "net" }],
      residency: {},
      container: {
        docker: { image: "x" },
        portMappings: [{ servicePort: 10_001 }],
        volumes: [{ containerPath: "d", persistent: { size: 1 } }],
      },
    },
    19,
  ],
  [
    "/v2/pods",
    podFields,
    { id: "/p", containers: pod.containers, executorResources: {}, scheduling: { unreachableStrategy: {} } },
    12,
  ],
])("POST %s fills in the documented defaults (%#)", (path, schema, sent, count) => {
  const fields = [...omittedFields(schema, sent, cluster().http("POST", path, sent).json)];
  expect(fields.map(([name, stored]) => [name, stored])).toEqual(fields.map(([name, , documented]) => [name, documented]));
  expect(fields.length).toBeGreaterThanOrEqual(count);
});
