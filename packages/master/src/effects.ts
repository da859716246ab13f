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
      /** The id part of the sender when it is not the master itself: `slave-observer(3)`. */
      readonly from?: string;
      readonly message: AgentBoundMessage | DriverBoundMessage;
    }
  | { readonly kind: "link"; readonly to: string }
  | { readonly kind: "unlink"; readonly to: string }
  /** Ask the process at `from` to prove that the agent or scheduler driver at `pid` knows a secret. Answered by `authenticationEnded`. */
  | { readonly kind: "authenticate"; readonly pid: string; readonly number: number; readonly from: string }
  /** Nobody waits for the answer any more. */
  | { readonly kind: "endAuthentication"; readonly number: number }
  | Reply
  /** One record on a scheduler's event stream. Streams that are closed already are fine. */
  | { readonly kind: "sendEvent"; readonly streamId: string; readonly event: scheduler.Event }
  /** The first record for a new subscriber of the operator API: the cluster as it is now. It hears what is published from now on. */
  | { readonly kind: "sendState"; readonly streamId: string; readonly cluster: ClusterSnapshot }
  /** An event for all subscribers of the operator API who may see it: `seenEvent` says what of it each gets. */
  | ({ readonly kind: "publish" } & Published)
  /** Ends a scheduler's or a subscriber's stream after what was sent on it. The driver need not report it as closed. */
  | { readonly kind: "closeStream"; readonly streamId: string }
  /** A line about what a peer does in vain. It may do so thousands of times a second: the log has some of these lines, and a count. */
  | { readonly kind: "logPeer"; readonly pid: string; readonly message: string }
  /** This master cannot go on; the process ends with `message`. */
  | { readonly kind: "exit"; readonly message: string };
