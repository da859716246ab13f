import type { internal, master, MasterInfo, scheduler } from "@mesolite/wire";
import type { JobId } from "./state/job.ts";
import { type DriverMessage, driverMessageNames } from "./schedulers/driver/messages.ts";
import type { MasterFlags } from "./state/flags.ts";

/** The libprocess messages that the master understands, told apart by `name`. Others are dropped, and logged, by the driver. */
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

/** Names of {@link MasterMessage}, for whoever decodes messages for the master. */
export const masterMessageNames: readonly MasterMessage["name"][] = [
  "mesos.internal.RegisterSlaveMessage",
  "mesos.internal.ReregisterSlaveMessage",
  "mesos.internal.UnregisterSlaveMessage",
  "mesos.internal.UpdateSlaveMessage",
  "mesos.internal.UpdateOperationStatusMessage",
  "mesos.internal.StatusUpdateMessage",
  "mesos.internal.ExitedExecutorMessage",
  "mesos.internal.ExecutorToFrameworkMessage",
  "mesos.internal.PongSlaveMessage",
  ...driverMessageNames,
];

/** First of all events. This master has been elected; its id must differ from those of all earlier masters of the cluster. */
export interface Started {
  readonly kind: "started";
  readonly seed: number;
  /** The store's contents: what earlier masters persisted. */
  readonly recovered: ReadonlyMap<string, Uint8Array>;
  readonly masterInfo: MasterInfo;
  readonly flags: MasterFlags;
}

export interface MessageReceived {
  readonly kind: "messageReceived";
  /** The sender's pid: `slave(1)@10.0.0.1:5051`. */
  readonly from: string;
  readonly message: MasterMessage;
}

export interface LinkBroken {
  readonly kind: "linkBroken";
  readonly pid: string;
}

/** A SUBSCRIBE that passed `schedulerCallProblem`. The 200 and its headers have been sent by the driver; what is wrong is told by ERROR events. */
export interface SchedulerSubscribed {
  readonly kind: "schedulerSubscribed";
  /** Fresh and unguessable, drawn by the driver. */
  readonly streamId: string;
  readonly frameworkId?: string | undefined;
  readonly subscribe: scheduler.Call_Subscribe;
  readonly principal?: string | undefined;
}

/** Any other scheduler call that passed `schedulerCallProblem`. Answered by exactly one reply effect. */
export interface SchedulerCalled {
  readonly kind: "schedulerCall";
  readonly requestId: string;
  /** The Mesos-Stream-Id header. */
  readonly streamId?: string | undefined;
  readonly call: scheduler.Call;
  readonly principal?: string | undefined;
}

/** The same call, but SUBSCRIBE, from a scheduler's libprocess driver. Nothing answers it: what is wrong is logged. */
export interface DriverCalled {
  readonly kind: "driverCall";
  readonly pid: string;
  readonly call: scheduler.Call;
}

/** Answers `authenticate`, unless `endAuthentication` has come first. */
export interface AuthenticationEnded {
  readonly kind: "authenticationEnded";
  readonly pid: string;
  readonly number: number;
  /** Whose secret is known there. Absent: nobody's, and `problem` says why. */
  readonly principal?: string;
  readonly problem?: string;
}

export interface SchedulerStreamClosed {
  readonly kind: "schedulerStreamClosed";
  readonly streamId: string;
}

/** A write of the v1 operator API that is complete (`operatorCallProblem`). Answered by exactly one reply effect. */
export interface OperatorCalled {
  readonly kind: "operatorCall";
  readonly requestId: string;
  readonly call: master.Call;
  readonly principal?: string | undefined;
}

/** SUBSCRIBE of the operator API: somebody wants the cluster's state, and then to hear what changes. The 200 has been sent by the driver. */
export interface OperatorSubscribed {
  readonly kind: "operatorSubscribed";
  /** Fresh, drawn by the driver. */
  readonly streamId: string;
  /** Who was authenticated. */
  readonly principal?: string | undefined;
}

/** The subscriber left, or was too slow. */
export interface OperatorStreamClosed {
  readonly kind: "operatorStreamClosed";
  readonly streamId: string;
}

/** The file of --whitelist was read, at the start, or has changed. */
export interface WhitelistRead {
  readonly kind: "whitelistRead";
  /** Absent: all agents may be offered. */
  readonly hosts?: readonly string[] | undefined;
}

export type MasterTimerEvent =
  | { readonly kind: "allocationDue"; readonly batch: boolean }
  | { readonly kind: "pingDue"; readonly agentId: string; readonly observer: number }
  | { readonly kind: "agentReregisterTimedOut"; readonly agentId: string }
  | { readonly kind: "recoveredAgentsTimedOut" }
  | { readonly kind: "migrationWindowEnded" }
  /** The next agent may be declared unreachable. */
  | { readonly kind: "removalDue" }
  /** Scheduler drivers under a limit of --rate_limits may be heard again. */
  | { readonly kind: "throttleDue"; readonly key: string }
  | { readonly kind: "allocatorRecoveryTimedOut" }
  | { readonly kind: "registryGcDue" }
  | { readonly kind: "heartbeatDue"; readonly streamId: string }
  | { readonly kind: "failoverTimedOut"; readonly frameworkId: string }
  | { readonly kind: "offerTimedOut"; readonly offerId: string }
  | { readonly kind: "authenticationTimedOut"; readonly pid: string }
  /** The next slice of some long work. */
  | { readonly kind: "jobDue"; readonly job: JobId };

export type MasterEvent =
  | Started
  | MessageReceived
  | LinkBroken
  | AuthenticationEnded
  | SchedulerSubscribed
  | SchedulerCalled
  | SchedulerStreamClosed
  | OperatorCalled
  | OperatorSubscribed
  | OperatorStreamClosed
  | WhitelistRead
  | MasterTimerEvent;
