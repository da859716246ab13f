import { expect, test } from "vitest";
import { heldByOthers, holdersOf } from "../src/runspec/app/external-volumes.ts";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";

const holding = (id: string, external: object = {}, type = "DOCKER"): Record<string, unknown> => {
  const volume = { name: "ledger", provider: "dvdi", options: { "dvdi/driver": "rexray" }, ...external };
  const container = {
    type,
    ...(type === "DOCKER" && { docker: { image: "i" } }),
    volumes: [{ containerPath: "d", external: volume }],
  };
  return sleepApp(id, 1, { container });
};
const post = (c: FakeCluster, app: object) => c.http("POST", "/v2/apps", app);

test("only one app in the cluster may use a volume, unless all its users declare it shared", () => {
  const c = cluster();
  expect(post(c, holding("/a")).status).toBe(201);
  const refused = post(c, holding("/b"));
  expect([refused.status, refused.json.details]).toEqual([
    422,
    [
      {
        path: "/container/volumes(0)/external/name",
        errors: ['the volume ledger is already used by /a: set "shared" to true in both apps, or use another name'],
      },
    ],
  ]);
  expect(post(c, holding("/b", { name: "other" })).status).toBe(201);
  expect(post(c, holding("/c", { name: "both", shared: true })).status).toBe(201);
  expect(post(c, holding("/d", { name: "both", shared: true })).status).toBe(201);
  c.advance(60_000);
  expect(c.http("PUT", "/v2/apps//a", { cpus: 0.2 }).status).toBe(200);
  // If two apps in one request conflict, both are named.
  const group = c.http("POST", "/v2/groups", { id: "/g", apps: [holding("x", { name: "new" }), holding("y", { name: "new" })] });
  expect(group.json.details.map(({ path }: { path: string }) => path)).toEqual([
    "/apps(0)/container/volumes(0)/external/name",
    "/apps(1)/container/volumes(0)/external/name",
  ]);
});

test("apps that already use the same volume can still be changed in other ways", () => {
  const c = cluster();
  post(c, holding("/a"));
  const app = c.marathon.state.root.apps.get("/a")!;
  const holders = holdersOf([app, { ...app, id: "/b" }]);
  expect(heldByOthers(app, app, holders, () => true)).toEqual([]);
  expect(heldByOthers(app, undefined, holders, () => true)).toHaveLength(1);
});

test("the old instance stops before the new one mounts its volume", () => {
  const c = cluster();
  post(c, holding("/a"));
  c.advance(5_000);
  let max = 0;
  c.afterEach = () => void (max = Math.max(max, c.running("/a").length));
  c.http("PUT", "/v2/apps//a", { cpus: 0.2 });
  c.advance(60_000);
  expect([max, c.running("/a").length]).toEqual([1, 1]);
});

test("passes a volume with all driver options to the Mesos containerizer of Apache Mesos agents", () => {
  const c = cluster(1, { enableFeatures: ["external_volumes"] });
  expect(post(c, holding("/a", { size: 5, options: { "dvdi/driver": "rexray", "dvdi/iops": "100" } }, "MESOS")).status).toBe(201);
  c.advance(5_000);
  const parameter = [
    { key: "iops", value: "100" },
    { key: "size", value: "5" },
  ];
  expect(c.running("/a")[0]?.info.container?.volumes).toMatchObject([
    {
      mode: "RW",
      container_path: "d",
      source: { docker_volume: { driver: "rexray", name: "ledger", driver_options: { parameter } } },
    },
  ]);
});
