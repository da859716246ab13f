import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";

const web = { id: "/shop/web", cmd: "v1", cpus: 0.1, mem: 16 };

function send(c: FakeCluster, principal: string | undefined, method: string, path: string, body?: unknown): void {
  c.principal = principal;
  expect(c.http(method, path, body).status).toBeLessThan(300);
  c.advance(5_000);
}

const authorsAt = (c: FakeCluster, path: string): unknown[] =>
  c.http("GET", `${path}?embed=history`).json.history.map(({ principal }: { principal?: string }) => principal);
const authorKeys = (c: FakeCluster): string[] => [...c.store.keys()].filter((key) => key.startsWith("authors/"));

test("app, pod and group versions name their principals, also after a failover", () => {
  const c = cluster(2);
  send(c, "ann", "POST", "/v2/apps", web);
  send(c, undefined, "PATCH", "/v2/apps/shop/web", { instances: 2 });
  send(c, "bob", "PUT", "/v2/groups/shop", { scaleBy: 2 });
  const containers = [{ name: "main", resources: { cpus: 0.1, mem: 16 }, exec: { command: { shell: "run" } } }];
  send(c, "eve", "POST", "/v2/pods", { id: "/pod", containers });
  c.restart();
  expect(authorsAt(c, "/v2/apps/shop/web/versions")).toEqual(["bob", undefined, "ann"]);
  expect(authorsAt(c, "/v2/pods/pod::versions")).toEqual(["eve"]);
  expect(authorsAt(c, "/v2/groups/shop/versions")).toEqual(["bob", undefined, "ann"]);
  expect(authorsAt(c, "/v2/groups/versions")).toEqual(["eve", "bob", undefined, "ann"]);
});

test("the same definition from another principal is not a change", () => {
  const c = cluster(2);
  send(c, "ann", "PUT", "/v2/apps/shop/web", web);
  const [tasks, app] = [c.running("/shop/web"), c.http("GET", "/v2/apps/shop/web").json];
  send(c, "bob", "PUT", "/v2/apps/shop/web", web);
  expect([c.running("/shop/web"), c.http("GET", "/v2/apps/shop/web").json]).toEqual([tasks, app]);
  expect(authorsAt(c, "/v2/apps/shop/web/versions")).toEqual(["ann"]);
});

test("a principal is stored as long as one of its versions is", () => {
  const c = cluster(2, { zkMaxVersions: 3 });
  send(c, "ann", "POST", "/v2/apps", web);
  send(c, "bob", "POST", "/v2/apps", { ...web, id: "/busy" });
  for (let i = 0; i < 8; i++) {
    if (i === 4) c.restart();
    send(c, "bob", "PATCH", "/v2/apps/busy", { cmd: `v${i + 2}` });
  }
  expect(authorsAt(c, "/v2/apps/shop/web/versions")).toEqual(["ann"]);
  expect(authorKeys(c)).toHaveLength(4);
  send(c, "bob", "DELETE", "/v2/apps/shop/web");
  send(c, "bob", "DELETE", "/v2/apps/busy");
  expect(authorKeys(c)).toHaveLength(3);
});

test("the events of a request and of its deployment name the principal, also after a failover", () => {
  const c = cluster(2);
  const principalsOf = (type: string): unknown[] =>
    c.published.filter((one) => one.type === type).map(({ data }) => data.principal);
  send(c, "ann", "POST", "/v2/apps", { ...web, cpus: 1_000 });
  c.restart();
  expect(c.http("GET", "/v2/deployments?embed=waitsFor").json).toMatchObject([{ principal: "ann" }]);
  expect(c.http("GET", "/v2/deployments").json[0]).not.toHaveProperty("principal");
  send(c, "bob", "PUT", "/v2/apps/shop/web?force=true", web);
  send(c, "eve", "POST", "/v1/jobs", { id: "report", run: { cmd: "run", cpus: 0.1, mem: 32, disk: 0 } });
  send(c, "ann", "POST", "/v1/jobs/report/runs");
  expect(principalsOf("api_post_event")).toEqual(["ann", "bob"]);
  expect(principalsOf("group_change_success")).toEqual(["ann", "bob"]);
  expect([principalsOf("deployment_failed"), principalsOf("deployment_success")]).toEqual([["ann"], ["bob"]]);
  expect([principalsOf("job_created"), principalsOf("job_run_started")]).toEqual([["eve"], ["ann"]]);
  expect(new Set(principalsOf("instance_changed_event"))).toEqual(new Set([undefined]));
});
