/** The snapshot and log that Marathon of the first release stored must remain readable and keep their meaning. */
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeDisk, openEmbeddedStore } from "@mesolite/coordination";
import { expect, onTestFinished, test } from "vitest";
import { agents, FakeCluster } from "../../packages/marathon/test/fake-cluster.ts";

async function open(): Promise<FakeCluster> {
  const dir = await mkdtemp(join(tmpdir(), "mesolite-first-release-"));
  onTestFinished(() => rm(dir, { recursive: true }));
  await cp(new URL("first-release/marathon", import.meta.url), dir, { recursive: true });
  const store = await openEmbeddedStore({ disk: nodeDisk(), dir });
  const contents = await store.load();
  await store.close();
  const cluster = new FakeCluster(agents(2));
  cluster.nowMs = Date.UTC(2027, 0, 1);
  for (const [key, value] of contents) cluster.store.set(key, value);
  for (const key of contents.keys()) {
    const { task, appId } = key.startsWith("instances/") ? cluster.storedJson(key) : {};
    const name = appId?.split("/").filter(Boolean).reverse().join(".");
    if (task?.startedAtMs !== undefined)
      cluster.tasks.set(task.id, {
        info: { name, task_id: { value: task.id } },
        agent: cluster.agents[0],
        state: "TASK_RUNNING",
      });
  }
  return cluster.start();
}

test("apps, groups, versions and tasks are loaded", async () => {
  const cluster = await open();
  const { apps } = cluster.http("GET", "/v2/apps").json;
  expect(apps.map(({ id, instances, tasksRunning }) => `${id} ${tasksRunning}/${instances}`)).toEqual([
    "/archive 0/0",
    "/command 1/1",
    "/docker 0/0",
    "/failing 0/1",
    "/ready 0/0",
    "/required 1/1",
    "/shop/api 2/2",
    "/shop/db 1/1",
    "/team/one/a 1/1",
    "/volume 0/0",
    "/waiting 0/1",
    "/web 2/2",
  ]);
  expect(cluster.http("GET", "/v2/apps//web/versions").json.versions).toHaveLength(2);
  expect(cluster.http("GET", "/v2/groups//team").json.groups).toMatchObject([{ id: "/team/one", apps: [{ id: "/team/one/a" }] }]);
  expect(cluster.http("GET", "/v2/deployments").json).toMatchObject([{ affectedApps: ["/waiting"] }]);
});

test("every app can be scaled without restarting tasks", async () => {
  const cluster = await open();
  const scaled = cluster.http("GET", "/v2/apps").json.apps.map(({ id, instances, versionInfo }) => {
    const { status } = cluster.http("PUT", `/v2/apps/${id}?force=true`, { instances: instances === 0 ? 1 : 0 });
    const after = cluster.http("GET", `/v2/apps/${id}`).json.app.versionInfo;
    return `${id} ${status} ${after.lastConfigChangeAt === versionInfo.lastConfigChangeAt ? "scaled" : "restarted"}`;
  });
  expect(scaled.filter((line) => !line.endsWith(" 200 scaled"))).toEqual([]);
});
