import type { ContainerSpec, Exit, Limitation, Random, RecoveredContainer } from "@mesolite/base";
import type { EventQueue } from "../platform/event-queue.ts";
import { isExecutor } from "./executor-container.ts";

/** Receives container events on behalf of the agent process that is currently running. */
export interface HostListener {
  started(containerId: string): void;
  exited(containerId: string, exit: Exit, limitation: Limitation | undefined): void;
  launchFailed(containerId: string, message: string): void;
}

interface Container {
  /** The spec, updated with the container's current resources. */
  spec: ContainerSpec;
  phase: "launching" | "running" | "exited";
  exit: Exit;
  limitation: Limitation | undefined;
  program: Program | undefined;
  isResized: boolean;
  /**
   * The signal that was sent to kill this container. It is set only for a container without a command. Such a container exits
   * once all its nested containers have exited.
   */
  killedBy: number | undefined;
}

/** A running task, in its own container or in an executor. */
export type RunningTask = Pick<ContainerSpec, "taskId" | "frameworkId" | "environment" | "docker" | "network">;

/** A simulated program that runs in a container instead of a script. */
export interface Program {
  /** Handles SIGTERM. */
  terminate(): void;
  /** Called when the container has exited. */
  ended(): void;
  tasks(): readonly RunningTask[];
}

/** Returns a container's script as a list of words; see {@link ScriptedHost}. */
export type ScriptOf = (spec: ContainerSpec) => readonly string[];

interface HostOptions {
  readonly scriptOf?: ScriptOf | undefined;
  /** Returns the extra delay for a launch. */
  readonly extraLaunchMs?: () => number;
  /** Returns whether a launch fails regardless of its script. */
  readonly failsToStart?: (spec: ContainerSpec) => boolean;
  /** Returns the program for a newly started container, or undefined if the container follows its script. */
  readonly programOf?: (spec: ContainerSpec, script: readonly string[], exit: (exit: Exit) => void) => Program | undefined;
}

/**
 * A simulated machine whose containers survive agent restarts. Each container follows a script, which defaults to its command:
 *
 * - `run`: runs until it is killed
 * - `finish MS`, `fail MS CODE`: exits after MS
 * - `oom MS`: exceeds its memory limit after MS
 * - `stubborn`: ignores SIGTERM
 * - `drain MS`: exits MS after SIGTERM
 * - `burst MS`: exceeds its memory limit MS after SIGTERM
 * - `hang`: the launch never completes
 * - `broken`: the launch fails
 *
 * A launch takes time, like a real fetch. If the agent crashes during a launch, the command never starts. Nested containers
 * terminate with their parent. A container without a command exists until it is killed.
 */
export class ScriptedHost {
  readonly containers = new Map<string, Container>();
  /** Containers that were lost in a reboot, without a recorded exit status. */
  readonly #lost = new Set<string>();
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #listener: HostListener;
  readonly #scriptOf: ScriptOf;
  readonly #extraLaunchMs: () => number;
  readonly #failsToStart: (spec: ContainerSpec) => boolean;
  readonly #programOf: NonNullable<HostOptions["programOf"]>;

  constructor(queue: EventQueue, random: Random, listener: HostListener, options: HostOptions = {}) {
    this.#queue = queue;
    this.#random = random;
    this.#listener = listener;
    this.#scriptOf = options.scriptOf ?? commandWords;
    this.#extraLaunchMs = options.extraLaunchMs ?? (() => 0);
    this.#failsToStart = options.failsToStart ?? (() => false);
    this.#programOf = options.programOf ?? (() => undefined);
  }

  launch(spec: ContainerSpec): void {
    const known = this.containers.get(spec.containerId);
    if (known) return;
    if (spec.parent !== undefined && !this.#acceptsNested(spec.parent))
      return this.#queue.after(1, () => this.#listener.launchFailed(spec.containerId, "the parent container is not running"));
    const container: Container = {
      spec,
      phase: "launching",
      exit: { kind: "unknown" },
      limitation: undefined,
      program: undefined,
      isResized: false,
      killedBy: undefined,
    };
    this.containers.set(spec.containerId, container);
    const [script] = this.#scriptOf(spec);
    if (script === "hang") return;
    this.#queue.after(1 + this.#random.int(2000) + this.#extraLaunchMs(), () => {
      if (container.phase !== "launching" || this.containers.get(spec.containerId) !== container) return;
      if (script === "broken" || this.#failsToStart(spec)) {
        this.containers.delete(spec.containerId);
        return this.#listener.launchFailed(spec.containerId, "its artifact can't be fetched");
      }
      container.phase = "running";
      this.#listener.started(spec.containerId);
      container.program = this.#programOf(spec, this.#scriptOf(spec), (exit) => this.#end(container, exit));
      if (!container.program) this.#follow(container);
    });
  }

  kill(containerId: string, signal: "SIGTERM" | "SIGKILL"): void {
    const container = this.containers.get(containerId);
    if (!container || container.phase === "exited") return;
    if (container.phase === "launching") {
      this.containers.delete(containerId);
      this.#queue.after(1, () => this.#listener.launchFailed(containerId, "the launch was cancelled"));
      return;
    }
    for (const nested of this.#nestedIn(containerId)) this.kill(nested.spec.containerId, signal);
    if (container.spec.command.kind === "none") {
      container.killedBy = signal === "SIGTERM" ? 15 : 9;
      return this.#endEmpty(container);
    }
    if (signal === "SIGTERM" && container.program) return container.program.terminate();
    const [script, ms = "0"] = signal === "SIGTERM" ? this.#scriptOf(container.spec) : [];
    if (script === "stubborn") return;
    if (script === "burst") return this.#burst(container, Number(ms));
    this.#queue.after(1 + this.#random.int(100) + (script === "drain" ? Number(ms) : 0), () =>
      this.#end(container, { kind: "signaled", signal: signal === "SIGTERM" ? 15 : 9 }),
    );
  }

  /** Kills a container if it is still running, nested containers first, and removes it. */
  destroy(containerId: string): void {
    const container = this.containers.get(containerId);
    if (!container) return;
    for (const nested of this.#nestedIn(containerId)) this.destroy(nested.spec.containerId);
    this.#end(container, { kind: "signaled", signal: 9 });
    container.phase = "exited";
    this.containers.delete(containerId);
  }

  resize(containerId: string, size: Pick<ContainerSpec, "cpus" | "lowPriorityCpus" | "memMiB">): void {
    const container = this.containers.get(containerId);
    if (container?.phase !== "running") return;
    container.isResized = true;
    container.spec = { ...container.spec, cpus: size.cpus, lowPriorityCpus: size.lowPriorityCpus, memMiB: size.memMiB };
  }

  setGpus(containerId: string, gpus: readonly string[]): void {
    const container = this.containers.get(containerId);
    if (container?.phase === "running") container.spec = { ...container.spec, gpus };
  }

  /** Returns the GPUs of each container that is launching or running. */
  gpuAccess(): ReadonlyMap<string, readonly string[]> {
    const access = new Map<string, readonly string[]>();
    for (const [id, { phase, spec }] of this.containers) if (phase !== "exited") access.set(id, spec.gpus ?? []);
    return access;
  }

  /** Cancels all launches in progress, because the agent process has exited. */
  agentCrashed(): void {
    for (const [id, container] of this.containers) if (container.phase === "launching") this.containers.delete(id);
  }

  /** Simulates a reboot: all containers terminate, and all recorded exit statuses are lost. */
  reboot(): void {
    for (const [id, container] of this.containers) {
      if (container.phase !== "launching") this.#lost.add(id);
      container.phase = "exited";
      container.program?.ended();
    }
    this.containers.clear();
  }

  /** Called when an agent restarts. Returns the state of each checkpointed container in `specs`, and kills all other containers. */
  recover(specs: readonly ContainerSpec[]): { containerId: string; state: RecoveredContainer }[] {
    const wanted = new Set(specs.map((spec) => spec.containerId));
    for (const [id, container] of this.containers) if (!wanted.has(id)) this.#stop(container);
    for (const id of this.containers.keys()) if (!wanted.has(id)) this.containers.delete(id);
    return specs.map(({ containerId }) => ({ containerId, state: this.#found(containerId) }));
  }

  /** Kills a container and its nested containers without notifying the listener. */
  #stop(container: Container): void {
    for (const nested of this.#nestedIn(container.spec.containerId)) this.#stop(nested);
    if (container.phase !== "running") return;
    container.phase = "exited";
    container.exit = { kind: "signaled", signal: 9 };
    container.program?.ended();
  }

  alive(): ContainerSpec[] {
    return this.#running().map(({ spec }) => spec);
  }

  /** Returns all running tasks, whether in their own containers or in executors. */
  tasks(): readonly RunningTask[] {
    const tasks: RunningTask[] = [];
    for (const { spec, program } of this.#running())
      if (program) tasks.push(...program.tasks());
      else if (spec.command.kind !== "none") tasks.push(spec);
    return tasks;
  }

  #running(): readonly Container[] {
    const running: Container[] = [];
    for (const container of this.containers.values()) if (container.phase === "running") running.push(container);
    return running;
  }

  #acceptsNested(containerId: string): boolean {
    const container = this.containers.get(containerId);
    return container?.phase === "running" && container.killedBy === undefined;
  }

  #nestedIn(containerId: string): readonly Container[] {
    return [...this.containers.values()].filter(({ spec }) => spec.parent === containerId);
  }

  #endEmpty(container: Container): void {
    const { killedBy, spec } = container;
    if (killedBy === undefined || this.#nestedIn(spec.containerId).some(({ phase }) => phase !== "exited")) return;
    this.#end(container, { kind: "signaled", signal: killedBy });
  }

  /**
   * Returns the containers whose resources count as used. An executor's container counts only after the agent has resized it or
   * started a nested container in it. Until then, its size may still include the resources of tasks that have since been killed.
   */
  busy(): ContainerSpec[] {
    const isUsed = ({ spec, isResized }: Container): boolean =>
      !isExecutor(spec) || isResized || this.#nestedIn(spec.containerId).length > 0;
    return this.#running()
      .filter(isUsed)
      .map(({ spec }) => spec);
  }

  #found(containerId: string): RecoveredContainer {
    const container = this.containers.get(containerId);
    if (!container) return { kind: this.#lost.has(containerId) ? "gone" : "neverStarted" };
    return container.phase === "running"
      ? { kind: "running" }
      : { kind: "exited", exit: container.exit, ...(container.limitation && { limitation: container.limitation }) };
  }

  #follow(container: Container): void {
    const [name, ms = "0", code = "1"] = this.#scriptOf(container.spec);
    if (name === "finish") this.#queue.after(Number(ms), () => this.#end(container, { kind: "exited", code: 0 }));
    if (name === "fail") this.#queue.after(Number(ms), () => this.#end(container, { kind: "exited", code: Number(code) }));
    if (name === "oom") this.#burst(container, Number(ms));
  }

  #burst(container: Container, afterMs: number): void {
    this.#queue.after(afterMs, () => this.#end(container, { kind: "signaled", signal: 9 }, overMemory(container.spec)));
  }

  #end(container: Container, exit: Exit, limitation?: Limitation): void {
    if (container.phase !== "running") return;
    const { containerId, parent } = container.spec;
    for (const nested of this.#nestedIn(containerId)) this.#endNested(nested);
    container.phase = "exited";
    container.exit = exit;
    container.limitation = limitation;
    container.program?.ended();
    this.#listener.exited(containerId, exit, limitation);
    const parentContainer = this.containers.get(parent ?? "");
    if (parentContainer) this.#endEmpty(parentContainer);
  }

  #endNested(container: Container): void {
    if (container.phase === "launching") this.kill(container.spec.containerId, "SIGKILL");
    else this.#end(container, { kind: "signaled", signal: 9 });
  }
}

function overMemory({ memMiB }: ContainerSpec): Limitation {
  return { reason: "REASON_CONTAINER_LIMITATION_MEMORY", message: `Memory limit exceeded: ${memMiB} MB were allowed` };
}

function commandWords(spec: ContainerSpec): readonly string[] {
  return spec.command.kind === "shell" ? spec.command.value.split(" ") : [];
}
