import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import { deploy, explained, hostsOf, job, listed, mount, on, user } from "./named-app.ts";
import { resident } from "./resident-app.ts";

test("apps, pods and jobs that start together share one volume", () => {
  const c = cluster();
  const containers = [
    {
      name: "a",
      resources: { cpus: 0.1, mem: 32 },
      exec: { command: { shell: "run" } },
      volumeMounts: [{ name: "m", mountPath: "m" }],
    },
  ];
  c.http("POST", "/v2/pods", { id: "/shop/pod", containers, volumes: [{ name: "m", named: { name: "media", size: 300 } }] });
  c.http("POST", "/v1/jobs", job("shop.report"));
  c.http("POST", "/v1/jobs/shop.report/runs");
  deploy(
    c,
    user("/shop/web", undefined, { instances: 3 }),
    user("/shop/x/y", [mount("../media", { size: 200 })], { spread: ["hostname"] }),
  );
  expect(hostsOf(c)).toEqual(Array(6).fill(listed(c)[0]?.host));
  expect(c.agents.flatMap(({ id }) => c.reservations.of(id))).toMatchObject([{ scalar: { value: 300 }, shared: {} }]);
  expect(listed(c, "?app=/shop/web")).toMatchObject([
    { name: "/shop/media", role: "shop", state: "in-use", usedBy: ["/shop/pod", "/shop/web", "/shop/x/y", "shop.report"] },
  ]);
});

test("connected volumes meet the constraints of a user that starts later, as the plan predicts", () => {
  const c = cluster();
  const later = { ...on("host-2"), dependencies: ["/shop/a", "/shop/b"] };
  const apps = [user("/shop/a", [mount("a")]), user("/shop/b", [mount("b")]), user("/shop/c", [mount("a"), mount("b")], later)];
  const plan = c.http("PUT", "/v2/apps?dryRun=true", apps);
  expect(plan.json.apps).toMatchObject(apps.map(() => ({ placement: [{ host: "host-2" }] })));
  deploy(c, ...apps);
  c.advance(12_000);
  expect(hostsOf(c)).toEqual(["host-2", "host-2", "host-2"]);
});

test.each([
  ["has room for all users", [0], ["host-1", "host-1"]],
  ["fits the first user, if none has room for all", [0, 1], ["host-0"]],
])("a volume is created on an agent that %s", (_, busy, hosts) => {
  const c = cluster(2);
  deploy(c, ...busy.map((i) => sleepApp(`/busy${i}`, 1, { cpus: 2, ...on(`host-${i}`) })));
  deploy(c, user("/shop/web", undefined, { cpus: 1.5, instances: 2 }));
  expect(hostsOf(c, "/shop/web")).toEqual(hosts);
});

test("a volume is created beside the persistent volume of one of its users", () => {
  const c = cluster();
  c.away.add("agent-0");
  deploy(c, resident("/shop/db"));
  c.away.clear();
  deploy(c, user("/shop/web"), user("/shop/db", [{ containerPath: "data", persistent: { size: 100 } }, mount("media")]));
  expect(hostsOf(c)).toEqual(["host-1", "host-1"]);
});

test("a gang creates its volume once, on an agent that fits all ranks", () => {
  const c = new FakeCluster(agents(2).map((agent, i) => ({ ...agent, cpus: 2 + i }))).start();
  c.http("POST", "/v1/jobs", job("shop.train", [mount("media", { size: 6_000 })], { gang: true, parallelism: 3 }));
  c.http("POST", "/v1/jobs/shop.train/runs");
  c.advance(12_000);
  expect(hostsOf(c)).toEqual(["host-1", "host-1", "host-1"]);
  expect(c.reservations.volumes()).toHaveLength(1);
});

test("a user that does not fit waits for the volume's agent, and requests room only there", () => {
  const c = cluster();
  deploy(c, user("/shop/web", undefined, { cpus: 3, ...on("host-1") }));
  const worker = user("/shop/worker", undefined, { cpus: 2 });
  const plan = c.http("POST", "/v2/apps?dryRun=true", worker);
  expect(plan.json.apps).toMatchObject([{ waiting: 1, agents: [{ host: "host-1" }] }]);
  deploy(c, worker);
  expect(explained(c, "/shop/worker")).toContain("only on host-1, which has the volume /shop/media");
  expect(c.http("GET", "/v2/apps/shop/worker/explain").json.agents).toMatchObject([{ host: "host-1" }]);
  expect(c.calls.findLast(({ request }) => request)?.request?.requests).toMatchObject([{ agent_ids: [{ value: "agent-1" }] }]);
});

test("a volume that fits no agent is reported as a lack of disk", () => {
  const c = cluster(1);
  deploy(c, user("/shop/web", [mount("media", { size: 20_000 })]));
  expect(c.http("GET", "/v2/apps/shop/web/explain").json.agents).toMatchObject([
    { mismatches: [{ reason: "InsufficientDisk", wanted: 20_000 }], changes: [{ resource: "disk", by: 10_000 }] },
  ]);
});

test("an agent with free GPUs runs the users of its volumes, but gets no new volume", () => {
  const c = cluster(1);
  deploy(c, user("/shop/db"));
  c.agents[0] = { ...c.agents[0]!, gpus: 1 };
  deploy(c, user("/shop/web"), user("/shop/other", [mount("other")]));
  expect([hostsOf(c, "/shop/web"), hostsOf(c, "/shop/other")]).toEqual([["host-0"], []]);
});
