import type { Plan } from "@mesolite/api";
import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import { deploy, job, listed, mount, taskOf, user } from "./named-app.ts";
import { places, resident } from "./resident-app.ts";

const service = { labels: { MESOLITE_COMPOSE_SERVICE: "any" } };
const queue = resident("/team/shop/queue", 1, service);
const db = user("/team/shop/db", [mount("rows"), mount("media"), mount("dumps"), mount("/team/common")], service);
const owners = (volumes: readonly { appId: string }[]): string[] => volumes.map(({ appId }) => appId).toSorted();

function shop(): FakeCluster {
  const c = cluster(2);
  deploy(c, queue, db, user("/team/blog", [mount("/team/shop/media")]));
  expect(c.http("POST", "/v1/jobs", job("team.shop.dump", [mount("dumps")])).status).toBe(201);
  return c;
}

function remove(c: FakeCluster, target: string): string[] {
  const plan: Plan = c.http("DELETE", `${target}&dryRun=true`).json;
  expect(c.http("DELETE", target).status).toBe(200);
  c.advance(30_000);
  return owners(plan.apps.flatMap(({ volumes = [] }) => volumes));
}

test.each(["groups/team/shop", "groups/team", "apps/team/shop/queue"])(
  "a service has its data a month after DELETE of %s",
  (path) => {
    const c = shop();
    const before = places(c, "/team/shop/queue");
    expect(remove(c, `/v2/${path}?force=true`)).toEqual([]);
    c.restart();
    c.nowMs += 31 * 24 * 3600_000;
    c.advance(30_000);
    deploy(c, queue);
    expect(places(c, "/team/shop/queue")).toEqual(before);
  },
);

test.each([
  ["groups/team/shop", ["/team/shop/queue", "/team/shop/rows"]],
  ["apps/team/shop/db", ["/team/shop/rows"]],
  ["apps/team/shop/queue", ["/team/shop/queue"]],
])("deleteVolumes on %s destroys only what nothing else uses", (path, deleted) => {
  const c = shop();
  const others = owners(listed(c)).filter((id) => !deleted.includes(id));
  expect(remove(c, `/v2/${path}?deleteVolumes=true`)).toEqual(deleted);
  expect([owners(listed(c)), c.reservations.volumes().length]).toEqual([others, others.length]);
});

test("deleteVolumes includes the data of services that were removed earlier", () => {
  const c = shop();
  remove(c, "/v2/apps/team/shop/queue?force=true");
  expect(remove(c, "/v2/groups/team/shop?deleteVolumes=true")).toContain("/team/shop/queue");
  expect(c.reservations.volumes()).toHaveLength(3);
});

test("a named volume is destroyed only after its task has stopped", () => {
  const c = shop();
  const task = taskOf(c, "/team/shop/db");
  c.obeysKills = false;
  remove(c, "/v2/apps/team/shop/db?deleteVolumes=true");
  c.restart();
  c.advance(120_000);
  expect(c.reservations.volumes()).toHaveLength(5);
  c.update(task, "TASK_KILLED");
  c.advance(15_000);
  expect(c.reservations.volumes()).toHaveLength(4);
});

test("deleteVolumes changes nothing while an operation uses a volume", () => {
  const c = shop();
  expect(c.http("POST", "/v2/volume-operations", { kind: "move", target: "/team/shop/queue" }).status).toBe(201);
  expect(c.http("DELETE", "/v2/groups/team/shop?deleteVolumes=true").json.code).toBe("inUse");
  expect(c.http("GET", "/v2/apps/team/shop/queue").status).toBe(200);
});
