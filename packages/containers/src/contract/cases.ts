/**
 * Contract tests for every implementation of {@link Containerizer}, independent of the test runner. They use short real-time
 * delays: each case takes well under a second with the scripted containerizer and a few seconds with Docker.
 */
import { deepStrictEqual, ok, strictEqual } from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { ContainerSpec } from "@mesolite/base";
import type { ContainerExited, Containerizer, LaunchOutcome } from "../containerizer.ts";

/** What a container's command does. */
export type Behaviour =
  | { readonly kind: "exit"; readonly code: number; readonly afterMs: number }
  | { readonly kind: "forever" }
  /** Ignores SIGTERM. */
  | { readonly kind: "stubborn" }
  /** Fails to start. */
  | { readonly kind: "unstartable" };

export interface ContractHarness {
  /** Creates a containerizer over the same host state, as a restarted agent would. The test case closes it. */
  make(): Promise<Containerizer>;
  /** Returns a spec with a new, unique container id. */
  spec(behaviour: Behaviour): ContainerSpec;
  /** Whether sandboxes are real directories on this host. */
  readonly hasSandboxes: boolean;
  /** The timeout for a single step. */
  readonly stepTimeoutMs: number;
}

export interface ContractCase {
  readonly name: string;
  run(harness: ContractHarness): Promise<void>;
}

/** The containerizer under test, and the exits that it has reported. */
class Subject {
  readonly containerizer: Containerizer;
  readonly exits: ContainerExited[] = [];
  readonly #timeoutMs: number;

  constructor(containerizer: Containerizer, stepTimeoutMs: number) {
    this.containerizer = containerizer;
    this.#timeoutMs = stepTimeoutMs;
    containerizer.onExit((exited) => this.exits.push(exited));
  }

  static async fresh(harness: ContractHarness): Promise<Subject> {
    const subject = new Subject(await harness.make(), harness.stepTimeoutMs);
    await subject.containerizer.recover([]);
    return subject;
  }

  async start(spec: ContainerSpec): Promise<Extract<LaunchOutcome, { kind: "started" }>> {
    const outcome = await this.containerizer.launch(spec, 1);
    if (outcome.kind === "failed") throw new Error(outcome.message);
    return outcome;
  }

  async exitOf(spec: ContainerSpec): Promise<ContainerExited> {
    const endMs = performance.now() + this.#timeoutMs;
    for (;;) {
      const exited = this.exits.find((exit) => exit.containerId === spec.containerId);
      if (exited) return exited;
      ok(performance.now() < endMs, `container ${spec.containerId} reported no exit within ${this.#timeoutMs} ms`);
      await pause(10);
    }
  }

  async end(...specs: readonly ContainerSpec[]): Promise<void> {
    for (const spec of specs) await this.containerizer.destroy(spec.containerId);
    await this.containerizer.close();
  }
}

/**
 * Returns the specs of a group: a parent container without a command, followed by nested containers that share the parent's
 * limits.
 */
function groupOf(harness: ContractHarness, ...behaviours: readonly Behaviour[]): readonly [ContainerSpec, ...ContainerSpec[]] {
  const group: ContainerSpec = { ...harness.spec({ kind: "forever" }), command: { kind: "none" } };
  const nested = behaviours.map((behaviour) => ({
    ...harness.spec(behaviour),
    parent: group.containerId,
    cpus: 0,
    memMiB: 0,
  }));
  return [group, ...nested];
}

const pause = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

/** Docker reports a signal as 128 + its number. */
function assertKilledBy(exited: ContainerExited, signal: number): void {
  const { exit } = exited;
  const by = exit.kind === "signaled" ? exit.signal : exit.kind === "exited" ? exit.code - 128 : undefined;
  strictEqual(by, signal, `expected death by signal ${signal}, got ${JSON.stringify(exit)}`);
}

export const containerizerContract: readonly ContractCase[] = [
  {
    name: "reports the exit code once, after the launch has resolved",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const specs = [0, 3].map((code) => harness.spec({ kind: "exit", code, afterMs: 0 }));
      for (const [index, spec] of specs.entries()) {
        let resolved = false;
        let early = false;
        subject.containerizer.onExit((exited) => (early ||= exited.containerId === spec.containerId && !resolved));
        await subject.start(spec).then(() => (resolved = true));
        deepStrictEqual((await subject.exitOf(spec)).exit, { kind: "exited", code: index === 0 ? 0 : 3 });
        ok(!early, "the exit came before the launch resolved");
      }
      await subject.end(...specs);
      strictEqual(subject.exits.length, 2);
    },
  },
  {
    name: "SIGTERM stops a command that does not ignore it",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await subject.start(spec);
      await subject.containerizer.kill(spec.containerId, "SIGTERM");
      assertKilledBy(await subject.exitOf(spec), 15);
      await subject.end(spec);
    },
  },
  {
    name: "delivers a signal to a running command, and fails for an exited one",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await subject.start(spec);
      await pause(300); // Give the command time to install its signal handler, if it has one.
      deepStrictEqual(await subject.containerizer.signal(spec.containerId, 15), { ok: true, value: undefined });
      assertKilledBy(await subject.exitOf(spec), 15);
      strictEqual((await subject.containerizer.signal(spec.containerId, 15)).ok, false);
      strictEqual((await subject.containerizer.signal("unknown", 15)).ok, false);
      await subject.end(spec);
    },
  },
  {
    name: "SIGKILL stops a command that ignores SIGTERM",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "stubborn" });
      await subject.start(spec);
      await pause(300); // Give the command time to install its signal handler.
      await subject.containerizer.kill(spec.containerId, "SIGTERM");
      await pause(200);
      strictEqual(subject.exits.length, 0);
      await subject.containerizer.kill(spec.containerId, "SIGKILL");
      assertKilledBy(await subject.exitOf(spec), 9);
      await subject.end(spec);
    },
  },
  {
    name: "a failed launch has an error message and reports no exit",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "unstartable" });
      const outcome = await subject.containerizer.launch(spec, 1);
      strictEqual(outcome.kind, "failed");
      ok(outcome.kind === "failed" && outcome.message.length > 10);
      await pause(100);
      strictEqual(subject.exits.length, 0);
      await subject.end(spec);
    },
  },
  {
    name: "rejects a second launch of a running id without affecting the first",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await subject.start(spec);
      strictEqual((await subject.containerizer.launch(spec, 2)).kind, "failed");
      ok(await subject.containerizer.usage(spec.containerId));
      strictEqual(subject.exits.length, 0);
      await subject.end(spec);
    },
  },
  {
    name: "kill and destroy ignore unknown containers, which have no usage",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await subject.containerizer.kill(spec.containerId, "SIGKILL");
      await subject.containerizer.destroy(spec.containerId);
      strictEqual(await subject.containerizer.usage(spec.containerId), undefined);
      await subject.end();
    },
  },
  {
    name: "usage has a timestamp, and is undefined after the exit",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await subject.start(spec);
      ok(((await subject.containerizer.usage(spec.containerId))?.timestampMs ?? 0) > 0);
      await subject.containerizer.kill(spec.containerId, "SIGKILL");
      await subject.exitOf(spec);
      strictEqual(await subject.containerizer.usage(spec.containerId), undefined);
      await subject.end(spec);
    },
  },
  {
    name: "destroy of a running container reports its exit",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await subject.start(spec);
      await subject.containerizer.destroy(spec.containerId);
      await subject.exitOf(spec);
      await subject.end();
    },
  },
  {
    name: "a container outlives its containerizer, and the next one reports its exit",
    async run(harness) {
      const first = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await first.start(spec);
      await first.containerizer.close();
      const second = new Subject(await harness.make(), harness.stepTimeoutMs);
      strictEqual((await second.containerizer.recover([spec])).get(spec.containerId)?.kind, "running");
      await second.containerizer.kill(spec.containerId, "SIGTERM");
      assertKilledBy(await second.exitOf(spec), 15);
      strictEqual(first.exits.length, 0);
      await second.end(spec);
    },
  },
  {
    name: "recovery finds an exit that happened while the agent was down",
    async run(harness) {
      const first = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "exit", code: 5, afterMs: 300 });
      await first.start(spec);
      await first.containerizer.close();
      await pause(1000);
      const second = new Subject(await harness.make(), harness.stepTimeoutMs);
      const ended = (await second.containerizer.recover([spec])).get(spec.containerId);
      deepStrictEqual(ended?.kind === "exited" && [ended.exit, ended.limitation], [{ kind: "exited", code: 5 }, undefined]);
      await second.end(spec);
      strictEqual(second.exits.length, 0);
    },
  },
  {
    name: "recovery does not report a container that was never launched as running",
    async run(harness) {
      const subject = new Subject(await harness.make(), harness.stepTimeoutMs);
      const spec = harness.spec({ kind: "forever" });
      const recovered = (await subject.containerizer.recover([spec])).get(spec.containerId)?.kind;
      ok(recovered === "neverStarted" || recovered === "gone", recovered);
      await subject.end();
    },
  },
  {
    name: "recovery kills orphaned containers",
    async run(harness) {
      const first = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await first.start(spec);
      await first.containerizer.close();
      const second = await Subject.fresh(harness);
      await second.containerizer.close();
      const third = new Subject(await harness.make(), harness.stepTimeoutMs);
      const recovered = (await third.containerizer.recover([spec])).get(spec.containerId)?.kind;
      ok(recovered === "gone" || recovered === "neverStarted", recovered);
      await third.end(spec);
    },
  },
  {
    name: "a container without a command runs until it is killed, and its nested containers exit separately",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const [group, brief, lasting] = groupOf(harness, { kind: "exit", code: 3, afterMs: 0 }, { kind: "forever" });
      for (const spec of [group, brief!, lasting!]) await subject.start(spec);
      deepStrictEqual((await subject.exitOf(brief!)).exit, { kind: "exited", code: 3 });
      ok(await subject.containerizer.usage(group.containerId));
      strictEqual(subject.exits.length, 1);
      await subject.containerizer.kill(group.containerId, "SIGTERM");
      assertKilledBy(await subject.exitOf(group), 15);
      deepStrictEqual(
        subject.exits.map(({ containerId }) => containerId),
        [brief, lasting, group].map((spec) => spec?.containerId),
      );
      assertKilledBy(await subject.exitOf(lasting!), 15);
      await subject.end(group);
    },
  },
  {
    name: "a container without a command or nested containers exits immediately when killed",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const [group] = groupOf(harness);
      await subject.start(group);
      await subject.containerizer.kill(group.containerId, "SIGKILL");
      assertKilledBy(await subject.exitOf(group), 9);
      await subject.end(group);
      strictEqual(subject.exits.length, 1);
    },
  },
  {
    name: "nested containers are killed when their parent exits",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const outer = harness.spec({ kind: "forever" });
      const inner = { ...harness.spec({ kind: "stubborn" }), parent: outer.containerId };
      for (const spec of [outer, inner]) await subject.start(spec);
      await pause(300); // Give the commands time to install their signal handlers.
      await subject.containerizer.signal(outer.containerId, 15); // Only the outer container's own command receives the signal.
      assertKilledBy(await subject.exitOf(outer), 15);
      assertKilledBy(await subject.exitOf(inner), 9);
      strictEqual(subject.exits[0]?.containerId, inner.containerId);
      const late = { ...harness.spec({ kind: "forever" }), parent: outer.containerId };
      strictEqual((await subject.containerizer.launch(late, 1)).kind, "failed");
      await subject.end(outer, inner, late);
    },
  },
  {
    name: "nested containers and their parent outlive their containerizer",
    async run(harness) {
      const first = await Subject.fresh(harness);
      const [group, one, other] = groupOf(harness, { kind: "forever" }, { kind: "exit", code: 4, afterMs: 0 });
      for (const spec of [group, one!, other!]) await first.start(spec);
      await first.exitOf(other!);
      await first.containerizer.close();
      const second = new Subject(await harness.make(), harness.stepTimeoutMs);
      const found = await second.containerizer.recover([one!, other!, group]);
      strictEqual(found.get(group.containerId)?.kind, "running");
      strictEqual(found.get(one!.containerId)?.kind, "running");
      const ended = found.get(other!.containerId);
      deepStrictEqual(ended?.kind === "exited" && [ended.exit, ended.limitation], [{ kind: "exited", code: 4 }, undefined]);
      await second.containerizer.destroy(group.containerId);
      assertKilledBy(await second.exitOf(one!), 9);
      assertKilledBy(await second.exitOf(group), 9);
      await second.containerizer.close();
      const third = new Subject(await harness.make(), harness.stepTimeoutMs);
      for (const { kind } of (await third.containerizer.recover([group, one!])).values())
        ok(kind === "gone" || kind === "neverStarted", kind);
      await third.end(group, one!);
    },
  },
  {
    name: "updates the resource limits of a running container",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await subject.start(spec);
      const limitOf = async () => (await subject.containerizer.usage(spec.containerId))?.memLimitBytes;
      const before = await limitOf();
      for (const memMiB of [256, 128]) {
        await subject.containerizer.updateResources(spec.containerId, { cpus: 0.2, memMiB });
        if (before !== undefined) strictEqual(await limitOf(), memMiB * 2 ** 20); // A container without a memory limit has nothing to update.
      }
      await subject.containerizer.updateResources("unknown", { cpus: 1, memMiB: 64 });
      strictEqual(subject.exits.length, 0);
      await subject.end(spec);
    },
  },
  {
    name: "keeps a command check's output in the sandbox on request",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await subject.start(spec);
      const command = { kind: "shell", value: "echo leaving; echo sadly >&2; exit 3" } as const;
      const probe = { kind: "command", command, environment: {}, sandboxDir: spec.sandboxDir } as const;
      for (const keepsOutput of [true, false]) {
        const result = await subject.containerizer.runProbe(spec.containerId, { ...probe, keepsOutput }, harness.stepTimeoutMs);
        strictEqual(result.kind === "command" && result.exitCode, 3);
      }
      if (harness.hasSandboxes) {
        const logs = ["stdout", "stderr"].map((name) => readFileSync(`${spec.sandboxDir}/${name}`, "utf8"));
        deepStrictEqual(logs, ["leaving\n", "sadly\n"]);
      }
      await subject.end(spec);
    },
  },
  {
    name: "a command check returns its exit code, and fails on timeout",
    async run(harness) {
      const subject = await Subject.fresh(harness);
      const spec = harness.spec({ kind: "forever" });
      await subject.start(spec);
      const check = (value: string, timeoutMs: number) =>
        subject.containerizer.runProbe(
          spec.containerId,
          { kind: "command", command: { kind: "shell", value }, environment: {}, sandboxDir: spec.sandboxDir },
          timeoutMs,
        );
      deepStrictEqual(await check("exit 0", harness.stepTimeoutMs), { kind: "command", exitCode: 0 });
      const bad = await check("exit 7", harness.stepTimeoutMs);
      deepStrictEqual({ ...bad, message: undefined }, { kind: "command", exitCode: 7, message: undefined });
      strictEqual((await check("sleep 3600", 300)).kind, "failed");
      // The cases are: no timeout, a timeout with fractional milliseconds, and two timeouts that exceed the maximum timer delay.
      for (const timeoutMs of [0, harness.stepTimeoutMs + 0.5, 30 * 24 * 3_600_000, 1e12])
        deepStrictEqual(await check("sleep 0.1", timeoutMs), { kind: "command", exitCode: 0 }, `a timeout of ${timeoutMs} ms`);
      strictEqual(subject.exits.length, 0);
      await subject.end(spec);
    },
  },
];
