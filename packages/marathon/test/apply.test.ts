import { describe, expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

const pod = (id: string) => ({
  id,
  containers: [{ name: "c", exec: { command: { shell: "x" } }, resources: { cpus: 0.1, mem: 32 } }],
});
const affected = (c: FakeCluster): string[][] =>
  c.http("GET", "/v2/deployments").json.map(({ affectedApps, affectedPods }: Json) => [...affectedApps, ...affectedPods].sort());

describe("POST /v2/apply", () => {
  it.each<[string, unknown[]]>([
    ["an invalid definition", [sleepApp("/a"), sleepApp("/b", 1, { cpus: "many" })]],
    ["an app whose id is the group of another", [sleepApp("/a"), sleepApp("/a/b")]],
    ["a cycle of dependencies", [sleepApp("/a", 1, { dependencies: ["/b"] }), sleepApp("/b", 1, { dependencies: ["/a"] })]],
    ["the same id twice", [sleepApp("/a"), [sleepApp("/a", 2)]]],
    ["an app and a pod with the same id", [sleepApp("/a"), pod("/a")]],
    ["an app that a group also lists", [sleepApp("/g/a"), { id: "/g", apps: [sleepApp("/g/a")] }]],
    ["no id", [sleepApp("/a"), { cmd: "x" }]],
    ["no object", [sleepApp("/a"), null]],
  ])("changes nothing if the list has %s", (_, definitions) => {
    const c = cluster(1);
    expect(c.http("POST", "/v2/apply", definitions).status).toBe(422);
    expect([c.http("GET", "/v2/apps").json.apps, c.http("GET", "/v2/pods").json]).toEqual([[], []]);
  });

  it("starts one deployment for definitions that depend on each other, and another for each of the rest", () => {
    const c = cluster(3);
    c.http("PUT", "/v2/apps", [sleepApp("/cache", 1, { dependencies: ["/data"] }), sleepApp("/shared")]);
    c.advance(30_000);
    c.outcome = () => ["TASK_STAGING"];
    const { json } = c.http("POST", "/v2/apply", [
      sleepApp("/web", 1, { dependencies: ["/cache", "/shared"] }),
      sleepApp("/other", 1, { dependencies: ["/shared"] }),
      { id: "/data", pods: [pod("/data/db")] },
      [sleepApp("/x"), sleepApp("/y")],
      sleepApp("/shared"),
    ]);
    c.advance(10_000);
    c.restart();
    expect(affected(c).sort()).toEqual([["/data/db", "/web"], ["/other"], ["/x", "/y"]]);
    const [web, other, data, list, unchanged] = json.deploymentIds;
    expect([web === data, new Set([web, other, list]).size, unchanged]).toEqual([true, 3, null]);
    expect([...c.tasks.values()].map(({ info }) => info.name)).not.toContain("web");
  });

  it("does not roll back a definition because an unrelated one misses its deadline", () => {
    const c = cluster(3);
    c.outcome = ({ command }) => (command?.value === "bad" ? ["TASK_FAILED"] : ["TASK_RUNNING"]);
    c.http("POST", "/v2/apply", [sleepApp("/a"), sleepApp("/b")]);
    c.advance(30_000);
    c.http("POST", "/v2/apply", [
      sleepApp("/a", 1, { cmd: "bad", upgradeStrategy: { deadlineSeconds: 60 } }),
      sleepApp("/b", 1, { cmd: "v2" }),
    ]);
    c.advance(100_000);
    expect(
      c
        .running()
        .map(({ info }) => info.command?.value)
        .sort(),
    ).toEqual(["sleep 1000", "v2"]);
  });

  it("uses one deployment if separate ones would exceed --max_running_deployments", () => {
    const c = cluster(1, { maxRunningDeployments: 2 });
    c.outcome = () => ["TASK_STAGING"];
    c.http(
      "POST",
      "/v2/apply",
      ["/a", "/b", "/c"].map((id) => sleepApp(id)),
    );
    expect(affected(c)).toEqual([["/a", "/b", "/c"]]);
  });

  it("keeps an app that is defined separately from its group", () => {
    const c = cluster(1);
    const definitions = [sleepApp("/g/own"), { id: "/g", apps: [sleepApp("/g/listed")] }];
    c.http("POST", "/v2/apply", definitions);
    c.advance(30_000);
    expect([c.running().length, c.http("POST", "/v2/apply?dryRun=true", definitions).json.apps]).toEqual([2, []]);
  });

  it("reports unknown fields and publishes the events of single requests", () => {
    const c = cluster(1);
    const { headers } = c.http("POST", "/v2/apply", [pod("/p"), sleepApp("/a", 1, { memory: 1 })]);
    expect(headers["Warning"]).toContain("unknown field /(1)/memory");
    expect(c.http("GET", "/v2/apps/a/explain").json.causes[0].kind).toBe("unknownField");
    expect(c.types()).toEqual(expect.arrayContaining(["pod_created_event", "api_post_event"]));
  });
});
