import type { MasterEffect } from "@mesolite/master";
import { expect, test } from "vitest";
import { World } from "./kit/world.ts";

const agents = 450;

/** Records, for each step from now on, the number of effects that match `counts`. */
function perStep(world: World, counts: (effect: MasterEffect) => boolean): number[] {
  const steps: number[] = [];
  const step = world.step.bind(world);
  world.step = (event) => {
    const effects = step(event);
    steps.push(effects.filter(counts).length);
    return effects;
  };
  return steps;
}

test("many missing agents are marked unreachable in slices, except one that reregisters in between", () => {
  const world = new World();
  const all = world.inBulk(() => Array.from({ length: agents }, () => world.newAgent("cpus:2;mem:64").register()));
  world.elect();
  const framework = world.newScheduler().subscribe();
  const lost = perStep(world, (effect) => effect.kind === "sendEvent" && effect.event.type === "FAILURE");
  world.step({ kind: "recoveredAgentsTimedOut" });
  expect(world.state.unreachableAgents.size).toBe(200);
  all.at(-1)?.reregister();
  world.settle();
  expect(Math.max(...lost)).toBe(200);
  expect(world.state.unreachableAgents.size).toBe(agents - 1);
  expect(world.state.recoveredAgents.size).toBe(0);
  expect(framework.offers).toHaveLength(1);
  expect([...world.store.keys()].filter((key) => key.startsWith("registry/unreachable/"))).toHaveLength(agents - 1);
});
