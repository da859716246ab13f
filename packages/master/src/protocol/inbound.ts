// The types of the messages and calls that agents and schedulers send. They serve both as events for the core and as entries of
// queues in the master's state.
import type { internal, scheduler } from "@mesolite/wire";
import { type DriverMessage, driverMessageNames } from "./driver-messages.ts";

/** The libprocess messages that the master handles, discriminated by `name`. The server logs and drops all other messages. */
export type MasterMessage =
  | { readonly name: "mesos.internal.RegisterSlaveMessage"; readonly body: internal.RegisterSlaveMessage }
  | { readonly name: "mesos.internal.ReregisterSlaveMessage"; readonly body: internal.ReregisterSlaveMessage }
  | { readonly name: "mesos.internal.UnregisterSlaveMessage"; readonly body: internal.UnregisterSlaveMessage }
  | { readonly name: "mesos.internal.UpdateSlaveMessage"; readonly body: internal.UpdateSlaveMessage }
  | { readonly name: "mesos.internal.UpdateOperationStatusMessage"; readonly body: internal.UpdateOperationStatusMessage }
  | { readonly name: "mesos.internal.StatusUpdateMessage"; readonly body: internal.StatusUpdateMessage }
  | { readonly name: "mesos.internal.ExitedExecutorMessage"; readonly body: internal.ExitedExecutorMessage }
  | { readonly name: "mesos.internal.ExecutorToFrameworkMessage"; readonly body: internal.ExecutorToFrameworkMessage }
  | { readonly name: "mesos.internal.PongSlaveMessage"; readonly body: internal.PongSlaveMessage }
  | DriverMessage;

/** The messages that only agents send. */
export const agentMessageNames: readonly MasterMessage["name"][] = [
  "mesos.internal.RegisterSlaveMessage",
  "mesos.internal.ReregisterSlaveMessage",
  "mesos.internal.UnregisterSlaveMessage",
  "mesos.internal.UpdateSlaveMessage",
  "mesos.internal.UpdateOperationStatusMessage",
  "mesos.internal.StatusUpdateMessage",
  "mesos.internal.ExitedExecutorMessage",
  "mesos.internal.ExecutorToFrameworkMessage",
  "mesos.internal.PongSlaveMessage",
];

/** The names of {@link MasterMessage}, for the code that decodes the master's messages. */
export const masterMessageNames: readonly MasterMessage["name"][] = [...agentMessageNames, ...driverMessageNames];

/** The libprocess ID from which the master sends probes, and at which it receives their replies. */
export const probeSender = "agent-probe";

export interface MessageReceived {
  readonly kind: "messageReceived";
  /** The sender's pid: `slave(1)@10.0.0.1:5051`. */
  readonly from: string;
  readonly message: MasterMessage;
  /** Set if the message was addressed to {@link probeSender}. */
  readonly isProbeReply?: true;
}

/** @param to the libprocess ID of the recipient */
export function messageReceived(from: string, message: MasterMessage, to: string): MessageReceived {
  return { kind: "messageReceived", from, message, ...(to === probeSender && { isProbeReply: true }) };
}

export interface LinkBroken {
  readonly kind: "linkBroken";
  readonly pid: string;
}

/** A scheduler call other than SUBSCRIBE. `schedulerCallProblem` has validated the call, and it gets exactly one reply effect. */
export interface SchedulerCalled {
  readonly kind: "schedulerCall";
  readonly requestId: string;
  /** The Mesos-Stream-Id header. */
  readonly streamId?: string | undefined;
  readonly call: scheduler.Call;
  readonly principal?: string | undefined;
}

/** A call other than SUBSCRIBE from a scheduler's libprocess driver. It gets no reply, so errors are only logged. */
export interface DriverCalled {
  readonly kind: "driverCall";
  readonly pid: string;
  readonly call: scheduler.Call;
}
