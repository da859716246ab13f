import type { ExecutorInfo, Resource, TaskInfo } from "@mesolite/wire";
import { describe, expect, it } from "vitest";
import { commandTask, config, framework, scalar, World } from "../../test/world.ts";
import type { OversubscriptionConfig } from "../state/oversubscription.ts";

const revocable = (value: number, name = "cpus"): Resource => ({ ...scalar(name, value), revocable: {} });
const borrowing = (id: string, cpus: number): TaskInfo => commandTask(id, { resources: [revocable(cpus), scalar("mem", 64)] });
const usage = { kind: "usage", margin: 0.2, hostCpus: 4 } as const;

/** An agent with 4 CPUs that measures its containers every 3 s. */
class Machine extends World {
  /** The CPUs that each task uses. NaN makes the measurement fail. */
  readonly busy = new Map<string, number>();
  load = { fiveMinutes: 0, fifteenMinutes: 0 };
  readonly #cpuSecs = new Map<string, number>();

  constructor(settings: Partial<OversubscriptionConfig> = {}, revocableCpuLowPriority = true) {
    const oversubscription = { estimator: usage, reportIntervalMs: 15_000, minEvictionIntervalMs: 0, ...settings };
    super({ config: { ...config, revocableCpuLowPriority, oversubscription } });
    this.up();
  }

  launch(task: TaskInfo): this {
    this.run(task);
    this.containerStarted(task.task_id.value);
    this.ackAll(task.task_id.value);
    return this;
  }

  owner(id: string, cpus: number): this {
    return this.launch(commandTask(id, { resources: [scalar("cpus", cpus)] }));
  }

  pass(seconds: number): this {
    for (let left = seconds; left > 0; left -= 3) {
      const before = this.of("measureUsage").length;
      this.master({ name: "mesos.internal.PingSlaveMessage", body: { connected: true } });
      this.advance(3_000);
      const request = this.of("measureUsage")[before];
      const samples = (request?.containerIds ?? []).flatMap((containerId) => {
        const cpus = this.busy.get(this.boxes.get(containerId)?.spec.taskId ?? "") ?? 0;
        if (Number.isNaN(cpus)) return [];
        const cpuSecs = (this.#cpuSecs.get(containerId) ?? 0) + 3 * cpus;
        this.#cpuSecs.set(containerId, cpuSecs);
        return { containerId, cpuSecs, atMs: this.nowMs };
      });
      if (request) this.feed({ kind: "usageMeasured", samples, load: this.load });
    }
    return this;
  }

  /** The revocable CPUs in the last report to the master. */
  get reported(): number {
    return this.sent("UpdateSlaveMessage").at(-1)?.oversubscribed_resources?.[0]?.scalar?.value ?? 0;
  }

  get evicted(): readonly string[] {
    const runs = [...(this.agent.state.frameworks.get("f-1")?.runs ?? [])];
    return runs.filter(([, run]) => run.preemption !== undefined).map(([id]) => id);
  }
}

it("an agent without the flags measures nothing and reports no revocable resources", () => {
  const world = new World().up();
  world.advance(60_000);
  expect(world.of("measureUsage")).toEqual([]);
  expect(world.sent("UpdateSlaveMessage")).toMatchObject([{ update_oversubscribed_resources: false }]);
});

describe("the usage estimator", () => {
  it("offers unused allocations gradually, less the margin, and never unallocated CPUs", () => {
    const machine = new Machine().pass(60);
    expect(machine.reported).toBe(0);
    machine.owner("web", 3).busy.set("web", 0.5);
    expect(machine.pass(3).reported).toBe(0);
    expect(machine.pass(42).reported).toBeGreaterThan(0.5);
    expect(machine.reported).toBeLessThan(1.5);
    expect(machine.pass(300).reported).toBe(2);
  });

  it("withdraws CPUs at the first busy sample, but evicts nothing for one spike", () => {
    const machine = new Machine().owner("web", 4).pass(300).launch(borrowing("batch", 3));
    machine.busy.set("web", 4);
    expect(machine.pass(3).reported).toBe(0);
    machine.busy.set("web", 0);
    expect(machine.pass(30).evicted).toEqual([]);
  });

  it("offers nothing of an owner that cannot be measured, and evicts nothing for it", () => {
    const machine = new Machine().owner("web", 4).pass(300).launch(borrowing("batch", 3));
    machine.busy.set("web", Number.NaN);
    expect(machine.pass(30)).toMatchObject({ reported: 0, evicted: [] });
  });

  it("does not offer CPUs that another task uses beyond its allocation, and evicts nothing for that task", () => {
    const machine = new Machine().owner("idle", 3).owner("greedy", 0.5).pass(300).launch(borrowing("batch", 2));
    machine.busy.set("greedy", 3);
    expect(machine.pass(60)).toMatchObject({ reported: 0.8, evicted: [] });
  });

  it("scales usage if the agent offers more CPUs than the host has", () => {
    const machine = new Machine({ estimator: { ...usage, hostCpus: 2 } }).owner("web", 4);
    machine.busy.set("web", 1);
    expect(machine.pass(400).reported).toBe(1.6);
  });

  it("evicts the fewest and youngest tasks, and names the owner whose usage has risen", () => {
    const machine = new Machine().owner("steady", 1.5).owner("web", 2.5);
    machine.busy.set("steady", 1.2);
    machine
      .pass(300)
      .launch(borrowing("old", 0.8))
      .pass(3)
      .launch(borrowing("young", 0.8))
      .pass(3)
      .launch(borrowing("tiny", 0.2));
    machine.busy.set("web", 1.15);
    expect(machine.pass(6).evicted).toEqual(["young"]);
    // The victim is still in its grace period, and no other task is evicted in its place.
    expect(machine.pass(30).evicted).toEqual(["young"]);
    machine.ackAll("young");
    machine.containerExited("young", { kind: "signaled", signal: 9 });
    expect(machine.last("young")).toMatchObject({
      state: "TASK_KILLED",
      reason: "REASON_CONTAINER_PREEMPTED",
      message: "Evicted from revocable CPUs: task web of framework framework now uses 1.15 of its 2.5 CPUs",
    });
  });

  it("evicts for an owner that gets only what the revocable tasks leave", () => {
    const machine = new Machine().owner("web", 4).pass(300).launch(borrowing("batch", 3));
    machine.busy.set("web", 1);
    expect(machine.pass(6).evicted).toEqual(["batch"]);
  });

  it("keeps a revocable task while the agent has unused CPUs, also after the owner has exited", () => {
    const machine = new Machine().owner("web", 2).pass(300).launch(borrowing("batch", 1.5));
    machine.busy.set("web", 2);
    expect(machine.pass(30).evicted).toEqual([]);
    machine.containerExited("web", { kind: "exited", code: 0 });
    expect(machine.pass(30)).toMatchObject({ reported: 0, evicted: [] });
  });

  it("offers no more CPUs for five minutes after an eviction", () => {
    const machine = new Machine().owner("web", 4).pass(300).launch(borrowing("batch", 3));
    machine.busy.set("web", 4);
    machine.pass(6).busy.set("web", 0);
    expect(machine.pass(294).reported).toBe(0);
    expect(machine.pass(30).reported).toBeGreaterThan(3);
  });

  it("waits for --qos_correction_interval_min between evictions", () => {
    const machine = new Machine({ minEvictionIntervalMs: 60_000 }).owner("web", 4).pass(300);
    machine.launch(borrowing("old", 1)).pass(3).launch(borrowing("young", 1)).busy.set("web", 2.5);
    machine.pass(6).busy.set("web", 4);
    expect(machine.pass(57).evicted).toEqual(["young"]);
    expect(machine.pass(3).evicted).toEqual(["old", "young"]);
  });

  it("keeps revocable tasks across an agent restart, measures again, and still evicts", () => {
    const machine = new Machine().owner("web", 4).pass(300).launch(borrowing("batch", 3));
    machine.crash().up();
    expect(machine.sent("UpdateSlaveMessage")).toMatchObject([{ update_oversubscribed_resources: true }]);
    expect(machine.reported).toBe(0);
    expect(machine.pass(330)).toMatchObject({ reported: 3.2, evicted: [] });
    machine.busy.set("web", 4);
    expect(machine.pass(6).evicted).toEqual(["batch"]);
  });

  it("evicts without a master, and sends its estimate when it has registered again", () => {
    const machine = new Machine().owner("web", 4).pass(300).launch(borrowing("batch", 3));
    machine.feed({ kind: "masterDetected" });
    machine.busy.set("web", 2);
    expect(machine.pass(6).evicted).toEqual(["batch"]);
    expect(machine.register().reported).toBe(1.6);
  });
});

describe("an executor with revocable CPUs", () => {
  const executor: ExecutorInfo = { executor_id: { value: "e" }, resources: [revocable(0.5)] };

  it("of a task group is evicted with all its tasks", () => {
    const machine = new Machine().owner("web", 4).pass(300);
    const body = {
      framework,
      executor: { ...executor, type: "DEFAULT" },
      task_group: { tasks: [borrowing("a", 1), borrowing("b", 1)] },
    } as const;
    machine.master({ name: "mesos.internal.RunTaskGroupMessage", body });
    for (const id of ["e", "a", "b"]) machine.containerStarted(id);
    expect(machine.box("e").spec).toMatchObject({ lowPriorityCpus: 2.5, cpuLimit: undefined });
    expect(machine.box("a").spec).toMatchObject({ lowPriorityCpus: 1, cpuLimit: 1 });
    machine.busy.set("web", 2);
    expect(machine.pass(6).evicted).toEqual(["a", "b"]);
  });

  it("is killed if it is a custom executor that ignores the eviction", () => {
    const machine = new Machine().owner("web", 4).pass(300);
    const hosted = (id: string): TaskInfo => ({
      ...borrowing(id, 1),
      command: undefined,
      executor: { ...executor, command: { value: "e" } },
    });
    machine.run(hosted("a"));
    machine.containerStarted("e");
    const subscription = {
      connection: { kind: "stream", streamId: "s" },
      unacknowledgedTasks: [],
      unacknowledgedUpdates: [],
    } as const;
    machine.feed({ kind: "executorSubscribed", frameworkId: "f-1", executorId: "e", ...subscription });
    machine.run(hosted("b"));
    expect(machine.of("resizeContainer").at(-1)).toMatchObject({ cpus: 2.5, lowPriorityCpus: 2.5, cpuLimit: 2.5 });
    machine.busy.set("web", 4);
    expect(machine.pass(12).of("killContainer")).toMatchObject([
      { containerId: machine.box("e").spec.containerId, signal: "SIGKILL" },
    ]);
    machine.containerExited("e", { kind: "signaled", signal: 9 });
    for (const id of ["a", "b"])
      expect(machine.last(id)).toMatchObject({ state: "TASK_KILLED", reason: "REASON_CONTAINER_PREEMPTED" });
  });

  it.each([
    ["the executor's shutdown grace period, if it has one", { nanoseconds: 9e9 }, 9],
    ["the task's grace period otherwise", undefined, 30],
  ])("is killed after %s", (_, shutdown_grace_period, graceSeconds) => {
    const machine = new Machine().owner("web", 4).pass(300);
    machine.run({
      ...borrowing("a", 1),
      command: undefined,
      kill_policy: { grace_period: { nanoseconds: 30e9 } },
      executor: { ...executor, command: { value: "e" }, shutdown_grace_period },
    });
    machine.containerStarted("e");
    machine.feed({
      kind: "executorSubscribed",
      frameworkId: "f-1",
      executorId: "e",
      connection: { kind: "stream", streamId: "s" },
      unacknowledgedTasks: [],
      unacknowledgedUpdates: [],
    });
    machine.busy.set("web", 4);
    expect(machine.pass(6).evicted).toEqual(["a"]);
    expect(machine.pass(graceSeconds - 3).of("killContainer")).toEqual([]);
    expect(machine.pass(3).of("killContainer")).toMatchObject([{ signal: "SIGKILL" }]);
  });
});

it("the load controller evicts all revocable tasks and withholds the fixed estimate while the load is too high", () => {
  const machine = new Machine({
    estimator: { kind: "fixed", resources: [revocable(14)] },
    loadThresholds: { fiveMinutes: 6, fifteenMinutes: Infinity },
  });
  expect(machine.reported).toBe(14);
  machine.owner("web", 1).launch(borrowing("a", 9));
  machine.launch(commandTask("b", { resources: [scalar("cpus", 1), revocable(64, "mem")] }));
  machine.load = { fiveMinutes: 6, fifteenMinutes: 99 };
  expect(machine.pass(30)).toMatchObject({ reported: 14, evicted: [] });
  machine.load = { fiveMinutes: 6.5, fifteenMinutes: 0 };
  expect(machine.pass(3)).toMatchObject({ reported: 0, evicted: ["a", "b"] });
  expect(machine.last("a").message).toContain("5-minute load average of 6.5 exceeds the threshold of 6");
  machine.load = { fiveMinutes: 1, fifteenMinutes: 0 };
  expect(machine.pass(15).reported).toBe(14);
});

it("only revocable CPUs get a low priority, and not with --no-revocable_cpu_low_priority", () => {
  const machine = new Machine().owner("web", 1).launch(borrowing("batch", 2));
  machine.launch({ ...borrowing("bursting", 1), limits: { cpus: { value: 3 } } });
  expect(machine.box("web").spec.lowPriorityCpus).toBeUndefined();
  expect(machine.box("batch").spec).toMatchObject({ lowPriorityCpus: 2, cpuLimit: 2 });
  expect(machine.box("bursting").spec).toMatchObject({ lowPriorityCpus: 1, cpuLimit: 3 });
  const { spec } = new Machine({}, false).launch(borrowing("batch", 2)).box("batch");
  expect([spec.lowPriorityCpus, spec.cpuLimit]).toEqual([undefined, undefined]);
});
