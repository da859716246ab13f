import * as fc from "fast-check";
import { expect, it } from "vitest";
import { EvenChoice } from "./even-choice.ts";

interface Agent {
  readonly host: string;
  readonly rack: string;
  readonly room: number;
}

function place({ host, rack }: Agent) {
  return { host, attributes: [{ name: "rack", type: "TEXT" as const, text: { value: rack } }] };
}

/** Places `count` instances and returns the agent of each. */
function launch(agents: readonly Agent[], fields: readonly string[], count: number): Agent[] {
  const choice = new EvenChoice(fields, [], agents, place);
  const launched: Agent[] = [];
  while (launched.length < count) {
    const agent = choice.best();
    if (!agent) break;
    if (launched.filter((other) => other === agent).length === agent.room) choice.drop(agent);
    else {
      choice.use(agent);
      launched.push(agent);
    }
  }
  return launched;
}

const tally = (values: readonly string[]) =>
  Object.fromEntries([...new Set(values)].map((v) => [v, values.filter((o) => o === v).length]));

it("chooses the least used value of the first field, and breaks ties by the next field", () => {
  const agents = ["a1", "a2", "b1"].map((host): Agent => ({ host, rack: host.slice(0, 1), room: 9 }));
  const launched = launch(agents, ["rack", "hostname"], 8);
  expect(tally(launched.map(({ rack }) => rack))).toEqual({ a: 4, b: 4 });
  expect(tally(launched.map(({ host }) => host))).toEqual({ a1: 2, a2: 2, b1: 4 });
});

it("counts instances that are already running", () => {
  const [a, b] = ["a", "b"].map((host): Agent => ({ host, rack: host, room: 9 }));
  const choice = new EvenChoice(["rack"], [{ agent: { agentId: "1", ...place(a!) } }], [a!, b!], place);
  expect(choice.best()).toBe(b);
});

it("uses all available capacity and spreads as evenly as it allows", async () => {
  const agent = fc.record({ host: fc.uuid(), rack: fc.constantFrom("a", "b", "c"), room: fc.integer({ min: 0, max: 4 }) });
  await fc.assert(
    fc.property(fc.array(agent, { maxLength: 8 }), fc.integer({ min: 0, max: 20 }), (agents, count) => {
      const launched = launch(agents, ["rack"], count);
      const capacityOf = (of: readonly Agent[]): number => of.reduce((sum, { room }) => sum + room, 0);
      expect(launched).toHaveLength(Math.min(count, capacityOf(agents)));
      const at = (rack: string): number => launched.filter((one) => one.rack === rack).length;
      const max = Math.max(0, ...["a", "b", "c"].map(at));
      // Only a full rack may be more than one instance behind the others.
      for (const rack of ["a", "b", "c"])
        if (at(rack) < max - 1) expect(at(rack)).toBe(capacityOf(agents.filter((one) => one.rack === rack)));
    }),
  );
});
