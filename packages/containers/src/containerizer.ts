/**
 * The interface between the agent and its container runtime. The implementations are host processes (`process/`), the Docker
 * Engine (`docker/`) and a scripted one for simulations (`scripted/`). All of them pass the tests in `contract/`.
 *
 * A container outlives the containerizer object and the agent process: `close` detaches from it and `recover` finds it again.
 * Methods report external failures (a missing image, a full disk, a container that is gone) as return values, not as exceptions.
 */
import type {
  CheckProbe,
  CheckResult,
  ContainerNetwork,
  ContainerResources,
  ContainerSpec,
  ContainerUsage,
  Exit,
  ImageQuery,
  Limitation,
  PullTransfer,
  RecoveredContainer,
  Result,
  SessionSpec,
} from "@mesolite/base";
import type { ContainerEntry } from "./container-entry.ts";
import type { Session, TerminalInput } from "./sessions/session.ts";
import type { ResumeTarget } from "./pause-watchdog/pause-watchdog.ts";

/** The result of a launch. Each `launch` call has exactly one. */
export type LaunchOutcome =
  | {
      readonly kind: "started";
      /** The host pid of the main process, or of its supervisor. */
      readonly pid?: number;
      readonly networkInfo?: ContainerNetwork;
      /** The container's host name, if the task has not chosen one. */
      readonly generatedHostName?: string;
      /** The `data` of TASK_RUNNING: Docker's inspect response, as a JSON array in UTF-8. */
      readonly data?: Uint8Array;
    }
  /** The command did not start and never will. `message` goes into the task's status. No exit is reported afterwards. */
  | { readonly kind: "failed"; readonly message: string; readonly reason: LaunchFailureReason };

/** The Mesos TaskStatus reason for a failed launch. */
export type LaunchFailureReason = "REASON_CONTAINER_LAUNCH_FAILED";

/** The steps before `started`. Not every containerizer reports all of them. */
export type LaunchProgress =
  | { readonly kind: "fetching"; readonly uri: string }
  | { readonly kind: "pulling"; readonly image: string }
  /** More of the last URI or image has arrived. */
  | { readonly kind: "received"; readonly bytes: number; readonly totalBytes: number | undefined }
  | { readonly kind: "starting" }
  /** The container has an address on the cluster network, and is about to be created. */
  | { readonly kind: "addressed"; readonly network: ContainerNetwork };

/**
 * Reports that a container's main process exited. A containerizer emits this event exactly once for each started container, and
 * only after the container's `launch` call has resolved.
 */
export interface ContainerExited {
  readonly containerId: string;
  readonly exit: Exit;
  readonly limitation?: Limitation;
}

/** A container reached a limit that throttles it instead of killing it. */
export interface ContainerThrottled {
  readonly containerId: string;
  /** A user-facing message that says which limit was reached, and by how much. */
  readonly message: string;
}

/** Data accumulates in a directory of a container's writable layer, or no longer does. */
export interface LayerData {
  readonly containerId: string;
  readonly directory: string | undefined;
}

/** What a container engine stores for a container outside its sandbox. */
export interface EngineStorage {
  /** The engine's directory for the container, which holds its log. */
  readonly dir: string;
  /** A directory on the disk of the writable layer. With the containerd image store, that can be another disk. */
  readonly layerDir: string;
  readonly layerBytes: number;
  /** The engine's own writable volumes, such as those that the image declares. */
  readonly volumePaths: readonly string[];
}

export type ContainerSignal = "SIGTERM" | "SIGKILL";

export interface Containerizer {
  /** Pulls or loads an image ahead of its launch. */
  prepareImage?(request: PullTransfer & Pick<ImageQuery, "pullConfig">, signal: AbortSignal): Promise<Result<unknown>>;
  /**
   * Creates the sandbox, fetches the URIs, and starts the container's command, if it has one. Resolves when the command is
   * running or is certain never to run.
   * @param attempt starts at 1. If `recover` reported the container as `neverStarted`, the next launch must use a higher number.
   */
  launch(spec: ContainerSpec, attempt: number, progress?: (step: LaunchProgress) => void): Promise<LaunchOutcome>;
  /**
   * Sends a signal to every process of the container and of its nested containers. Resolves when the signal has been sent;
   * `onExit` reports the exit later.
   *
   * If the command has not started yet, the launch is cancelled with the outcome `failed`. A container without a command exits
   * once all its nested containers have exited. Does nothing for unknown or exited containers.
   */
  kill(containerId: string, signal: ContainerSignal): Promise<void>;
  /**
   * Sends a signal, by number, to the main process of a running container. Its other processes receive the signal only if the
   * main process forwards it.
   * @returns an error message if the signal could not be delivered
   */
  signal(containerId: string, signal: number): Promise<Result<undefined>>;
  /**
   * Updates the resource limits of a running container. A memory limit below the current usage would kill the container, so in
   * that case the old limit stays until the next call. Does nothing for containers that are not running.
   */
  updateResources(containerId: string, resources: ContainerResources): Promise<void>;
  /**
   * Replaces the GPUs that a running container and its nested containers can open. Absent if the containerizer cannot change the
   * devices of a running container.
   * @throws if access could not be changed
   */
  setGpus?(containerId: string, gpus: readonly string[]): Promise<void>;
  /**
   * Suspends or resumes the processes of a running container, but not those of its nested containers. The caller must also resume
   * a container that could not be paused.
   * @throws if the state could not be changed
   */
  setPaused?(containerId: string, isPaused: boolean): Promise<void>;
  /** Returns undefined if the container is not running. */
  resumeTarget?(containerId: string): ResumeTarget | undefined;
  /** Calls `listener` when a running container is throttled. Returns a function that removes the listener. */
  onThrottled(listener: (held: ContainerThrottled) => void): () => void;

  /** Sets the only listener. It is called only if the disk isolator measures the containers. */
  onLayerData?(listener: (found: LayerData) => void): void;
  /**
   * Calls `listener` for every exit. Nested containers exit before their parent. Returns a function that removes the listener.
   */
  onExit(listener: (exited: ContainerExited) => void): () => void;
  /**
   * Recovers containers when the agent starts. Must be called once, before any other method. Containers in `specs` that are still
   * running are adopted, and `onExit` reports when they exit. Any of this agent's containers that are not in `specs` are killed
   * and cleaned up.
   * @param specs the containers that the agent has checkpointed
   * @returns one entry per spec
   */
  recover(specs: readonly ContainerSpec[]): Promise<ReadonlyMap<string, RecoveredContainer>>;
  /**
   * Kills what is left of a container and its nested containers, and removes their cgroups and records. The sandbox is kept.
   * Unknown ids are ignored.
   */
  destroy(containerId: string): Promise<void>;
  /** Returns undefined if the container is not running. */
  usage(containerId: string): Promise<ContainerUsage | undefined>;
  /** Measures a running container's storage, which is expensive. @throws if the engine does not respond */
  storage?(containerId: string): Promise<EngineStorage | undefined>;
  /** Removes the destroyed containers that are being kept for inspection, to free disk space. */
  removeExited?(): Promise<void>;
  /** Runs one check. Resolves within `timeoutMs` (0 means no timeout) plus the time needed to kill the check's processes. */
  runProbe(containerId: string, probe: CheckProbe, timeoutMs: number): Promise<CheckResult>;
  /** Runs an interactive command inside a running container. The session ends when the container or the agent exits. */
  openSession(containerId: string, spec: SessionSpec): Promise<Result<Session>>;
  /** Returns undefined if the container has no running process. @throws if the engine does not respond */
  entry?(containerId: string): Promise<ContainerEntry | undefined>;
  /** Opens the terminal of a running container whose spec requests one. */
  openTerminal(containerId: string): Promise<Result<TerminalInput>>;
  /** Appends a line to the sandbox's stderr, alongside the task's own output. Best effort. */
  note(containerId: string, sandboxDir: string, line: string): void;
  /** Stops monitoring and stops helper processes. Containers keep running. */
  close(): Promise<void>;
}
