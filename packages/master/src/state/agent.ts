import type {
  AgentInfo,
  DrainConfig,
  DrainInfo,
  DrainState,
  Resource,
  TaskState,
  TaskStatus_Reason,
  Unavailability,
} from "@mesolite/wire";

/** A drain that an operator asked for: the agent's tasks are killed, and it gets no new ones. */
export interface AgentDrain {
  /** Drained when no task is left on the agent, nor an end of one that its framework has not acknowledged. */
  readonly state: Exclude<DrainState, "UNKNOWN">;
  readonly config: DrainConfig;
  /** Unknown to a master that was elected since. */
  readonly startedAtMs?: number;
}

/** What operators have decided about an agent. In the registry: it survives restarts of the agent and of the master, and a time out of reach. */
export interface AgentOrders {
  /** The agent's resources are offered to nobody: DEACTIVATE_AGENT, or a drain. */
  readonly deactivated: boolean;
  /** Until the agent is reactivated or gone. */
  readonly drain?: AgentDrain;
}

/** Of any record of an agent only what operators have decided. */
export function ordersOf({ deactivated, drain }: AgentOrders): AgentOrders {
  return { deactivated, drain };
}

/** Why an agent gets no offers. */
export interface AgentActivity extends Pick<AgentOrders, "deactivated"> {
  /** The link stands and the agent has (re)registered over it. */
  readonly connected: boolean;
}

/** An agent that has registered with this master and was not yet declared unreachable, gone or unregistered. */
export interface AgentRecord extends AgentActivity, AgentOrders {
  readonly id: string;
  readonly pid: string;
  /** As the agent sent it, with its id, resources in the post-reservation-refinement format. */
  readonly info: AgentInfo;
  readonly version: string;
  readonly capabilities: ReadonlySet<string>;
  /** All that the agent has, checkpointed reservations applied. Never allocated to a role. */
  readonly total: readonly Resource[];
  /** Held by non-terminal tasks and executors, allocated to their roles. */
  readonly used: readonly Resource[];
  /** Held by outstanding offers, allocated to their roles. */
  readonly offered: readonly Resource[];
  readonly registeredAtMs: number;
  readonly reregisteredAtMs?: number;
  /** 16 bytes; sent back with every launch so that the agent can refuse one that assumes outdated resources. */
  readonly resourceVersion?: Uint8Array;
  /** Dynamic reservations and persistent volumes, which the agent is to remember. Already part of `total`. */
  readonly checkpointed: readonly Resource[];
  /**
   * What the agent may have of them, once it was told something: those that it named when it registered last, and those that it was told
   * since, which may be lost. Absent: it has named them itself.
   */
  readonly possible?: readonly (readonly Resource[])[] | undefined;
  /** When its machine will be away, by the maintenance schedule. */
  readonly unavailability?: Unavailability;
  /** It says with every registration which operations it has done; the original's agents do so later, by UpdateSlaveMessage. */
  readonly listsOperations?: true | undefined;
  /** The agent may be of the first release, so it gets no reservations or volumes. Set again by each registration. */
  readonly mayIgnoreVolumes?: true | undefined;
  /** As reported by the agent's last pong. */
  readonly isDiskFull?: true | undefined;
  /** The id that a new agent at its address was given while this one was disconnected. Whoever goes by it has taken this one's place. */
  readonly successorId?: string;
}

/** Who pings an agent. Apart from its record because it changes with every ping. */
export interface AgentObserver {
  /** The N of `slave-observer(N)`, the sender of the pings. */
  readonly number: number;
  /** The last ping has no answer yet. */
  waiting: boolean;
  /** Pings in a row that stayed without an answer. */
  missed: number;
}

/** True when the allocator may offer the agent's resources. */
export function isActive(agent: AgentActivity): boolean {
  return agent.connected && !agent.deactivated;
}

/** An agent of the registry that has not come back to this master since it was elected. */
export interface RecoveredAgent extends AgentOrders {
  readonly id: string;
  readonly info: AgentInfo;
}

/** An agent that missed its pings or did not come back in time. It may return. */
export interface UnreachableAgent extends AgentOrders {
  readonly id: string;
  readonly unreachableSinceMs: number;
}

/** An agent that an operator declared gone. It may never return. */
export interface GoneAgent {
  readonly id: string;
  readonly goneSinceMs: number;
}

/** What becomes of a removed agent's tasks, in partition-aware states. */
export interface AgentLoss {
  readonly state: Extract<TaskState, "TASK_UNREACHABLE" | "TASK_GONE" | "TASK_GONE_BY_OPERATOR" | "TASK_LOST">;
  readonly reason: TaskStatus_Reason;
  /** As in "it did not answer 5 pings". */
  readonly because: string;
}

/** Why an agent is to be declared unreachable. */
export interface Removal {
  /** silent: it does not answer pings; away: it did not come back after it had disconnected, or since this master was elected. */
  readonly kind: "silent" | "away";
  /** As in "it did not answer 5 pings". */
  readonly because: string;
}

/** Converts a drain to its protobuf form. */
export function drainInfo(drain: AgentDrain | undefined): DrainInfo | undefined {
  return drain && { state: drain.state, config: drain.config };
}
