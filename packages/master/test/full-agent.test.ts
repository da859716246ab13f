import { expect, test } from "vitest";
import { World } from "./kit/world.ts";

function start() {
  const world = new World();
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  world.settle();
  const report = (disk_full: boolean): void => {
    agent.answersPings = false;
    agent.sendMessage({ name: "mesos.internal.PongSlaveMessage", body: { disk_full } });
  };
  const isMarked = (): boolean => framework.lastOffer.attributes?.some(({ name }) => name === "mesolite_disk") === true;
  report(true);
  framework.decline(framework.lastOffer, 0);
  world.advance(2_000);
  return { world, framework, report, isMarked };
}

test("offers of an agent with a full disk carry a marker attribute", () => {
  expect(start().isMarked()).toBe(true);
});

test.each(["before", "after"])("an agent is offered again promptly if its offer was declined %s it had free space", (when) => {
  const { world, framework, report, isMarked } = start();
  const marked = framework.lastOffer;
  if (when === "before") framework.decline(marked, 3_600);
  report(false);
  if (when === "after") framework.decline(marked, 3_600);
  world.advance(2_000);
  expect([framework.offers.length, isMarked()]).toEqual([3, false]);
});

test("each agent learns what a role stores on the others", () => {
  const world = new World();
  const agents = [world.newAgent().register(), world.newAgent().register()];
  for (const [i, agent] of agents.entries()) {
    agent.answersPings = false;
    for (const mib of [1, 100 * (i + 1)])
      agent.sendMessage({ name: "mesos.internal.PongSlaveMessage", body: { stored: [{ role: "data", mib }] } });
  }
  world.advance(15_000);
  expect(agents.map(({ pings }) => pings.at(-1).stored_elsewhere)).toEqual([200, 100].map((mib) => [{ role: "data", mib }]));
  world.advance(120_000);
  expect(world.master.state.storedMiB).toEqual(new Map());
});
