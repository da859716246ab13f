import { expect, it } from "vitest";
import { cluster } from "./cluster.ts";
import { type FakeCluster, sleepApp } from "./fake-cluster.ts";
import { teams } from "./teams.ts";

const summaries = (c: FakeCluster, query = "") => c.http("GET", `/v2/apps::summary${query}`).json.apps;

function pod(id: string, cpus: number): object {
  return { id, containers: [{ name: "main", resources: { cpus, mem: 32 }, exec: { command: { shell: "sleep 100" } } }] };
}

it("lists apps and pods with their state, and with the reason why one has never started", () => {
  const c = cluster();
  const apps = [
    sleepApp("/shop/web", 2, { dependencies: ["/shop/db"] }),
    sleepApp("/shop/db", 1, { cpus: 9999 }),
    sleepApp("/shopping", 2),
    sleepApp("/off", 0),
  ];
  expect(c.http("PUT", "/v2/apps", apps.slice(0, 2)).status).toBe(200);
  expect(c.http("PUT", "/v2/apps", apps.slice(2)).status).toBe(200);
  for (const one of [pod("/pods/small", 0.1), pod("/pods/large", 50)]) expect(c.http("POST", "/v2/pods", one).status).toBe(201);
  c.advance(20_000);
  const lines = summaries(c).map(({ id, kind, state, running, instances, reason = "-" }: Record<string, string>) =>
    [id, kind, state, `${running}/${instances}`, reason].join(" "),
  );
  expect(lines).toEqual([
    "/off app suspended 0/0 -",
    expect.stringMatching(/^\/pods\/large pod waiting 0\/1 no offer fits: not enough cpus \(needs 50/),
    "/pods/small pod running 1/1 -",
    expect.stringMatching(/^\/shop\/db app waiting 0\/1 no offer fits: not enough cpus \(needs 9999, offered [\d.]+\)$/),
    expect.stringMatching(/^\/shop\/web app waiting 0\/2 .*\/shop\/db/),
    "/shopping app running 2/2 -",
  ]);
  expect(summaries(c, "?app=/shop")).toMatchObject([{ id: "/shop/db" }, { id: "/shop/web" }]);
});

it("gives the last failure as the reason of a crashing app, also after a failover", () => {
  const c = cluster();
  c.http("POST", "/v2/apps", sleepApp("/web"));
  for (let i = 0; i < 4; i++) {
    c.advance(8_000);
    c.update(c.running()[0]!.info.task_id.value, "TASK_FAILED", { message: "Memory limit exceeded\n\nkernel statistics" });
  }
  const expected = [{ state: "crashing", restarts: 4, reason: "the last task failed: Memory limit exceeded" }];
  expect(summaries(c)).toMatchObject(expected);
  c.restart();
  expect(summaries(c)).toMatchObject(expected);
});

it("names no app that the caller may not view, not even in a reason", () => {
  const { c, ann, olga } = teams();
  olga("PUT", "/v2/apps", [sleepApp("/eng/web", 1, { dependencies: ["/ops/db"] }), sleepApp("/ops/db", 1, { cpus: 9999 })]);
  c.advance(20_000);
  expect(olga("GET", "/v2/apps::summary").json.apps[0].reason).toContain("/ops/db");
  const { json } = ann("GET", "/v2/apps::summary");
  expect(json.apps).toMatchObject([{ id: "/eng/web", state: "waiting", reason: expect.any(String) }]);
  expect(JSON.stringify(json)).not.toContain("/ops");
});
