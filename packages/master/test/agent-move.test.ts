import { expect, test } from "vitest";
import type { FakeAgent } from "./kit/fake-agent.ts";
import { World } from "./kit/world.ts";

function start() {
  const world = new World();
  const original = world.newAgent().register();
  const framework = world.newScheduler().subscribe();
  world.settle();
  const copy = world.newAgent();
  copy.id = original.id;
  const pidOf = (id = original.id) => world.state.agents.get(id ?? "")?.pid;
  return { world, original, copy, framework, pidOf };
}

const claim = (agent: FakeAgent): void => agent.reregister({ may_move: true });

test.each([
  ["registered", 46_000],
  ["unreachable", 120_000],
])("a silent agent that is %s keeps its ID at a new address, and is offered with its new hostname", (state, silenceMs) => {
  const { world, original, copy, framework, pidOf } = start();
  original.answersPings = false;
  world.advance(silenceMs);
  expect(world.state.unreachableAgents.size).toBe(state === "unreachable" ? 1 : 0);
  claim(copy);
  world.advance(90_000);
  expect(pidOf()).toBe(copy.pid);
  expect(framework.lastOffer).toMatchObject({ agent_id: { value: original.id }, hostname: copy.info.hostname });
  world.elect();
  expect([...world.state.recoveredAgents.values()].map(({ info }) => info.hostname)).toEqual([copy.info.hostname]);
});

test("a clone displaces neither a running original, nor one that restarts or looks for a new leader", () => {
  const { world, original, copy, pidOf } = start();
  for (const disturb of [() => world.advance(120_000), () => original.disconnect(), () => world.elect()]) {
    disturb();
    claim(copy);
    claim(original);
    expect(pidOf()).toBe(original.pid);
  }
  expect(copy.received).toEqual([]);
});

test("an agent from the registry moves once the original has had time to reregister", () => {
  const { world, copy, pidOf } = start();
  world.elect();
  world.advance(15_000);
  claim(copy);
  expect(pidOf()).toBe(copy.pid);
});

test("two agents can swap their addresses", () => {
  const { world, original: a, pidOf } = start();
  const b = world.newAgent().register();
  [a.id, b.id] = [b.id, a.id];
  for (const waitMs of [46_000, 90_000]) {
    claim(a);
    claim(b);
    world.advance(waitMs);
  }
  expect([pidOf(a.id), pidOf(b.id)]).toEqual([a.pid, b.pid]);
});

test("subscribers, such as the DNS servers, learn the new address of an agent that was never removed", () => {
  const { world, original, copy } = start();
  world.step({ kind: "operatorSubscribed", streamId: "dns" });
  original.answersPings = false;
  world.advance(46_000);
  claim(copy);
  claim(copy);
  const added = world.published.flatMap(({ agent_added }) => agent_added ?? []);
  expect(added.map(({ agent }) => agent.pid)).toEqual([copy.pid]);
});
