import { expect, test } from "vitest";
import { agentId, commandTask, config, free, World } from "./world.ts";

test("an agent with a new hostname keeps its ID and kills its earlier tasks, even if it crashes during recovery", () => {
  const world = new World({ config: { ...config, reconfigurationPolicy: "any" } }).up();
  world.run(commandTask("old"));
  world.containerStarted("old");
  world.overrides = { ...world.overrides, agentInfo: { hostname: "other", resources: [free("cpus", 4), free("mem", 4096)] } };
  world.crash().start().crash().up();
  expect(world.sent("ReregisterSlaveMessage")[0]).toMatchObject({ may_move: true, agent: { id: { value: agentId } } });
  world.containerExited("old", { kind: "signaled", signal: 15 });
  world.ackAll("old");
  expect(world.last("old").message).toContain("the agent's address changed from host to other");
  world.run(commandTask("new"));
  world.containerStarted("new");
  expect(world.crash().up().of("killContainer")).toEqual([]);
});
