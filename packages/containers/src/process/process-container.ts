/** What the process containerizer keeps in memory about one container. */
import type { ContainerSpec, LinuxSettings, Limitation } from "@mesolite/base";
import type { ContainerSignal } from "../port.ts";
import type { ProcessPlan } from "./apply-plan.ts";
import { readOnlyDirectories } from "./own-place.ts";
import type { SystemUser } from "./system-user.ts";

export interface ProcessContainer {
  readonly containerId: string;
  /** Number of the launch, as in the names of its files. */
  readonly launch: string;
  readonly parent: string | undefined;
  /** It has no command, and so no process of its own. */
  readonly isHeld: boolean;
  readonly hasTerminal: boolean;
  /** Directories that its processes can't write to. */
  readonly readOnly: readonly string[];
  readonly linux: LinuxSettings | undefined;
  /** Undefined if the isolators add nothing but limits. */
  plan: ProcessPlan | undefined;
  cpus: number;
  cpuLimit: number | undefined;
  user: SystemUser | undefined;
  phase: "launching" | "running" | "ended";
  /** The containers nested in it, ended ones too. */
  nested: Set<ProcessContainer> | undefined;
  /** What a held container was killed with: it ends with the last of its nested ones. */
  killedWith: ContainerSignal | undefined;
  /** The supervisor; 0 while launching, and of one that is held. */
  pid: number;
  /** Cancels what a launch is doing. Only while it launches, like `heard`: a controller takes most of a KB. */
  cancel: AbortController | undefined;
  /** Set while the launch waits for its supervisor. */
  heard: ((words: "started" | "failed") => void) | undefined;
  limitation: Limitation | undefined;
  /** Whoever listens knows how it ended. */
  isExitTold: boolean;
  /** Called when the exit has been reported. */
  exitWaiters: readonly (() => void)[];
}

const nobody: ProcessContainer["exitWaiters"] = [];

export function newProcessContainer(spec: ContainerSpec, launch: string): ProcessContainer {
  return {
    containerId: spec.containerId,
    launch,
    parent: spec.parent,
    isHeld: spec.command.kind === "none",
    hasTerminal: spec.terminal !== undefined,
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
    heard: undefined,
    limitation: undefined,
    isExitTold: false,
    exitWaiters: nobody,
  };
}

/** Resolves when the exit of a container that runs has been reported. */
export function exitReported(container: ProcessContainer): Promise<void> {
  return new Promise((resolve) => (container.exitWaiters = [...container.exitWaiters, resolve]));
}
