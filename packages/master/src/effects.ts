import type { CommonEffect } from "@mesolite/base";
import type { internal, scheduler } from "@mesolite/wire";
import type { MasterTimerEvent } from "./events.ts";
import type { DriverBoundMessage } from "./protocol/driver-messages.ts";
import type { ClusterSnapshot } from "./snapshots/cluster-snapshot.ts";
import type { Published } from "./snapshots/visible-event.ts";

/** The libprocess messages that the master sends to agents. */
export type AgentBoundMessage =
  | { readonly name: "mesos.internal.SlaveRegisteredMessage"; readonly body: internal.SlaveRegisteredMessage }
  | { readonly name: "mesos.internal.SlaveReregisteredMessage"; readonly body: internal.SlaveReregisteredMessage }
  | { readonly name: "mesos.internal.PingSlaveMessage"; readonly body: internal.PingSlaveMessage }
  | { readonly name: "mesos.internal.ShutdownMessage"; readonly body: internal.ShutdownMessage }
  | { readonly name: "mesos.internal.DrainSlaveMessage"; readonly body: internal.DrainSlaveMessage }
  | { readonly name: "mesos.internal.RunTaskMessage"; readonly body: internal.RunTaskMessage }
  | { readonly name: "mesos.internal.RunTaskGroupMessage"; readonly body: internal.RunTaskGroupMessage }
  | { readonly name: "mesos.internal.CheckpointResourcesMessage"; readonly body: internal.CheckpointResourcesMessage }
  | { readonly name: "mesos.internal.ApplyOperationMessage"; readonly body: internal.ApplyOperationMessage }
  | { readonly name: "mesos.internal.ReconcileOperationsMessage"; readonly body: internal.ReconcileOperationsMessage }
  | {
      readonly name: "mesos.internal.AcknowledgeOperationStatusMessage";
      readonly body: internal.AcknowledgeOperationStatusMessage;
    }
  | { readonly name: "mesos.internal.KillTaskMessage"; readonly body: internal.KillTaskMessage }
  | {
      readonly name: "mesos.internal.StatusUpdateAcknowledgementMessage";
      readonly body: internal.StatusUpdateAcknowledgementMessage;
    }
  | { readonly name: "mesos.internal.ShutdownExecutorMessage"; readonly body: internal.ShutdownExecutorMessage }
  | { readonly name: "mesos.internal.FrameworkToExecutorMessage"; readonly body: internal.FrameworkToExecutorMessage }
  | { readonly name: "mesos.internal.UpdateFrameworkMessage"; readonly body: internal.UpdateFrameworkMessage }
  | { readonly name: "mesos.internal.ShutdownFrameworkMessage"; readonly body: internal.ShutdownFrameworkMessage };

export interface Reply {
  readonly kind: "reply";
  readonly requestId: string;
  readonly status: number;
  readonly contentType?: string;
  readonly body?: string;
}

export type MasterEffect =
  | CommonEffect<MasterTimerEvent>
  | {
      readonly kind: "send";
      readonly to: string;
      /** The ID part of the sender if it is not the master itself, such as `slave-observer(3)`. */
      readonly from?: string;
      readonly message: AgentBoundMessage | DriverBoundMessage;
    }
  | { readonly kind: "link"; readonly to: string }
  | { readonly kind: "unlink"; readonly to: string }
  /**
   * Challenge the process at `from` to prove that the agent or scheduler driver at `pid` knows a secret. The result arrives as
   * `authenticationEnded`.
   */
  | { readonly kind: "authenticate"; readonly pid: string; readonly number: number; readonly from: string }
  /** Cancel an authentication exchange. */
  | { readonly kind: "endAuthentication"; readonly number: number }
  | Reply
  /** Send one record on a scheduler's event stream. Ignored if the stream is already closed. */
  | { readonly kind: "sendEvent"; readonly streamId: string; readonly event: scheduler.Event }
  /**
   * Send the current cluster state to a new operator API subscriber as its first record. The subscriber then receives all events
   * that are published afterwards.
   */
  | { readonly kind: "sendState"; readonly streamId: string; readonly cluster: ClusterSnapshot }
  /** Publish an event to the operator API subscribers that may see it. `visibleEvent` filters it for each one. */
  | ({ readonly kind: "publish" } & Published)
  /**
   * Close a scheduler's or subscriber's stream after its pending records are sent. The server does not need to report the close
   * back to the core.
   */
  | { readonly kind: "closeStream"; readonly streamId: string }
  /**
   * Log that a peer's action was rejected. A peer can cause thousands of rejections per second, so the server logs only some of
   * them, along with a count.
   */
  | { readonly kind: "logPeer"; readonly pid: string; readonly message: string }
  /** Exit the process with `message`, because this master cannot continue. */
  | { readonly kind: "exit"; readonly message: string };
