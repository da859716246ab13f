import type { master, MasterInfo, scheduler } from "@mesolite/wire";
import type { LinkBroken, MessageReceived, SchedulerCalled } from "./protocol/inbound.ts";
import type { MasterFlags } from "./state/flags.ts";
import type { JobId } from "./state/job.ts";

/** First of all events. This master has been elected; its id must differ from those of all earlier masters of the cluster. */
export interface Started {
  readonly kind: "started";
  readonly seed: number;
  /** The store's contents: what earlier masters persisted. */
  readonly recovered: ReadonlyMap<string, Uint8Array>;
  readonly masterInfo: MasterInfo;
  readonly flags: MasterFlags;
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
