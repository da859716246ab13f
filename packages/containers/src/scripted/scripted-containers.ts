/**
 * Simulated containers, with no processes or files and an injected clock. The API is synchronous, so that a deterministic
 * simulator can drive it. {@link scriptedContainerizer} wraps it in the `Containerizer` interface.
 *
 * A `ScriptedHost` represents one machine. Like real processes, its containers outlive the agents that use it.
 */
import type {
  CheckProbe,
  CheckResult,
  ContainerResources,
  ContainerSpec,
  ContainerUsage,
  Exit,
  RecoveredContainer,
} from "@mesolite/base";
import type { ContainerExited, ContainerSignal, LaunchOutcome } from "../containerizer.ts";
import { timerLimit } from "../deadline.ts";
import { type Script, scriptOf } from "./script.ts";

export interface ScriptedClock {
  now(): number;
  /**
   * Calls `callback` after `delayMs`, and returns a function that cancels the timer. Timers that are due at the same time fire in
   * creation order.
   */
  after(delayMs: number, callback: () => void): () => void;
}

interface ScriptedContainer {
  readonly spec: ContainerSpec;
  resources: ContainerResources;
  /**
   * The signal that was sent to kill the container. Set only for a container without a command, which then exits as soon as its
   * last nested container has exited.
   */
  killedWith?: ContainerSignal;
  readonly script: Script;
  readonly startedMs: number;
  state:
    | { readonly kind: "launching" }
    | { readonly kind: "running" }
    | { readonly kind: "ended"; readonly exited: ContainerExited };
  /** Cancels the container's pending timer. */
  stop: () => void;
  pid: number;
}

/** Called by the host. Replaced when an agent restarts. */
export type ExitListener = (exited: ContainerExited) => void;

const signalNumbers: Readonly<Record<ContainerSignal, number>> = { SIGTERM: 15, SIGKILL: 9 };

export class ScriptedHost {
  readonly #clock: ScriptedClock;
  readonly #containers = new Map<string, ScriptedContainer>();
  /** The agent's callbacks for launches that have not started yet. */
  readonly #waiting = new Map<string, (outcome: LaunchOutcome) => void>();
  #nextPid = 1000;
  #onExit: ExitListener = () => {};

  constructor(clock: ScriptedClock) {
    this.#clock = clock;
  }

  /** Attaches a new agent to the host. The previous agent receives no more events, and its pending launches are dropped. */
  attach(onExit: ExitListener): void {
    this.#onExit = onExit;
    this.#waiting.clear();
    for (const [id, container] of this.#containers) {
      if (container.state.kind !== "launching") continue;
      container.stop();
      this.#containers.delete(id);
    }
  }

  /** Calls `done` once: immediately if the launch is rejected, and otherwise after the script's `start` delay. */
  launch(spec: ContainerSpec, done: (outcome: LaunchOutcome) => void): void {
    const script = scriptOf(spec);
    if (this.#containers.has(spec.containerId)) return done(failed("a container with this ID already exists"));
    if (!script.ok) return done(failed(script.error));
    const parent = this.#containers.get(spec.parent ?? "");
    if (spec.parent !== undefined && (parent?.state.kind !== "running" || parent.killedWith !== undefined))
      return done(failed(`the parent container ${spec.parent} is not running`));
    const container: ScriptedContainer = {
      spec,
      resources: spec,
      script: script.value,
      startedMs: this.#clock.now(),
      state: { kind: "launching" },
      stop: () => {},
      pid: this.#nextPid++,
    };
    this.#containers.set(spec.containerId, container);
    this.#waiting.set(spec.containerId, done);
    if (container.script.startMs === 0) this.#start(container);
    else container.stop = this.#clock.after(container.script.startMs, () => this.#start(container));
  }

  kill(containerId: string, signal: ContainerSignal): void {
    const container = this.#containers.get(containerId);
    if (!container || container.state.kind === "ended") return;
    if (container.state.kind === "launching") {
      container.stop();
      this.#containers.delete(containerId);
      return this.#resolveLaunch(containerId, failed("the container was killed before it started"));
    }
    for (const nested of this.#nestedIn(containerId)) this.kill(nested.spec.containerId, signal);
    if (container.spec.command.kind === "none") {
      container.killedWith = signal;
      return this.#stopIfEmpty(container);
    }
    this.#deliverSignal(container, signalNumbers[signal]);
  }

  /** Any signal other than SIGKILL acts like SIGTERM. Returns false if no command is running. */
  signal(containerId: string, signal: number): boolean {
    const container = this.#containers.get(containerId);
    if (container?.state.kind !== "running" || container.spec.command.kind === "none") return false;
    this.#deliverSignal(container, signal);
    return true;
  }

  #deliverSignal(container: ScriptedContainer, signal: number): void {
    const { containerId } = container.spec;
    const isKill = signal === signalNumbers.SIGKILL;
    if (!isKill && container.script.stubborn) return;
    container.stop();
    const exit: Exit = { kind: "signaled", signal };
    container.stop = this.#clock.after(isKill ? 0 : container.script.termMs, () => this.#end(container, { containerId, exit }));
  }

  updateResources(containerId: string, resources: ContainerResources): void {
    const container = this.#containers.get(containerId);
    if (container?.state.kind === "running") container.resources = resources;
  }

  /** Simulates recovery after an agent restart. See `Containerizer.recover`. */
  recover(specs: readonly ContainerSpec[]): ReadonlyMap<string, RecoveredContainer> {
    const wanted = new Set(specs.map((spec) => spec.containerId));
    for (const id of [...this.#containers.keys()]) if (!wanted.has(id)) this.destroy(id);
    return new Map(specs.map((spec) => [spec.containerId, this.#describe(spec.containerId)]));
  }

  destroy(containerId: string): void {
    const container = this.#containers.get(containerId);
    if (!container) return;
    for (const nested of this.#nestedIn(containerId)) this.destroy(nested.spec.containerId);
    container.stop();
    if (container.state.kind === "launching")
      this.#resolveLaunch(containerId, failed("the container was killed before it started"));
    if (container.state.kind === "running") this.#end(container, { containerId, exit: { kind: "signaled", signal: 9 } });
    this.#containers.delete(containerId);
  }

  usage(containerId: string): ContainerUsage | undefined {
    const container = this.#containers.get(containerId);
    if (container?.state.kind !== "running") return undefined;
    const timestampMs = this.#clock.now();
    const { cpus, memMiB } = container.resources;
    return {
      timestampMs,
      cpusLimit: cpus,
      cpusUserSecs: (cpus * (timestampMs - container.startedMs)) / 1000,
      memLimitBytes: memMiB * 2 ** 20,
      memRssBytes: memMiB * 2 ** 19,
      processes: 1,
    };
  }

  /**
   * Command checks are interpreted like scripts (`exit 7`, `sleep 3600`). Network checks succeed while the container is running.
   */
  runProbe(containerId: string, probe: CheckProbe, timeoutMs: number, done: (result: CheckResult) => void): void {
    const running = this.#containers.get(containerId)?.state.kind === "running";
    if (!running) return done({ kind: "failed", message: "the container is not running" });
    if (probe.kind === "tcp") return done({ kind: "tcp", connected: true });
    if (probe.kind === "http") return done({ kind: "http", statusCode: 200 });
    const script = scriptOf(probe);
    const exitCode = script.ok && script.value.end.kind === "exit" ? script.value.end.code : 0;
    const runMs = script.ok ? (script.value.runMs ?? Infinity) : 0;
    const limitMs = timerLimit(timeoutMs) ?? Infinity;
    if (runMs > limitMs)
      this.#clock.after(limitMs, () => done({ kind: "failed", message: `the command timed out after ${timeoutMs} ms` }));
    else this.#clock.after(runMs, () => done({ kind: "command", exitCode }));
  }

  /** Returns the ids of all running containers, including those that no agent knows about. */
  running(): readonly string[] {
    return [...this.#containers.values()].filter((one) => one.state.kind === "running").map((one) => one.spec.containerId);
  }

  /** Simulates a reboot. All containers disappear without an exit status. */
  reboot(): void {
    for (const container of this.#containers.values()) container.stop();
    this.#containers.clear();
    this.#waiting.clear();
  }

  #start(container: ScriptedContainer): void {
    const { script } = container;
    const { containerId } = container.spec;
    if (script.failure !== undefined) {
      this.#containers.delete(containerId);
      return this.#resolveLaunch(containerId, failed(script.failure));
    }
    container.state = { kind: "running" };
    this.#resolveLaunch(containerId, { kind: "started", pid: container.pid });
    if (script.runMs !== undefined)
      container.stop = this.#clock.after(script.runMs, () => this.#end(container, exitOf(container)));
  }

  #end(container: ScriptedContainer, exited: ContainerExited): void {
    if (container.state.kind !== "running") return; // The exit of a nested container may already have stopped this container.
    for (const { spec } of this.#nestedIn(container.spec.containerId)) this.#endNested(spec.containerId);
    container.state = { kind: "ended", exited };
    container.stop = () => {};
    this.#onExit(exited);
    const parent = this.#containers.get(container.spec.parent ?? "");
    if (parent) this.#stopIfEmpty(parent);
  }

  #endNested(containerId: string): void {
    const container = this.#containers.get(containerId);
    container?.stop();
    if (container?.state.kind === "launching") this.kill(containerId, "SIGKILL");
    else if (container) this.#end(container, { containerId, exit: { kind: "signaled", signal: 9 } });
  }

  #stopIfEmpty(container: ScriptedContainer): void {
    const { killedWith, spec } = container;
    if (killedWith === undefined || this.#nestedIn(spec.containerId).some((one) => one.state.kind !== "ended")) return;
    this.#end(container, { containerId: spec.containerId, exit: { kind: "signaled", signal: signalNumbers[killedWith] } });
  }

  #nestedIn(containerId: string): readonly ScriptedContainer[] {
    return [...this.#containers.values()].filter((one) => one.spec.parent === containerId);
  }

  #resolveLaunch(containerId: string, outcome: LaunchOutcome): void {
    const done = this.#waiting.get(containerId);
    this.#waiting.delete(containerId);
    done?.(outcome);
  }

  #describe(containerId: string): RecoveredContainer {
    const container = this.#containers.get(containerId);
    switch (container?.state.kind) {
      case "running":
        return { kind: "running", pid: container.pid };
      case "ended": {
        const { exit, limitation } = container.state.exited;
        return { kind: "exited", exit, ...(limitation && { limitation }) };
      }
      case "launching":
      case undefined:
        return { kind: "neverStarted" };
    }
  }
}

function exitOf(container: ScriptedContainer): ContainerExited {
  const { end } = container.script;
  const { containerId, memMiB } = container.spec;
  switch (end.kind) {
    case "exit":
      return { containerId, exit: { kind: "exited", code: end.code } };
    case "signal":
      return { containerId, exit: { kind: "signaled", signal: end.signal } };
    case "oom": {
      const message = `Memory limit exceeded: Requested: ${memMiB}MB Maximum Used: ${memMiB}MB`;
      return {
        containerId,
        exit: { kind: "signaled", signal: 9 },
        limitation: { reason: "REASON_CONTAINER_LIMITATION_MEMORY", message },
      };
    }
  }
}

function failed(message: string): LaunchOutcome {
  return { kind: "failed", message, reason: "REASON_CONTAINER_LAUNCH_FAILED" };
}
