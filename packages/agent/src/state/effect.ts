import type { CheckProbe, CommonEffect, ContainerResources, ContainerSpec } from "@mesolite/base";
import type { executor } from "@mesolite/wire";
import type { AgentTimer } from "./event.ts";
import type { VolumeStep } from "./kept-resources.ts";
import type { AgentOutbound } from "./message.ts";

/** What the tasks in a container need together, and its executor. */
export type ContainerRoom = Pick<ContainerResources, "cpus" | "memMiB" | "diskMiB" | "networkMbits">;

/** What the agent's core asks of the world. The driver commits `persist` before it performs anything else of the batch. */
export type AgentEffect =
  | CommonEffect<AgentTimer>
  | { readonly kind: "send"; readonly to: string; readonly message: AgentOutbound }
  | { readonly kind: "link"; readonly to: string }
  | { readonly kind: "unlink"; readonly to: string }
  /** Prove to the master that this agent knows its secret. Answered by one `authenticationEnded`, unless another one is asked for before. */
  | { readonly kind: "authenticate"; readonly master: string; readonly number: number }
  /** Look for the leading master again and feed `masterDetected`. */
  | { readonly kind: "detectMaster" }
  /**
   * Fetch, then start; answered by `containerStarted` or `containerLaunchFailed`, later `containerExited`. Idempotent by container id:
   * the same launch asked for twice starts one. `attempt` counts from 1 and grows when a restarted agent repeats a launch.
   */
  /** @param isExecutor it will speak for itself, and is given a token that says who it is */
  | { readonly kind: "launchContainer"; readonly spec: ContainerSpec; readonly attempt: number; readonly isExecutor?: boolean }
  /**
   * To every process of the container. During a launch: SIGTERM cancels what has not started (answered by `containerLaunchFailed` or
   * `containerExited`). Of an unknown container: nothing.
   */
  | { readonly kind: "killContainer"; readonly containerId: string; readonly signal: "SIGTERM" | "SIGKILL" }
  /** What runs in it has grown or shrunk: new guaranteed shares and limits. Of a container that is over: nothing. */
  | ({ readonly kind: "resizeContainer"; readonly containerId: string } & ContainerRoom)
  /** To an executor that has subscribed over HTTP. A stream that is gone: nothing, `executorDisconnected` tells of it. */
  | { readonly kind: "sendToExecutor"; readonly streamId: string; readonly event: executor.Event }
  | { readonly kind: "closeExecutorStream"; readonly streamId: string }
  /** After the exit: release the cgroup, the runtime directory, the Docker container. The sandbox stays. */
  | { readonly kind: "destroyContainer"; readonly containerId: string }
  /** Find out what became of these (and end containers of ours that are not listed); answered by one `containersRecovered`. */
  | { readonly kind: "recoverContainers"; readonly containers: readonly ContainerSpec[] }
  /** Answered by `checkFinished` with the same id within `timeoutMs` (0 = no limit), unless the container ends first. */
  | {
      readonly kind: "runCheck";
      readonly checkId: string;
      readonly containerId: string;
      readonly probe: CheckProbe;
      readonly timeoutMs: number;
    }
  /** Add this to the stderr in the container's sandbox, where the people who run the task look. Best effort. */
  | { readonly kind: "noteInSandbox"; readonly containerId: string; readonly sandboxDir: string; readonly line: string }
  /** Make and take away directories of volumes, in this order and before anything else is done; answered by `volumesArranged`. */
  | { readonly kind: "arrangeVolumes"; readonly steps: readonly VolumeStep[] }
  /** Remove a sandbox of the past, or a destroyed volume, recursively; answered by `pathRemoved`. */
  | { readonly kind: "removePath"; readonly path: string }
  /** Answered by `diskUsage`. */
  | { readonly kind: "measureDisk" }
  /** Let it be seen who this agent is, in such a way that its operator can make it forget that: see `AgentStarted.isForgotten`. */
  | { readonly kind: "showIdentity"; readonly agentId: string }
  /** End the process with this code; the message goes to stderr and the log. */
  | { readonly kind: "exit"; readonly code: number; readonly message: string };
