/** The master's store from the second release must open whole. It has one agent, a quota and a weight, and no usage records. */
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeDisk, openEmbeddedStore } from "@mesolite/coordination";
import { snapshotLedger } from "@mesolite/master";
import { expect, onTestFinished, test } from "vitest";
import { World } from "../../packages/master/test/kit/world.ts";

test("the registry is recovered, and usage is recorded beside it", async () => {
  const dir = await mkdtemp(join(tmpdir(), "mesolite-second-release-"));
  onTestFinished(() => rm(dir, { recursive: true }));
  await cp(new URL("second-release/registry", import.meta.url), dir, { recursive: true });
  const store = await openEmbeddedStore({ disk: nodeDisk(), dir });
  const contents = await store.load();
  await store.close();
  const world = new World();
  world.store.clear();
  for (const [key, value] of contents) world.store.set(key, value);
  world.elect();
  expect(snapshotLedger(world.state, world.nowMs)).toEqual([]);

  const agent = world.newAgent();
  agent.id = "m0-S0";
  agent.reregister();
  const framework = world.newScheduler().subscribe();
  world.settle();
  framework.launchOne("t");
  world.advance(1_000);
  world.elect();

  const { recoveredAgents, quotas, weights } = world.state;
  expect([[...recoveredAgents.keys()], [...quotas.keys()], [...weights]]).toEqual([["m0-S0"], ["web"], [["web", 2]]]);
  const rows = snapshotLedger(world.state, world.nowMs).flatMap((bucket) => bucket.rows());
  expect(rows).toMatchObject([{ role: "web", framework: { id: framework.id } }]);
});
