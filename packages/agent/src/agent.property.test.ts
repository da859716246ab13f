import { isTerminal } from "@mesolite/wire";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { commandTask, World } from "../test/world.ts";

const taskIds = ["a", "b", "c"] as const;
type Action =
  | { readonly kind: "run" | "start" | "failLaunch" | "kill" | "ack"; readonly task: (typeof taskIds)[number] }
  | { readonly kind: "exit"; readonly task: (typeof taskIds)[number]; readonly code: number; readonly seen: boolean }
  | { readonly kind: "advance"; readonly ms: number }
  | { readonly kind: "crash" | "loseMaster" };

const task = fc.constantFrom(...taskIds);
const action: fc.Arbitrary<Action> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constantFrom("run", "start", "kill", "ack", "ack"), task }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("failLaunch" as const), task }) },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant("exit" as const), task, code: fc.constantFrom(0, 1), seen: fc.boolean() }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("advance" as const), ms: fc.integer({ min: 1, max: 30_000 }) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom("crash" as const, "loseMaster" as const) }) },
);

/** An independent record of the launched tasks and acknowledged updates, to check the agent against. */
class Ledger {
  readonly world = new World().up();
  readonly launched = new Set<string>();
  readonly acknowledged: string[] = [];
  /** The acknowledged updates of each launched task, in order. */
  readonly history = new Map<string, string[]>();

  perform(step: Action): void {
    const { world } = this;
    switch (step.kind) {
      case "run":
        // An agent that has had no contact with its master for too long restarts detection and ignores launches in the meantime.
        if (this.launched.has(step.task) || world.agent.state.phase !== "running") return;
        this.launched.add(step.task);
        world.run(commandTask(step.task));
        return;
      case "start":
        if (this.phase(step.task) === "asked") world.containerStarted(step.task);
        return;
      case "failLaunch":
        if (this.phase(step.task) !== "asked") return;
        world.box(step.task).phase = "exited";
        world.feed({ kind: "containerLaunchFailed", containerId: world.box(step.task).spec.containerId, message: "no" });
        return;
      case "exit":
        this.exit(step);
        return;
      case "kill":
        if (this.launched.has(step.task)) world.kill(step.task);
        return;
      case "ack":
        this.ack(step.task);
        return;
      case "advance":
        world.advance(step.ms);
        return;
      case "crash":
        this.crash();
        return;
      case "loseMaster":
        world.feed({ kind: "linkBroken", pid: "master@10.0.0.1:5050" });
        world.register();
        return;
    }
  }

  private phase(taskId: string): string | undefined {
    return [...this.world.boxes.values()].find((box) => box.spec.taskId === taskId)?.phase;
  }

  /**
   * If `seen`, the exit is reported to the agent. Otherwise the container starts or exits unobserved, and the next agent process
   * must discover that.
   */
  private exit(step: Action & { kind: "exit" }): void {
    const phase = this.phase(step.task);
    const exit = { kind: "exited", code: step.code } as const;
    if (phase === undefined || phase === "exited") return;
    if (!step.seen) {
      Object.assign(this.world.box(step.task), { phase: step.code === 0 ? "running" : "exited", exit });
      this.crash();
    } else if (phase === "running") {
      this.world.containerExited(step.task, exit);
      this.world.containerExited(step.task, exit);
    }
  }

  /**
   * Checks that the restarted agent recovers what the previous process knew: every pending update, and every task with its phase.
   */
  private crash(): void {
    const before = memory(this.world);
    this.world.crash().start();
    expect(memory(this.world)).toEqual(before);
    this.world.recover().register();
  }

  ack(taskId: string): boolean {
    const head = this.world.agent.state.streams.get(`f-1/${taskId}`)?.pending[0];
    const accepted = this.world.ack(taskId);
    if (head && accepted) this.history.set(taskId, [...(this.history.get(taskId) ?? []), head.update.status.state]);
    return accepted;
  }
}

/** Random generation produces this sequence too rarely. */
const acknowledgedThenCrash: Action[] = [
  ...(["run", "start", "ack", "ack"] as const).map((kind) => ({ kind, task: "a" }) as const),
  { kind: "crash" },
];

describe("under any sequence of events, an agent", () => {
  it("tracks every running container, reports every task in order up to its terminal status, and leaks no records", async () => {
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 40 }), (actions) => {
        const ledger = new Ledger();
        const { world } = ledger;
        for (const step of actions) {
          ledger.perform(step);
          checkNothingForgotten(ledger);
        }
        settle(ledger);
        for (const taskId of ledger.launched) {
          const states = ledger.history.get(taskId) ?? [];
          expect(states.filter((state) => isTerminal(state as never))).toHaveLength(1);
          expect(isTerminal(states.at(-1) as never)).toBe(true);
          expect(states).toEqual([...new Set(states)]);
          expect(world.box(taskId).destroyed).toBe(true);
        }
        expect([...world.store.keys()].filter((key) => /^(tasks|updates)\//.test(key))).toEqual([]);
      }),
      { numRuns: 300, seed: 20_260, examples: [[acknowledgedThenCrash]] },
    );
  });
});

function memory(world: World): unknown {
  const { frameworks, streams, gc } = world.agent.state;
  const executors = [...frameworks.values()].flatMap((one) => [...one.runs.values()]);
  const tasks = executors.map(({ containerId, phase, kill, task, startedAtMs }) =>
    JSON.stringify([
      containerId,
      phase,
      kill,
      task.state,
      task.statuses.length,
      task.forwarded?.state,
      task.forwarded?.uuid?.join(),
      startedAtMs,
    ]),
  );
  const updates = [...streams].map(
    ([key, stream]) => `${key} ${stream.pending.map(({ update }) => `${update.status.state} ${update.uuid?.join()}`).join("; ")}`,
  );
  return { tasks: tasks.sort(), updates: updates.sort(), sandboxes: [...gc.keys()].sort() };
}

/**
 * Checks that every requested or running container that is not being destroyed belongs to an executor, and that every launched
 * task that has not completed has a record.
 */
function checkNothingForgotten({ world, launched }: Ledger): void {
  const { state } = world.agent;
  for (const box of world.boxes.values()) {
    if (box.phase !== "exited" && !box.destroyed) expect(state.containers.has(box.spec.containerId)).toBe(true);
  }
  for (const taskId of launched) {
    const executor = state.frameworks.get("f-1")?.runs.get(taskId);
    if (!executor) continue;
    expect(state.containers.get(executor.containerId)).toBe(executor);
    expect(world.store.has(`tasks/f-1/${taskId}/run`)).toBe(true);
    const open = executor.phase === "ended";
    expect(state.streams.has(`f-1/${taskId}`) || !open).toBe(true);
  }
}

/** Runs to quiescence: every container starts and exits normally, and every update is acknowledged. */
function settle(ledger: Ledger): void {
  const { world } = ledger;
  for (const taskId of ledger.launched) {
    const box = world.box(taskId);
    if (box.phase === "asked") world.containerStarted(taskId);
    if (box.phase === "running") world.containerExited(taskId, { kind: "exited", code: 0 });
    world.advance(60_000);
    if (world.agent.state.phase !== "running") world.register();
    while (ledger.ack(taskId));
  }
}
