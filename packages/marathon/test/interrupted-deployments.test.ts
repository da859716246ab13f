/** A kind of deployment. The tests interrupt deployments with a leader failover, another change, or the deletion of the app. */
import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

interface Kind {
  readonly name: string;
  /** Sets up the state before the change. */
  readonly before?: (c: FakeCluster) => void;
  readonly change: (c: FakeCluster) => void;
  /** The minimum number of `/a` tasks that must run at all times. */
  readonly minRunning?: number;
}

const two = (c: FakeCluster): void => void c.http("POST", "/v2/apps", sleepApp("/a", 2));
const data = { container: { type: "MESOS", volumes: [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }] } };
const pod = (shell: string, instances: number) => ({
  id: "/a",
  scaling: { kind: "fixed", instances },
  containers: [{ name: "main", exec: { command: { shell } }, resources: { cpus: 0.1, mem: 32 } }],
});

const kinds: readonly Kind[] = [
  { name: "a new app", change: two },
  { name: "more instances", before: two, change: (c) => c.http("PUT", "/v2/apps//a", { instances: 4 }), minRunning: 2 },
  { name: "fewer instances", before: two, change: (c) => c.http("PUT", "/v2/apps//a", { instances: 1 }), minRunning: 1 },
  { name: "another command", before: two, change: (c) => c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" }), minRunning: 2 },
  { name: "a restart", before: two, change: (c) => c.http("POST", "/v2/apps//a/restart"), minRunning: 2 },
  {
    name: "an upgrade without over-capacity",
    before: (c) =>
      c.http("POST", "/v2/apps", sleepApp("/a", 2, { upgradeStrategy: { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 } })),
    change: (c) => c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" }),
    minRunning: 1,
  },
  { name: "the end of an app", before: two, change: (c) => c.http("DELETE", "/v2/apps//a") },
  {
    name: "a group with a dependency",
    change: (c) => c.http("PUT", "/v2/groups//g", { apps: [sleepApp("web", 1, { dependencies: ["db"] }), sleepApp("db", 1)] }),
  },
  {
    name: "a deployment that is rolled back",
    before: two,
    change: (c) => {
      const { deploymentId } = c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" }).json;
      c.advance(1500); // Instances of the new version are running by then.
      c.http("DELETE", `/v2/deployments/${deploymentId}`);
    },
    minRunning: 2,
  },
  {
    name: "a resident app",
    before: (c) => c.http("POST", "/v2/apps", sleepApp("/a", 2, data)),
    change: (c) => c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" }),
    minRunning: 1,
  },
  {
    name: "a pod",
    before: (c) => c.http("POST", "/v2/pods", pod("sleep 1000", 1)),
    change: (c) => c.http("PUT", "/v2/pods//a", pod("sleep 2000", 2)),
  },
  {
    name: "a canary that is promoted",
    before: (c) =>
      c.http("POST", "/v2/apps", sleepApp("/a", 2, { upgradeStrategy: { canary: { instances: 1, pauseSeconds: 5 } } })),
    change: (c) => c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" }),
    minRunning: 2,
  },
];

/** Summarizes the state after a deployment. */
function outcome(c: FakeCluster): unknown {
  const tasks = c.running().map(({ info }) => `${info.name}: ${info.command?.value}`);
  const apps = c
    .http("GET", "/v2/apps")
    .json.apps.map(({ id, cmd, instances }: Json) => `${id}: ${instances} of ${cmd}`)
    .toSorted();
  return {
    tasks: tasks.toSorted(),
    apps,
    deployments: c.http("GET", "/v2/deployments").json,
    volumes: c.reservations.volumes().length,
  };
}

/**
 * @param takeoverAt the step at which a new leader takes over, counting only steps that sent a call or published an event; 0
 * means never
 * @returns the number of such steps
 */
function deploy(
  { before, change, minRunning = 0 }: Kind,
  takeoverAt: number,
): { readonly c: FakeCluster; readonly moments: number } {
  const c = cluster(3);
  before?.(c);
  c.advance(40_000);
  let [moments, outputs] = [0, c.calls.length + c.published.length];
  c.afterEach = () => {
    expect(c.running("/a").length).toBeGreaterThanOrEqual(minRunning);
    const saying = c.calls.length + c.published.length;
    if (saying === outputs) return;
    outputs = saying;
    if (++moments === takeoverAt) c.restart(takeoverAt + 1);
  };
  c.obeysKills = false; // Tasks are slow to stop.
  change(c);
  c.advance(3000);
  c.obeysKills = true;
  c.advance(120_000);
  c.afterEach = () => {};
  return { c, moments };
}

it.each(kinds.map((kind) => [kind.name, kind] as const))(
  "%s has the same outcome whenever a new leader takes over",
  (_name, kind) => {
    const { c, moments } = deploy(kind, 0);
    const expected = outcome(c);
    expect(expected).toMatchObject({ deployments: [] });
    expect(moments).toBeGreaterThan(2);
    for (let at = 1; at <= moments; at++) expect([at, outcome(deploy(kind, at).c)]).toEqual([at, expected]);
  },
);

it("of two concurrent changes, the second gets a conflict that names the first, or replaces it if forced", () => {
  const c = cluster(3);
  two(c);
  c.advance(10_000);
  const first = c.http("PUT", "/v2/apps//a", { cmd: "sleep 2000" }).json;
  const second = c.http("PUT", "/v2/apps//a", { instances: 3 });
  expect([second.status, second.json.deployments]).toEqual([409, [{ id: first.deploymentId }]]);
  expect(c.http("PUT", "/v2/apps//a?force=true", { instances: 3 }).status).toBe(200);
  c.advance(60_000);
  expect(outcome(c)).toMatchObject({ apps: ["/a: 3 of sleep 2000"], tasks: Array.from({ length: 3 }, () => "a: sleep 2000") });
});

it.each(["new", "growing", "replaced", "shrinking"])("an app that is deleted while it is %s leaves nothing behind", (state) => {
  const c = cluster(3);
  if (state !== "new") two(c);
  c.advance(10_000);
  c.obeysKills = false;
  c.outcome = () => ["TASK_STAGING"];
  if (state === "new") two(c);
  else c.http("PUT", "/v2/apps//a", state === "replaced" ? { cmd: "sleep 2000" } : { instances: state === "growing" ? 4 : 1 });
  c.advance(2000);
  expect(c.http("GET", "/v2/deployments").json).toHaveLength(1);
  expect(c.http("DELETE", "/v2/apps//a?force=false").status).toBe(409);
  expect(c.http("DELETE", "/v2/apps//a").status).toBe(200);
  c.obeysKills = true;
  c.advance(60_000);
  const live = [...c.tasks.values()].filter((task) => task.state !== "TASK_KILLED");
  expect([outcome(c), live]).toEqual([{ tasks: [], apps: [], deployments: [], volumes: 0 }, []]);
  expect([...c.store.keys()].filter((key) => /^(instances|deployments)\//.test(key))).toEqual([]);
});
