import { labelsWith, layerDataLabel } from "@mesolite/base";
import { maxNotices, type NoticeReport } from "@mesolite/http-api";
import { expect, it } from "vitest";
import { appMetrics } from "../src/api/app-metrics.ts";
import { listNotices } from "../src/api/list-notices.ts";
import { runToCompletion } from "../src/slices.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

const report = (c: FakeCluster): NoticeReport => runToCompletion(listNotices(c.marathon.state, c.nowMs));
const listed = (c: FakeCluster): string[] => report(c).notices.map(({ kind, id, count }) => `${kind} ${id} ${count}`);

function change(c: FakeCluster, method: string, path: string, body?: unknown, waitMs = 11_000): void {
  expect(c.http(method, path, body).status).toBeLessThan(300);
  c.advance(waitMs);
}

function fail(c: FakeCluster, id?: string): void {
  for (const { info } of c.running(id)) c.update(info.task_id.value, "TASK_FAILED");
  c.advance(8000);
}

it("reports a waiting app after ten seconds, but not the other apps of its deployment", () => {
  const c = cluster();
  const apps = [
    sleepApp("/shop/db", 2, { constraints: [["rack", "IS", "none"]], user: "shop" }),
    sleepApp("/shop/cache"),
    sleepApp("/shop/web", 1, { dependencies: ["/shop/db"] }),
  ];
  change(c, "POST", "/v2/groups", { id: "/shop", apps }, 5000);
  expect(listed(c)).toEqual([]);
  c.advance(6000);
  expect(report(c).notices).toEqual([{ kind: "waiting", id: "/shop/db", count: 2, sinceMs: expect.any(Number), user: "shop" }]);
  change(c, "DELETE", "/v2/groups/shop?force=true");
  expect(listed(c)).toEqual([]);
});

it("reports a waiting pod, and a one-per-agent app that matches no agent", () => {
  const c = cluster();
  const container = { name: "main", user: "shop", exec: { command: { shell: "sleep 1" } }, resources: { cpus: 1000, mem: 32 } };
  change(c, "POST", "/v2/pods", { id: "/pair", containers: [container] });
  const nowhere = { instances: undefined, onEveryAgent: true, constraints: [["rack", "IS", "none"]] };
  change(c, "POST", "/v2/apps", sleepApp("/shipper", 1, nowhere), 60_000);
  expect(listed(c).toSorted()).toEqual(["waiting /pair 1", "waiting /shipper 0"]);
  expect(report(c).notices.find(({ id }) => id === "/pair")?.user).toBe("shop");
});

it("reports a crash loop before a canary, and no canary that promotes itself", () => {
  const c = cluster();
  for (const id of ["/manual", "/timed", "/web"]) change(c, "POST", "/v2/apps", sleepApp(id, 2, { backoffFactor: 1 }));
  change(c, "PUT", "/v2/apps/manual", { mem: 20, upgradeStrategy: { canary: { instances: 1 } } });
  change(c, "PUT", "/v2/apps/timed", { mem: 20, upgradeStrategy: { canary: { instances: 1, pauseSeconds: 600 } } });
  fail(c, "/web");
  fail(c, "/web");
  expect(listed(c)).toEqual(["crashing /web 4", "promotion /manual 0"]);
});

it("reports a deployment whose instances do not become healthy, and instances that are unhealthy", () => {
  const c = cluster();
  const healthChecks = [{ protocol: "COMMAND", command: { value: "true" }, maxConsecutiveFailures: 0 }];
  change(c, "POST", "/v2/apps", sleepApp("/web", 1, { healthChecks }));
  expect(listed(c)).toEqual([]);
  c.advance(15 * 60_000);
  expect(listed(c)).toEqual(["slowDeployment /web 0"]);
  for (const healthy of [true, false]) c.update(c.running()[0]?.info.task_id.value ?? "", "TASK_RUNNING", { healthy });
  expect(listed(c)).toEqual(["unhealthy /web 1"]);
});

it("reports a job whose last run failed, until a run succeeds", () => {
  const c = cluster();
  change(c, "POST", "/v1/jobs", { id: "prod.report", run: { cmd: "report", cpus: 0.1, mem: 32, disk: 0 } });
  change(c, "POST", "/v1/jobs/prod.report/runs");
  fail(c);
  expect(listed(c)).toEqual(["jobFailed prod.report 0"]);
  change(c, "POST", "/v1/jobs/prod.report/runs");
  c.update(c.running()[0]?.info.task_id.value ?? "", "TASK_FINISHED");
  expect(listed(c)).toEqual([]);
});

it("limits the number of notices", () => {
  const c = cluster();
  const apps = Array.from({ length: maxNotices + 2 }, (_, i) => sleepApp(`/big/a${i}`, 1, { cpus: 1000 }));
  change(c, "POST", "/v2/groups", { id: "/big", apps });
  expect([report(c).notices.length, report(c).omitted]).toEqual([maxNotices, 2]);
});

it("reports a failed release until the next one succeeds", () => {
  const c = cluster();
  const release = (cmd: string) =>
    change(c, "PUT", "/v2/groups/shop?force=true", { apps: [sleepApp("/shop/web", 1, { cmd })] }, 7_000);
  release("crash");
  fail(c);
  expect(report(c).notices).toContainEqual(
    expect.objectContaining({ kind: "releaseFailed", id: "/shop", cause: "/shop/web did not keep running" }),
  );
  release("serve");
  c.advance(120_000);
  expect(listed(c)).toEqual([]);
});

it("shows problems, apps and the secrets of certificates only to those who may view them", () => {
  const c = cluster();
  change(c, "POST", "/v2/apps", sleepApp("/shop/web", 2, { cpus: 999 }));
  const expiresAt = new Date(c.nowMs + 3 * 86_400_000).toISOString();
  c.marathon.state.certificates.statuses.set("id", {
    host: "example.com",
    secret: "shop/tls",
    services: ["/shop/web"],
    status: "valid",
    expiresAt,
  });
  expect(listed(c)).toEqual(["waiting /shop/web 2", "certificate /shop/web 3"]);
  const metrics = (isVisible: boolean) => [...appMetrics(c.marathon.state, c.nowMs, () => isVisible)].join("");
  expect(metrics(true)).toMatch(
    /wanted{app_id="\/shop\/web"} 2.*running{app_id="\/shop\/web"} 0.*{kind="waiting",id="\/shop\/web"} 1.*secret:shop\/tls/s,
  );
  expect(metrics(false)).not.toContain("shop");
  expect(runToCompletion(listNotices(c.marathon.state, c.nowMs, () => false)).notices).toEqual([]);
});

it.each([
  ["/v2/apps/shop/web", "releaseFailed /shop/web 0"],
  ["/v2/groups/shop", "releaseFailed /shop 2"],
])("reports an automatic rollback of %s once, until the next release succeeds", (path, notice) => {
  const c = cluster();
  const release = (cpus: number): void => {
    const app = sleepApp("/shop/web", 1, { cpus, upgradeStrategy: { deadlineSeconds: 60 } });
    change(c, "PUT", path, path.includes("groups") ? { apps: [app] } : app, 180_000);
  };
  release(0.1);
  release(999);
  expect([c.http("GET", "/v2/apps/shop/web").json.app.cpus, listed(c)]).toEqual([0.1, [notice]]);
  expect(report(c).notices[0]?.cause).toMatch(/deadline, and was rolled back|did not finish within 60 s/);
  release(0.2);
  expect(listed(c)).toEqual([]);
});

it("reports neither a rollback on request nor a failed one-off run", () => {
  const c = cluster();
  change(c, "POST", "/v1/runs", { id: "try", run: { cmd: "false", cpus: 0.1, mem: 32, disk: 0 } });
  fail(c);
  for (const cpus of [0.1, 999]) change(c, "PUT", "/v2/apps/web", sleepApp("/web", 1, { cpus }), 180_000);
  change(c, "DELETE", `/v2/deployments/${c.http("GET", "/v2/deployments").json[0].id}`);
  expect(listed(c)).toEqual([]);
});

it("escapes the labels of metrics", () => {
  const { marathon, nowMs } = cluster();
  marathon.state.certificates.statuses.set("id", { host: 'a"', secret: "b\n", services: ["/c\\"], status: "failed" });
  const text = [...appMetrics(marathon.state, nowMs, () => true)].join("");
  for (const labels of [String.raw`id="/c\\"}`, String.raw`{host="a\"",source="secret:b\n"}`]) expect(text).toContain(labels);
});

it.each([
  ["a Compose service", labelsWith({ composeService: "web" }), true],
  ["another app", {}, undefined],
])("reports %s without a healthy instance, and whether its port stays open", (_, labels, isOpen) => {
  const c = cluster();
  const healthChecks = [{ protocol: "COMMAND", command: { value: "curl" }, keepUntilHealthy: true }];
  change(c, "POST", "/v2/apps", sleepApp("/web", 1, { labels, healthChecks, expose: { listenPort: 7090 } }));
  c.update(c.running()[0]!.info.task_id.value, "TASK_RUNNING", { healthy: false });
  expect(listed(c)).toEqual(["unhealthy /web 1"]);
  expect(c.http("GET", "/v2/services/web").text.includes('"isFallback":true')).toBe(isOpen === true);
  const { trafficProblems } = c.http("GET", "/v2/apps/web/explain").json;
  expect(trafficProblems.find(({ code }) => code === "noServingInstance").usesFallback).toBe(isOpen);
});

it("names the directory with data outside volumes, also after a failover, until the data or the task is gone", () => {
  const c = cluster();
  change(c, "POST", "/v2/apps", sleepApp("/web", 1, { labels: labelsWith({ composeService: "web" }) }));
  const found = (value: string): void =>
    c.update(c.running()[0]!.info.task_id.value, "TASK_RUNNING", { labels: { labels: [{ key: layerDataLabel, value }] } });
  found("/srv/uploads");
  c.restart();
  expect(report(c).notices).toEqual([{ kind: "dataOutsideVolumes", id: "/web", count: 0, path: "/srv/uploads" }]);
  expect(c.http("GET", "/v2/apps/web/explain").text).toContain("data accumulates in /srv/uploads");
  found("");
  expect(listed(c)).toEqual([]);
  found("/srv/uploads");
  fail(c);
  expect(listed(c)).toEqual([]);
});
