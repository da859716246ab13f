/** A dry run reports the working instances that an update would stop without a replacement. */
import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { resident } from "./resident-app.ts";

function running(definition: object, agentCount = 1, path = "/v2/apps"): FakeCluster {
  const c = cluster(agentCount, { mesosRole: "apps", enableFeatures: ["secrets"], secretKeyId: "k" });
  expect(c.http("POST", path, definition).status).toBe(201);
  c.advance(30_000);
  return c;
}

const planOf = (c: FakeCluster, change: object) => c.http("PUT", "/v2/apps/db?dryRun=true", change).json.apps[0];
const on = (host: string) => ({ constraints: [["hostname", "IS", host]] });
const keeping = (minimumHealthCapacity: number) => ({ upgradeStrategy: { minimumHealthCapacity, maximumOverCapacity: 0 } });
const everywhere = { id: "/db", cmd: "x", cpus: 0.1, mem: 32, onEveryAgent: true };
const unique = { constraints: [["hostname", "UNIQUE"]] };

it.each<[string, number | undefined, object, object, number?]>([
  ["a database that must move", 1, resident("/db", 1, on("host-0")), on("host-1"), 2],
  [
    "a database that must move, and gets a second instance",
    1,
    resident("/db", 1, on("host-0")),
    { ...on("host-1"), instances: 2 },
    2,
  ],
  ["a database that outgrows its agent", 1, resident("/db"), { mem: 5000 }],
  ["three databases that outgrow their agents", 1, resident("/db", 3), { mem: 5000 }, 3],
  ["an app that stops half of its instances first", 2, sleepApp("/db", 4, keeping(0.5)), on("nowhere")],
  ["an app on every agent that outgrows them", 2, { ...everywhere, ...keeping(0) }, { mem: 5000 }, 2],
  ["an app on every agent that matches none", 2, everywhere, on("nowhere"), 2],
  ["an app on fewer agents", undefined, everywhere, on("host-0"), 2],
  ["a database that fills its agent", undefined, resident("/db", 1, { mem: 4096, ...unique }), { cmd: "new" }],
  ["a database that grows to fill its agent", undefined, resident("/db", 1, { mem: 3000 }), { mem: 4096 }],
  ["databases whose additional instances wait", undefined, resident("/db", 4, unique), { cmd: "new", instances: 6 }, 4],
  ["a suspended database", undefined, resident("/db"), { mem: 5000, instances: 0 }],
  [
    "an app that needs the resources of its old instance",
    undefined,
    sleepApp("/db", 1, { mem: 4096, ...keeping(0) }),
    { cmd: "new" },
  ],
  ["an app that starts its replacement first", undefined, sleepApp("/db"), on("nowhere")],
  ["an app that stops only its surplus", undefined, sleepApp("/db", 3), { ...on("nowhere"), instances: 1 }],
  ["a scale-up that does not fit", undefined, sleepApp("/db", 1, { mem: 3000 }), { instances: 2 }],
])("the outage of %s is %s", (_what, instances, definition, change, agentCount) => {
  expect(planOf(running(definition, agentCount), change).outage).toEqual(instances && { instances });
});

it("reports the outage of a pod", () => {
  const pod = (mem: number) => ({
    id: "/db",
    volumes: [{ name: "data", persistent: { size: 10 } }],
    containers: [{ name: "a", resources: { cpus: 0.1, mem }, exec: { command: { shell: "x" } } }],
  });
  const { apps } = running(pod(32), 1, "/v2/pods").http("PUT", "/v2/pods/db?dryRun=true", pod(5000)).json;
  expect(apps).toMatchObject([{ outage: { instances: 1 } }]);
});

it("reports no outage for an app that is already down", () => {
  const c = running(resident("/db"));
  c.http("PUT", "/v2/apps/db", { mem: 6000 });
  c.advance(30_000);
  expect(c.running("/db")).toEqual([]);
  const { waiting, outage } = planOf(c, { mem: 12_000 });
  expect([waiting, outage]).toEqual([1, undefined]);
});

it("names missing secrets only if they are the only cause", () => {
  const c = running(resident("/db"));
  const secret = { secrets: { key: { source: "db/key" } }, env: { KEY: { secret: "key" } } };
  expect(planOf(c, secret).outage).toEqual({ instances: 1, secrets: ["db/key"] });
  const { outage, causes } = planOf(c, { ...secret, mem: 5000 });
  expect([outage, causes[0].kind]).toEqual([{ instances: 1 }, "waitsForData"]);
});

it("reports whether old instances stop first", () => {
  expect([resident("/db"), sleepApp("/db")].map((app) => planOf(running(app), { cmd: "new" }).stopsFirst)).toEqual([
    true,
    undefined,
  ]);
});
