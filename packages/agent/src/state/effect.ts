import type { CheckProbe, CommonEffect, ContainerResources, ContainerSpec } from "@mesolite/base";
import type { executor } from "@mesolite/wire";
import type { AgentTimer } from "./event.ts";
import type { VolumeStep } from "./checkpointed-resources.ts";
import type { AgentOutbound } from "./message.ts";

/** The combined resources of an executor and the tasks in its container. */
export type ContainerSize = Pick<
  ContainerResources,
  "cpus" | "lowPriorityCpus" | "cpuLimit" | "memMiB" | "memLimitMiB" | "diskMiB" | "networkMbits"
>;

export interface LaunchContainer {
  readonly kind: "launchContainer";
  readonly spec: ContainerSpec;
  readonly attempt: number;
  /** Whether the container calls the agent's API itself and therefore gets an authentication token. */
  readonly isExecutor?: boolean;
}

/**
 * The side effects that the agent core requests. The `persist` effects of a batch are committed before any of its other effects
 * are performed.
 */
export type AgentEffect =
  | CommonEffect<AgentTimer>
  | { readonly kind: "send"; readonly to: string; readonly message: AgentOutbound }
  | { readonly kind: "link"; readonly to: string }
  | { readonly kind: "unlink"; readonly to: string }
  /** Authenticate with the master. Results in one `authenticationEnded` event, unless another attempt is requested first. */
  | { readonly kind: "authenticate"; readonly master: string; readonly number: number }
  /** Detect the leading master again. Results in `masterDetected`. */
  | { readonly kind: "detectMaster" }
  /**
   * Fetch the URIs and start the container. Results in `containerStarted` or `containerLaunchFailed`, and later
   * `containerExited`. It is idempotent by container ID. `attempt` starts at 1 and increases when a restarted agent repeats a
   * launch.
   */
  | LaunchContainer
  /**
   * Signal every process of the container. SIGTERM cancels a launch that is in progress, which results in `containerLaunchFailed`
   * or `containerExited`. Unknown containers are ignored.
   */
  | { readonly kind: "killContainer"; readonly containerId: string; readonly signal: "SIGTERM" | "SIGKILL" }
  /** Update a container's shares and limits after its tasks have changed. Terminated containers are ignored. */
  | ({ readonly kind: "resizeContainer"; readonly containerId: string } & ContainerSize)
  /** Set the GPUs that a running custom executor can access. Results in `containerGpusSet`. */
  | { readonly kind: "setContainerGpus"; readonly containerId: string; readonly gpus: readonly string[] }
  /**
   * Send an event to an executor that subscribed over HTTP. If the stream is closed, the event is dropped. The core learns of the
   * closed stream from `executorDisconnected`.
   */
  | { readonly kind: "sendToExecutor"; readonly streamId: string; readonly event: executor.Event }
  | { readonly kind: "closeExecutorStream"; readonly streamId: string }
  /** Release the cgroup, runtime directory and Docker container of an exited container. The sandbox is kept. */
  | { readonly kind: "destroyContainer"; readonly containerId: string }
  /**
   * Determine the state of the listed containers, and kill any other containers of this agent. Results in one
   * `containersRecovered` event.
   */
  | { readonly kind: "recoverContainers"; readonly containers: readonly ContainerSpec[] }
  /**
   * Run a check. Results in `checkFinished` with the same ID within `timeoutMs` (0 means no timeout), unless the container
   * terminates first.
   */
  | {
      readonly kind: "runCheck";
      readonly checkId: string;
      readonly containerId: string;
      readonly probe: CheckProbe;
      readonly timeoutMs: number;
    }
  /** Append a line to stderr in the container's sandbox, where the task's users will see it. This is best effort. */
  | { readonly kind: "noteInSandbox"; readonly containerId: string; readonly sandboxDir: string; readonly line: string }
  /** Create and remove volume directories, in order and before any later effect. Results in `volumesArranged`. */
  | { readonly kind: "arrangeVolumes"; readonly steps: readonly VolumeStep[] }
  /** Recursively delete an old sandbox or a destroyed volume. Results in `pathRemoved`. */
  | { readonly kind: "removePath"; readonly path: string }
  /** Results in `diskUsage`. */
  | { readonly kind: "measureDisk" }
  /** Measure the CPU time of these containers and the load of the host. Results in one `usageMeasured` event. */
  | { readonly kind: "measureUsage"; readonly containerIds: readonly string[] }
  /** Publish the agent ID as a symlink that an operator can remove to reset the identity. See `AgentStarted.isForgotten`. */
  | { readonly kind: "showIdentity"; readonly agentId: string }
  /** Exit the process with this code. The message is written to stderr and the log. */
  | { readonly kind: "exit"; readonly code: number; readonly message: string };
