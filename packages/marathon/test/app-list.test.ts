import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { sleepApp } from "./fake-cluster.ts";

it("the app list matches each app's own response, whatever changed since the previous list", () => {
  const c = cluster();
  const apps = [
    sleepApp("/web", 2),
    { ...sleepApp("/everywhere"), instances: undefined, onEveryAgent: true },
    sleepApp("/large", 0, { labels: { text: "x".repeat(20_000) } }),
  ];
  for (const app of apps) expect(c.http("POST", "/v2/apps", app).status).toBe(201);
  const ids = ["/web", "/everywhere", "/large"];
  const compare = (): void => {
    const { json } = c.http("GET", "/v2/apps?embed=apps.tasks&embed=apps.lastTaskFailure");
    const alone = ids.map((id) => c.http("GET", `/v2/apps/${id}`).json.app);
    expect(json.apps.map((app: unknown) => JSON.stringify(app))).toEqual(alone.map((app) => JSON.stringify(app)));
  };
  compare();
  c.advance(1000);
  compare();
  expect(c.http("PUT", "/v2/apps//web", { instances: 3, labels: { a: "b" } }).status).toBe(200);
  compare();
  c.advance(60_000);
  compare();
  expect(c.http("GET", "/v2/apps//web").json.app).toMatchObject({ tasksRunning: 3, labels: { a: "b" } });
});

it("reports the number of unreachable instances with embed=unreachable", () => {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/web", 2, { unreachableStrategy: "disabled" }));
  c.advance(10_000);
  const [task] = c.running();
  c.update(task?.info.task_id.value ?? "", "TASK_UNREACHABLE");
  expect(c.http("GET", "/v2/apps?embed=unreachable").json.apps).toMatchObject([{ tasksRunning: 1, tasksUnreachable: 1 }]);
  expect(c.http("GET", "/v2/apps").json.apps[0]).not.toHaveProperty("tasksUnreachable");
});

it("the plain list of several blocks equals an uncached list after every change", () => {
  const c = cluster();
  const padded = (id: string, instances = 0) =>
    sleepApp(id, instances, { labels: { text: "x".repeat(8_000) }, unreachableStrategy: "disabled" });
  // A filter bypasses the blocks, and this one matches every app.
  const compare = (): void => expect(c.http("GET", "/v2/apps").json).toEqual(c.http("GET", "/v2/apps?id=/").json);
  const change = (method: "POST" | "PUT" | "DELETE", path: string, body?: object): void => {
    expect(c.http(method, path, body).status).toBeLessThan(300);
    compare();
    c.advance(10_000);
    compare();
  };
  compare();
  for (let i = 0; i < 20; i++) change("POST", "/v2/apps", padded(`/app-${i}`));
  change("PUT", "/v2/apps//app-10", { instances: 2 });
  c.update(c.running()[0]?.info.task_id.value ?? "", "TASK_UNREACHABLE");
  expect(c.http("GET", "/v2/apps").json.apps[10]).toMatchObject({ id: "/app-10", tasksRunning: 1 });
  change("PUT", "/v2/apps//app-1", { labels: {} });
  for (const i of [0, 19, 9]) change("DELETE", `/v2/apps//app-${i}`);
  change("PUT", "/v2/apps//app-5", { instances: 1, cpus: 1_000 });
  change("DELETE", `/v2/deployments/${c.http("GET", "/v2/apps//app-5").json.app.deployments[0].id}?force=true`);
});
