import type { ContainerSpec, Exit, Limitation, Random, RecoveredContainer } from "@mesolite/base";
import type { EventQueue } from "../platform/event-queue.ts";
import { isExecutor } from "./executor-container.ts";

/** What happened to a container, told to the agent that is up at that moment. */
export interface HostListener {
  started(containerId: string): void;
  exited(containerId: string, exit: Exit, limitation: Limitation | undefined): void;
  launchFailed(containerId: string, message: string): void;
}

interface Container {
  /** With the resources that it has now. */
  spec: ContainerSpec;
  phase: "launching" | "running" | "exited";
  exit: Exit;
  limitation: Limitation | undefined;
  program: Program | undefined;
  isResized: boolean;
  /** One without a command was killed, and ends with the last of its nested ones. */
  killedBy: number | undefined;
}

/** A task, whoever runs it. */
export type RunningTask = Pick<ContainerSpec, "taskId" | "frameworkId" | "environment">;

/** What runs in a container instead of a script. */
export interface Program {
  /** SIGTERM. */
  terminate(): void;
  /** The container is over. */
  ended(): void;
  tasks(): readonly RunningTask[];
}

/** The words of what a container does; see {@link ScriptedHost}. */
export type ScriptOf = (spec: ContainerSpec) => readonly string[];

interface HostOptions {
  readonly scriptOf?: ScriptOf | undefined;
  /** How much longer than usual a launch takes. */
  readonly extraLaunchMs?: () => number;
  /** Whether a launch fails, whatever its script says. */
  readonly failsToStart?: (spec: ContainerSpec) => boolean;
  /** The program of a container that has just started; undefined: it follows its script. */
  readonly programOf?: (spec: ContainerSpec, script: readonly string[], exit: (exit: Exit) => void) => Program | undefined;
}

/**
 * A machine whose containers follow a script, by default their command, and outlive the agent:
 * `run` (until killed), `finish MS`, `fail MS CODE`, `oom MS` (over its memory), `stubborn` (ignores SIGTERM), `drain MS` (needs that long after SIGTERM), `burst MS` (then goes over its memory), `hang` (a launch without
 * end), `broken` (a launch that fails). Launching takes a while, as a fetch does; an agent's crash during it means that the command never
 * started. Containers may be nested in others, and end with them; one without a command stays until it is ended.
 */
export class ScriptedHost {
  readonly containers = new Map<string, Container>();
  /** Containers that a reboot ended, and nobody recorded how. */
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
    if (spec.parent !== undefined && !this.#takesNested(spec.parent))
      return this.#queue.after(1, () => this.#listener.launchFailed(spec.containerId, "the container around it does not run"));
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

  /** Ends what still runs, the nested ones first, and forgets it. */
  destroy(containerId: string): void {
    const container = this.containers.get(containerId);
    if (!container) return;
    for (const nested of this.#nestedIn(containerId)) this.destroy(nested.spec.containerId);
    this.#end(container, { kind: "signaled", signal: 9 });
    container.phase = "exited";
    this.containers.delete(containerId);
  }

  resize(containerId: string, size: Pick<ContainerSpec, "cpus" | "memMiB">): void {
    const container = this.containers.get(containerId);
    if (container?.phase !== "running") return;
    container.isResized = true;
    container.spec = { ...container.spec, cpus: size.cpus, memMiB: size.memMiB };
  }

  /** The agent's process ended: launches that had not started will not start. */
  agentCrashed(): void {
    for (const [id, container] of this.containers) if (container.phase === "launching") this.containers.delete(id);
  }

  /** The machine went down: all its containers end, and what was known of those that had ended is gone. */
  reboot(): void {
    for (const [id, container] of this.containers) {
      if (container.phase !== "launching") this.#lost.add(id);
      container.phase = "exited";
      container.program?.ended();
    }
    this.containers.clear();
  }

  /** What a restarted agent finds of the containers it remembers; others of this machine are ended. */
  recover(specs: readonly ContainerSpec[]): { containerId: string; state: RecoveredContainer }[] {
    const wanted = new Set(specs.map((spec) => spec.containerId));
    for (const [id, container] of this.containers) if (!wanted.has(id)) this.#stop(container);
    for (const id of this.containers.keys()) if (!wanted.has(id)) this.containers.delete(id);
    return specs.map(({ containerId }) => ({ containerId, state: this.#found(containerId) }));
  }

  /** Kills a container with what is nested in it, and nobody hears of it. */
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

  /** What runs here, in containers of its own or in those of executors. */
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

  #takesNested(containerId: string): boolean {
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
   * The containers that use what they were given. An executor has no tasks before its agent has first fitted its container to them: it may
   * have started with the room of some that were killed meanwhile.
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
    const around = this.containers.get(parent ?? "");
    if (around) this.#endEmpty(around);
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
