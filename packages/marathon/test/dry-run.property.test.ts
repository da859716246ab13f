/** A dry run predicts the real change: the same steps and, on a quiescent cluster, the same number of placed instances. */
import { Random } from "@mesolite/base";
import { expect, it } from "vitest";
import { agents, FakeCluster, sleepApp } from "./fake-cluster.ts";
import type { Json } from "./http-response.ts";

const seed = Number(process.env["MESOLITE_SEED"] ?? 1);

function anyApp(random: Random, id: string): Json {
  return sleepApp(id, random.int(6), {
    cpus: random.pick([0.5, 1, 1.5]),
    constraints: random.chance(0.3) ? [["hostname", random.pick(["UNIQUE", "GROUP_BY"])]] : [],
    upgradeStrategy: { minimumHealthCapacity: random.pick([0, 0.5, 1]), maximumOverCapacity: random.pick([0, 1]) },
  });
}

/** Changes a single app. With several apps, it could be a matter of chance which one gets the last free capacity. */
function anyChange(random: Random, ids: readonly string[]): readonly [method: string, path: string, body?: unknown] {
  const path = `/v2/apps/${random.pick(ids)}`;
  switch (random.int(6)) {
    case 0:
      return ["POST", "/v2/apps", anyApp(random, `/new-${random.int(1000)}`)];
    case 1:
      return ["DELETE", path];
    case 2:
      return ["POST", `${path}/restart`];
    case 3:
      return ["PUT", path, { cmd: `sleep ${random.int(1000)}`, cpus: random.pick([0.5, 1, 2]) }];
    default:
      return ["PUT", path, { instances: random.int(10) }];
  }
}

it.each(Array.from({ length: 40 }, (_, i) => seed * 1000 + i))("seed %i", (own) => {
  const random = new Random(own);
  const c = new FakeCluster(agents(3)).start(own);
  for (const id of ["/a", "/b"]) c.http("POST", "/v2/apps", { ...anyApp(random, id), instances: 1 + random.int(2) });
  c.advance(60_000);
  for (let i = 0; i < 4; i++) {
    const ids = [...c.marathon.state.root.apps.keys()];
    if (ids.length === 0 || c.marathon.state.deployments.size > 0) return;
    const [method, path, body] = anyChange(random, ids);
    const said = c.http(method, `${path}?dryRun=true`, body);
    expect(said.status, `${method} ${path}`).toBe(200);
    const running = new Set(c.running().map(({ info }) => info.task_id.value));
    const free = new Map(c.agents.map((agent) => [agent.id, agent.cpus]));
    for (const { agent, info } of c.running())
      free.set(agent.id, (free.get(agent.id) ?? 0) - (info.resources?.find(({ name }) => name === "cpus")?.scalar?.value ?? 0));
    c.http(method, path, body);
    const steps = c.published.findLast(({ type }) => type === "deployment_info")?.data.plan.steps;
    if (said.json.apps.length > 0) expect(steps).toEqual(said.json.steps);
    c.advance(120_000);
    for (const app of said.json.apps) {
      const after = c.marathon.state.root.apps.get(app.id);
      const now = c.running(app.id);
      const context = `${method} ${path} ${JSON.stringify(body)} ${JSON.stringify(app)}`;
      const placed = (app.placement ?? []).reduce((sum: number, { instances }: Json) => sum + instances, 0);
      expect(placed + (app.waiting ?? 0), context).toBe(app.start);
      // If instances are replaced by larger or smaller ones, the remaining gaps depend on the order of replacement.
      if (app.restarts && app.differences.some((one: Json) => one.path === "/cpus")) continue;
      // A stuck restart leaves old instances running.
      if (!app.restarts) expect(now.length, context).toBe((after?.instances ?? 0) - (app.waiting ?? 0));
      expect(now.filter(({ info }) => !running.has(info.task_id.value)).length, context).toBe(placed);
      for (const { agentId, instances } of app.restarts ? [] : (app.placement ?? []))
        expect(instances * (after?.cpus ?? 0), context).toBeLessThanOrEqual(free.get(agentId) ?? 0);
    }
  }
});
