import { Random } from "@mesolite/base";
import { expect, it } from "vitest";
import { SharedCluster } from "../src/shared-cluster.ts";

it.each([1, 2, 3])("schedules and sidecars follow releases through failed migrations and failovers (seed %i)", (seed) => {
  const [cluster, random] = [new SharedCluster(seed, 2, {}), new Random(seed)];
  const migrated = new Set<unknown>();
  const ran = new Set<unknown>();
  const outcomes = [true, random.chance(0.5), false, random.chance(0.5), true];
  let instances = 0;
  for (const [i, succeeds] of outcomes.entries()) {
    const common = { cpus: 0.1, mem: 32, env: { RELEASE: `${i}` }, container: { docker: { image: "shop" } } };
    instances = 1 + random.int(3);
    const apps = [
      { ...common, id: "migrate", lifecycle: "once", cmd: `${succeeds ? "finish" : "fail"} 70000` },
      { ...common, id: "cron", schedule: "* * * * *", cmd: "finish 5000" },
      { ...common, id: "web", instances, cmd: "run", networks: [{ mode: "container/bridge" }], dependencies: ["/shop/migrate"] },
      { ...common, id: "side", sidecar: { of: "web" }, cmd: "run" },
    ];
    const finished = cluster.count("shop_migrate", "TASK_FINISHED");
    cluster.send("PUT", "/v2/groups/shop", { apps });
    const failoverAt = 60 + random.int(25);
    for (let second = 0; second < 160; second++) {
      if (second === failoverAt) cluster.restart(random.pick([cluster.marathon, cluster.master]));
      cluster.run(1_000);
      if (cluster.count("shop_migrate", "TASK_FINISHED") > finished) migrated.add(`${i}`);
      for (const { spec } of cluster.marathon.marathon?.state.jobs.runs.all() ?? []) {
        expect(migrated).toContain(spec.env["RELEASE"]);
        ran.add(spec.env["RELEASE"]);
      }
    }
  }
  expect(ran.size).toBe(outcomes.filter(Boolean).length);
  expect([cluster.count("shop_web"), cluster.count("shop_side")]).toEqual([instances, instances]);
});
