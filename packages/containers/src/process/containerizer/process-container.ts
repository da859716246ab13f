/** The process containerizer's in-memory state for one container. */
import type { ContainerSpec, LinuxSettings, Limitation } from "@mesolite/base";
import type { ContainerSignal } from "../../containerizer.ts";
import type { ProcessPlan } from "../apply-plan.ts";
import { readOnlyDirectories } from "../namespaces.ts";
import type { SystemUser } from "../../sandbox/system-user.ts";

export interface ProcessContainer {
  readonly containerId: string;
  /** The launch number, as used in the names of its files. */
  readonly launch: string;
  readonly parent: string | undefined;
  /** Whether the container is "held": it has no command, and therefore no process of its own. */
  readonly isHeld: boolean;
  readonly hasTerminal: boolean;
  readonly stopsChildrenFirst: boolean;
  /** Directories that are read-only for the container's processes. */
  readonly readOnly: readonly string[];
  readonly linux: LinuxSettings | undefined;
  /** The launch plan without its limits. Undefined if the plan contains nothing else. */
  plan: ProcessPlan | undefined;
  cpus: number;
  cpuLimit: number | undefined;
  user: SystemUser | undefined;
  /** The spec of a recovered container, until its user has been found. In the meantime, `user` must not be used. */
  awaitsUser?: ContainerSpec | undefined;
  phase: "launching" | "running" | "ended";
  /** The nested containers, including those that have exited. */
  nested: Set<ProcessContainer> | undefined;
  /**
   * The signal that was sent to kill the container. Set only for a container without a command, which then exits as soon as its
   * last nested container has exited.
   */
  killedWith: ContainerSignal | undefined;
  /** The supervisor's pid. It is 0 during the launch, and for a held container. */
  pid: number;
  /**
   * Cancels the launch. Like `onLaunchResult`, this field is set only during the launch, because an AbortController takes almost
   * 1 KB of memory.
   */
  cancel: AbortController | undefined;
  /** Set while the launch waits for its supervisor. */
  onLaunchResult: ((result: "started" | "failed") => void) | undefined;
  limitation: Limitation | undefined;
  /** Whether the exit has been reported to the listeners. */
  isExitReported: boolean;
  /** Called when the exit has been reported. */
  exitWaiters: readonly (() => void)[];
}

const noWaiters: ProcessContainer["exitWaiters"] = [];

export function newProcessContainer(spec: ContainerSpec, launch: string): ProcessContainer {
  return {
    containerId: spec.containerId,
    launch,
    parent: spec.parent,
    isHeld: spec.command.kind === "none",
    hasTerminal: spec.terminal !== undefined,
    stopsChildrenFirst: spec.stopsChildrenFirst === true && spec.terminal === undefined,
    readOnly: readOnlyDirectories(spec.volumes),
    linux: spec.linux,
    plan: undefined,
    nested: undefined,
    killedWith: undefined,
    cpus: spec.cpus,
    cpuLimit: spec.cpuLimit,
    user: undefined,
    phase: "launching",
    pid: 0,
    cancel: undefined,
    onLaunchResult: undefined,
    limitation: undefined,
    isExitReported: false,
    exitWaiters: noWaiters,
  };
}

/** Resolves when the exit of a running container has been reported. */
export function exitReported(container: ProcessContainer): Promise<void> {
  return new Promise((resolve) => (container.exitWaiters = [...container.exitWaiters, resolve]));
}
