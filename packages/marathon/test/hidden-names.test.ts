/** Responses and events do not name apps, pods or jobs that the caller may not view. */
import { expect, it } from "vitest";
import { receivesEvent } from "../src/events/event-types.ts";
import { viewOf } from "../src/permissions/permissions.ts";
import { sleepApp } from "./fake-cluster.ts";
import { allow, teamRules, teams, type Teams } from "./teams.ts";

const hidden = "/ops/takeover";
const job = (id: string, ...parents: string[]) => ({
  id,
  dependencies: parents.map((parent) => ({ id: parent })),
  run: { cmd: "true", cpus: 0.1, mem: 32 },
});
const external = { name: "data", provider: "dvdi", options: { "dvdi/driver": "local" } };
const withVolume = { container: { docker: { image: "db" }, volumes: [{ containerPath: "/data", mode: "RW", external }] } };

const receivedBy = (c: Teams["c"], principal: string) =>
  c.published.filter((event) => receivesEvent(event, viewOf(c.marathon.state, { principal }), principal));

function withHiddenApp(members?: object): Teams {
  const t = teams(members);
  expect(t.olga("PUT", "/v2/apps", [sleepApp("/eng/web"), sleepApp(hidden, 1, withVolume)]).status).toBe(200);
  t.c.advance(20_000);
  return t;
}

it("errors for changes to groups and deployments do not name them", () => {
  const { ann, olga } = withHiddenApp();
  const { version } = olga("GET", "/v2/groups").json;
  const apps = ["/eng/web", hidden].map((id) => ({ id, cpus: 100 }));
  const { deploymentId } = olga("PATCH", "/v2/apps", apps).json;
  const requests: [string, string, unknown?][] = [
    ["DELETE", "/v2/groups/ops?dryRun=true"],
    ["DELETE", "/v2/groups?force=true"],
    ["PUT", "/v2/groups/ops", { scaleBy: 1 }],
    ["PUT", "/v2/groups/ops", { scaleBy: 3 }],
    ["PUT", "/v2/groups/ops", { apps: [] }],
    ["PUT", "/v2/groups/ops", { version }],
    ["POST", "/v2/apply", [{ id: "/ops", apps: [] }]],
    ["PATCH", "/v2/apps/eng/web?force=true", { cpus: 0.1 }],
    ["DELETE", `/v2/deployments/${deploymentId}`],
    ["DELETE", `/v2/deployments/${deploymentId}?force=true`],
    ["POST", `/v2/deployments/${deploymentId}/promote`],
  ];
  for (const [method, path, body] of requests) {
    const { status, text } = ann(method, path, body);
    expect([path, status, text]).toEqual([path, 403, expect.not.stringContaining("takeover")]);
  }
});

it("a client without permission gets 403 before any other error that depends on the stored definition", () => {
  const { ann, olga } = withHiddenApp();
  olga("POST", "/v1/jobs", job("ops.payroll"));
  const requests: [string, string, unknown][] = [
    ["PATCH", "/v2/apps", [{ id: hidden, instances: 2 }]],
    ["PATCH", "/v2/apps", [{ id: "/ops/none", instances: 2 }]],
    ["POST", "/v2/apply", [{ id: hidden, containers: [{ name: "a", resources: {} }] }]],
    ["POST", "/v1/jobs", job("ops.payroll")],
    ["PUT", "/v1/jobs/ops.none", job("ops.none")],
  ];
  for (const [method, path, body] of requests) expect(ann(method, path, body).status, JSON.stringify(body)).toBe(403);
});

it("dry runs and validation errors leave them out, even if the client may change them", () => {
  const { ann } = withHiddenApp({ update_apps: [allow("ann", "/", "/%"), ...teamRules] });
  const plan = ann("PUT", "/v2/groups?dryRun=true", { scaleBy: 0 });
  expect(plan.json.apps).toMatchObject([{ id: "/eng/web" }]);
  expect(plan.text).not.toContain("takeover");
  for (const { status, text } of [
    ann("PUT", "/v2/groups", { scaleBy: 2 }),
    ann("POST", "/v2/apps", sleepApp("/eng/db", 1, withVolume)),
  ])
    expect([status, text]).toEqual([422, expect.not.stringContaining("takeover")]);
});

it("an explanation does not name the app that a deployment waits for", () => {
  const { c, ann, olga } = withHiddenApp();
  olga("PATCH", "/v2/apps", [
    { id: hidden, cpus: 100 },
    { id: "/eng/web", cmd: "sleep 1", dependencies: ["/ops"] },
  ]);
  c.advance(5_000);
  expect(olga("GET", "/v2/apps/eng/web/explain").text).toContain(hidden);
  const { text } = ann("GET", "/v2/apps/eng/web/explain");
  expect(text).toContain("is waiting for apps that you may not view");
  expect(text).not.toContain("takeover");
});

it("the event for a rejected change does not name them", () => {
  const { c, otto } = withHiddenApp({ delete_apps: [] });
  expect(otto("DELETE", "/v2/groups/ops").json.message).toContain(hidden);
  const failed = c.published.filter(({ type }) => type === "group_change_failed");
  expect([failed.length, JSON.stringify(failed)]).toEqual([1, expect.not.stringContaining("takeover")]);
  expect(JSON.stringify(receivedBy(c, "ann"))).not.toContain("takeover");
});

it("events and the history of the root group name no user, address or callback of another team", () => {
  const everyone = [{ principals: { type: "ANY" }, parts: { values: ["events"] } }];
  const { c, ann, otto, olga } = teams({ view_marathon: everyone, update_marathon: everyone });
  olga("POST", "/v2/groups", { id: "/", groups: [{ id: "/eng" }, { id: "/ops" }] });
  olga("POST", "/v2/eventSubscriptions?callbackUrl=http://127.0.0.1:1/hook");
  for (const [send, principal, team] of [
    [ann, "ann", "eng"],
    [otto, "otto", "ops"],
  ] as const) {
    c.dispatch({ kind: "eventStreamAttached", remoteAddress: `laptop-of-${principal}`, principal });
    expect(send("POST", "/v2/apps", sleepApp(`/${team}/web`)).status).toBe(201);
    expect(send("PUT", `/v2/apps/${team}/web`, { cpus: 0.2 }).status).toBe(409);
    c.advance(20_000);
    expect(send("POST", "/v2/groups", { id: `/${team}/empty` }).status).toBe(201);
    c.advance(20_000);
  }
  const history = (send) => send("GET", "/v2/groups/versions?embed=history").text;
  expect(JSON.stringify(receivedBy(c, "ann")) + history(ann)).not.toMatch(/otto|hook/);
  const own = receivedBy(c, "ann").filter(({ data }) => data.principal === "ann" || data.remoteAddress);
  expect(own.map(({ type }) => type)).toEqual(
    expect.arrayContaining(["event_stream_attached", "group_change_success", "group_change_failed", "deployment_success"]),
  );
  expect([history(ann), history(olga)]).toEqual([expect.stringContaining("ann"), expect.stringContaining("otto")]);
  expect(receivedBy(c, "olga")).toEqual(c.published);
  expect([ann, olga].map((send) => send("GET", "/v2/eventSubscriptions").status)).toEqual([403, 200]);
});

it("a callback receives all events, so adding one needs the permission to view all apps", () => {
  const { ann, olga } = teams({ update_marathon: [{ principals: { type: "ANY" }, parts: { values: ["events"] } }] });
  const path = "/v2/eventSubscriptions?callbackUrl=http://127.0.0.1:1/";
  expect([ann("POST", path).status, olga("POST", path).status]).toEqual([403, 200]);
});

it("a new dependency needs the permission to view its target, whether that exists or not", () => {
  const { ann, olga } = withHiddenApp();
  olga("POST", "/v1/jobs", job("ops.payroll"));
  for (const parent of ["ops.payroll", "ops.none"])
    for (const query of ["", "?dryRun=true"]) expect(ann("POST", `/v1/jobs${query}`, job("eng.after", parent)).status).toBe(403);
  for (const dependencies of [[hidden], ["/ops"], ["/ops/none"]]) {
    expect(ann("PATCH", "/v2/apps/eng/web", { dependencies }).status).toBe(403);
    expect(ann("POST", "/v2/groups", { id: "/eng/sub", dependencies }).status).toBe(403);
  }
  expect(ann("POST", "/v2/apps", sleepApp("/eng/last", 1, { dependencies: ["/eng"] })).status).toBe(201);
  olga("POST", "/v1/jobs", job("eng.after", "ops.payroll"));
  expect(ann("PUT", "/v1/jobs/eng.after", { ...job("eng.after", "ops.payroll"), description: "kept" }).status).toBe(200);
});

it("a dependent job blocks a deletion only for a client that can view it and remove the dependency", () => {
  const { ann, otto, olga } = teams({ view_apps: [allow("ann", "/ops/%"), ...teamRules] });
  otto("POST", "/v1/jobs", job("ops.payroll"));
  expect(ann("POST", "/v1/jobs", job("eng.after", "ops.payroll")).status).toBe(201);
  expect(olga("DELETE", "/v1/jobs/ops.payroll").status).toBe(409);
  expect(otto("DELETE", "/v1/jobs/ops.payroll").status).toBe(200);
  expect(ann("GET", "/v1/jobs/eng.after/explain").text).toContain("the dependency ops.payroll does not exist");
});
