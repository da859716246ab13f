import type { Resource } from "@mesolite/wire";
import { describe, expect, test } from "vitest";
import { type CapacityView, checkOverCapacity } from "./over-capacity.ts";
import { checkRoleLimits } from "./role-limits.ts";
import { checkResources, type Free, type ResourcesView } from "./tasks-and-resources.ts";

const cpus = (value: number, role?: string): Resource => ({
  name: "cpus",
  type: "SCALAR",
  scalar: { value },
  ...(role === undefined ? {} : { allocation_info: { role } }),
});

interface Forged {
  readonly used?: number;
  readonly offered?: number;
  /** The amounts that tasks and offers actually hold. */
  readonly taskHolds?: number;
  readonly offerHolds?: number;
  readonly limit?: number;
  /** The agent's resources other than cpus. */
  readonly more?: readonly Resource[];
  /** The part of those resources that the task holds. */
  readonly held?: readonly Resource[];
}

/** Returns a state with one 4-CPU agent, one task, and one offer to role r. */
function forged({
  used = 1,
  offered = 1,
  taskHolds = used,
  offerHolds = offered,
  limit = 9,
  more = [],
  held = [],
}: Forged): ResourcesView & Parameters<typeof checkRoleLimits>[0] {
  const agent = { id: "a", total: [cpus(4), ...more], used: [cpus(used, "r"), ...held], offered: [cpus(offered, "r")] };
  const offer = { id: "o", agentId: "a", role: "r", resources: [cpus(offerHolds, "r")] };
  const task = { id: "t", agentId: "a", state: "TASK_RUNNING", resources: [cpus(taskHolds, "r"), ...held] };
  return {
    agents: new Map([["a", agent]]),
    offers: new Map([["o", offer]]),
    tasks: new Map([["f", { active: new Map([["t", task]]) }]]),
    tasksByAgent: new Map([["a", new Map([["f", new Set(["t"])]])]]),
    executors: new Map(),
    quotas: new Map([["r", { role: "r", limits: { cpus: { value: limit } } }]]),
  } as unknown as ReturnType<typeof forged>;
}

const ports = (...ranges: readonly (readonly [begin: number, end: number])[]): Resource => ({
  name: "ports",
  type: "RANGES",
  ranges: { range: ranges.map(([begin, end]) => ({ begin, end })) },
});

const free =
  (thousandths: number, ...others: readonly Resource[]) =>
  (): Free => ({ scalars: new Map([["cpus", thousandths]]), others });

describe("resources of an agent: forged states", () => {
  test("detects overallocation", () => {
    expect(() => checkResources(forged({ used: 3, offered: 2 }), free(0))).toThrow(/has 4000 cpus, of which 5000 are allocated/);
  });

  test("detects resources that are neither allocated nor free", () => {
    expect(() => checkResources(forged({}), free(1000))).toThrow(/2000 are allocated and 1000 free/);
  });

  test("detects resources that are both free and allocated", () => {
    expect(() => checkResources(forged({}), free(3000))).toThrow(/2000 are allocated and 3000 free/);
  });

  test.each([
    ["total", { total: [cpus(5)] }, /has 5000 cpus/],
    ["used", { used: [cpus(2, "r")] }, /used on a: 2000 cpus counted, 1000 held/],
    ["offered", { offered: [cpus(2, "r")] }, /offered on a: 2000 cpus counted, 1000 held/],
  ])("detects a wrong list of %s resources after a check has passed", (_, change, message) => {
    const state = forged({});
    const freeOn = free(2000);
    checkResources(state, freeOn);
    for (const [id, agent] of state.agents) state.agents.set(id, { ...agent, ...change });
    expect(() => checkResources(state, freeOn)).toThrow(message);
  });

  test.each([
    ["offers", /offered on a: 1000 cpus counted, 0 held/],
    ["tasks", /used on a: 1000 cpus counted, 0 held/],
  ] as const)("detects %s that disappear after a check has passed", (holders, message) => {
    const state = forged({});
    const freeOn = free(2000);
    checkResources(state, freeOn);
    state[holders].clear();
    expect(() => checkResources(state, freeOn)).toThrow(message);
  });

  test("detects wrong free resources after a check has passed", () => {
    const state = forged({});
    checkResources(state, free(2000));
    expect(() => checkResources(state, free(2000, cpus(1)))).toThrow(/3000 are allocated and 2000 free/);
  });

  test("detects task resources that are not counted", () => {
    expect(() => checkResources(forged({ taskHolds: 2 }), free(2000))).toThrow(/used on a: 1000 cpus counted, 2000 held/);
  });

  test("detects a removed offer that is still counted", () => {
    expect(() => checkResources(forged({ offerHolds: 0 }), free(2000))).toThrow(/offered on a: 1000 cpus counted, 0 held/);
  });

  test("detects lost GPUs and ports", () => {
    const gpu: Resource = { name: "gpus", type: "SCALAR", scalar: { value: 1 } };
    expect(() => checkResources(forged({ more: [gpu] }), free(2000))).toThrow(
      /has 1000 gpus, of which 0 are allocated and 0 free/,
    );
    expect(() => checkResources(forged({ more: [ports([1, 9])] }), free(2000, ports([1, 4], [6, 9])))).toThrow(
      /a has ports \[1-9\]; allocated or free ports are \[1-4, 6-9\]/,
    );
  });

  test("detects a port that is both free and allocated", () => {
    const state = forged({ more: [ports([1, 9])], held: [ports([5, 5])] });
    expect(() => checkResources(state, free(2000, ports([1, 9])))).toThrow(
      /port 5 of a is allocated twice, or both allocated and free/,
    );
  });

  test("detects a task's port that is not counted", () => {
    const state = forged({ more: [ports([1, 9])] });
    expect(() => checkResources({ ...state, agents: forged({ held: [ports([5, 5])] }).agents }, free(2000))).toThrow(
      /used on a: ports \[5-5\] counted, \[\] held/,
    );
  });

  test("accepts consistent accounting", () => {
    checkResources(forged({}), free(2000));
    checkResources(forged({ more: [ports([1, 9])], held: [ports([5, 5])] }), free(2000, ports([1, 4], [6, 9])));
  });
});

describe("role limits", () => {
  test("detects a new offer that exceeds the limit", () => {
    expect(() => checkRoleLimits(forged({ limit: 1.5 }), new Set())).toThrow(
      /raises the allocation of role r to 2 cpus, but the role's limit is 1.5/,
    );
  });

  test("accepts an offer that predates the limit, and one within it", () => {
    checkRoleLimits(forged({ limit: 1.5 }), new Set(["o"]));
    checkRoleLimits(forged({ limit: 2 }), new Set());
  });
});

describe("over-capacity of an app with 2 instances", () => {
  /** Returns a state with one instance per condition, whose tasks are t0, t1, ... */
  function view(maximumOverCapacity: number, minimumHealthCapacity: number, ...conditions: string[]): CapacityView {
    const app = { id: "/a", instances: 2, upgradeStrategy: { maximumOverCapacity, minimumHealthCapacity } };
    const instances = conditions.map((condition, i) => ({ condition, goal: "Running", task: { id: `t${i}` } }));
    const index = { ofApp: () => instances, all: () => instances.values() };
    return { root: { apps: new Map([["/a", app]]) }, instances: index, deployments: new Map() } as unknown as CapacityView;
  }
  const known = new Set(["t0", "t1"]);

  test("detects a launch beyond the over-capacity", () => {
    expect(() => checkOverCapacity(view(0, 0.5, "Running", "Running", "Provisioned"), known)).toThrow(
      /wants 2 instances and may have at most 2, but a launch raised the count to 3/,
    );
  });

  test("detects two extra instances when both upgrade limits are equal", () => {
    expect(() => checkOverCapacity(view(0, 1, "Running", "Running", "Running", "Provisioned"), known)).toThrow(
      /wants 2 instances and may have at most 3, but a launch raised the count to 4/,
    );
  });

  test("accepts the previous definition's limit during a deployment", () => {
    const { root, instances } = view(0, 0, "Running", "Running", "Provisioned");
    const before = { ...root.apps.get("/a"), instances: 3 };
    const deployments = new Map([["d", { plan: { change: { apps: { "/a": { before } } } } }]]);
    checkOverCapacity({ root, instances, deployments } as unknown as CapacityView, known);
  });

  test("accepts replacements for unreachable instances, the strategy's over-capacity, and one extra instance when both limits are equal", () => {
    checkOverCapacity(view(0, 0, "Unreachable", "Unreachable", "Running", "Provisioned"), known);
    checkOverCapacity(view(1, 0, "Running", "Running", "Running", "Provisioned"), known);
    checkOverCapacity(view(0, 1, "Running", "Running", "Provisioned"), known);
    checkOverCapacity(view(0, 0, "Running", "Running", "Running"), new Set([...known, "t2"]));
  });
});
