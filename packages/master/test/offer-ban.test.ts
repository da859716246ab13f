import { expect, test } from "vitest";
import { replyOf, textOf } from "./ask.ts";
import { contextOf, requestOf } from "./cluster.ts";
import { taskOn } from "./kit/fake-scheduler.ts";
import { World } from "./kit/world.ts";

/** Returns the /explain text and the first suggested change for each agent. */
function explained({ master, nowMs }: World): readonly (readonly [text: string, change: string])[] {
  const context = contextOf(master.state, { nowMs, allocator: master.allocator });
  const { frameworks } = JSON.parse(textOf(replyOf(requestOf("GET /explain?role=web"), context).body));
  return frameworks[0].roles[0].agents.map(({ text, changeTexts }: { text: string; changeTexts: string[] }) => [
    text,
    changeTexts[0],
  ]);
}

test("--whitelist offers only the listed hosts and rescinds other offers", () => {
  const world = new World();
  const [a, b] = [world.newAgent(undefined, "host-a").register(), world.newAgent(undefined, "host-b").register()];
  const framework = world.newScheduler().subscribe();
  world.settle();
  const offered = (): (string | undefined)[] => framework.offers.map((offer) => offer.agent_id.value).sort();
  expect(offered()).toEqual([a.id, b.id]);
  world.step({ kind: "whitelistRead", hosts: ["host-a", "elsewhere"] });
  world.advance(2_000);
  expect(offered()).toEqual([a.id]);
  expect(explained(world)).toContainEqual([
    "the host is not listed in the --whitelist file",
    "add the host to the --whitelist file",
  ]);
  world.step({ kind: "whitelistRead", hosts: [] });
  const late = world.newAgent(undefined, "host-c").register();
  world.advance(2_000);
  expect(offered()).toEqual([]);
  world.step({ kind: "whitelistRead" });
  world.settle();
  expect(offered()).toEqual([a.id, b.id, late.id]);
});

test("--max_executors_per_agent stops offers until an executor exits, and ignores command tasks", () => {
  const world = new World({ maxExecutorsPerAgent: 1 });
  const agent = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  framework.launchOne("command");
  world.advance(10_000);
  const offer = framework.lastOffer;
  const executor = { executor_id: { value: "e" }, command: { value: "./run" } };
  framework.launch(offer, taskOn(offer, "t1", undefined, { command: undefined, executor }));
  world.advance(60_000);
  expect(framework.offers.at(-1)).toBe(offer);
  expect(explained(world)).toEqual([
    ["the agent has reached --max_executors_per_agent", "wait until an executor exits, or raise --max_executors_per_agent"],
  ]);
  agent.update("t1", "TASK_FINISHED");
  const ids = { agent_id: { value: agent.id ?? "" }, framework_id: { value: framework.id ?? "" } };
  agent.sendMessage({ name: "mesos.internal.ExitedExecutorMessage", body: { ...ids, executor_id: { value: "e" }, status: 0 } });
  world.settle();
  expect(framework.offers.at(-1)).not.toBe(offer);
});
