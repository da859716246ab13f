import { expect, test } from "vitest";
import { checkRevocableOffers, Evictions, type EvictionsView } from "./revocable-resources.ts";

const cpus = (value: number) => [{ name: "cpus", type: "SCALAR", scalar: { value } }] as const;
const revocable = (value: number) => cpus(value).map((one) => ({ ...one, revocable: {} }));

test("tasks may exceed an estimate, but offers may not", () => {
  const agent = { id: "a", total: revocable(2), used: revocable(3), offered: [] };
  checkRevocableOffers([agent]);
  expect(() => checkRevocableOffers([{ ...agent, used: revocable(1.5), offered: revocable(1) }])).toThrow("1000 offered");
});

const run = (id: string, resources: unknown) => ({ containerId: id, task: { info: { task_id: { value: id }, resources } } });
const [owner, borrower] = [run("owner", cpus(4)), run("borrower", revocable(1))];

function agentWith(...tasks: readonly (typeof owner)[]): EvictionsView {
  const runs = new Map(tasks.map((task) => [task.containerId, task]));
  return {
    info: { resources: cpus(4) },
    frameworks: new Map([["f", { runs, executors: new Map() }]]),
  } as unknown as EvictionsView;
}

/** Measures a busy owner three times. The last measurement results in the state `after`. */
function measure(after: EvictionsView): void {
  const evictions = new Evictions();
  const before = agentWith(owner, borrower);
  for (const second of [0, 1, 2]) {
    const samples = [{ containerId: "owner", cpuSecs: 8 * second, atMs: 1000 * second }];
    evictions.before({ kind: "usageMeasured", samples, load: { fiveMinutes: 0, fifteenMinutes: 0 } }, () => before);
    evictions.stepped("agent", second === 2 ? after : before);
  }
}

test("a busy owner must get its CPUs back, and must not be evicted itself", () => {
  measure(agentWith(owner));
  expect(() => measure(agentWith(owner, borrower))).toThrow("keeps 1000 revocable cpus");
  expect(() => measure(agentWith(borrower))).toThrow("evicted task owner");
});
