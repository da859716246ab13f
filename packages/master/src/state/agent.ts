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
  /**
   * The state becomes DRAINED once the agent has no tasks left. A terminal task still counts until its last update is
   * acknowledged.
   */
  readonly state: Exclude<DrainState, "UNKNOWN">;
  readonly config: DrainConfig;
  /** Not stored in the registry, so it is absent after a master failover. */
  readonly startedAtMs?: number;
}

/**
 * The state that operators set on an agent. It is stored in the registry and survives agent restarts, master failovers and
 * periods of being unreachable.
 */
export interface AgentAdminState {
  /** Whether the agent is excluded from offers, by DEACTIVATE_AGENT or a drain. */
  readonly deactivated: boolean;
  /** Kept until the agent is reactivated or marked gone. */
  readonly drain?: AgentDrain;
}

/** Extracts the operator-set state from any agent record. */
export function adminStateOf({ deactivated, drain }: AgentAdminState): AgentAdminState {
  return { deactivated, drain };
}

/** The fields that determine whether an agent is active. */
export interface AgentActivity extends Pick<AgentAdminState, "deactivated"> {
  /** Whether the link is up and the agent has (re)registered over it. */
  readonly connected: boolean;
}

/** An agent that is registered with this master and has not become unreachable, gone or unregistered. */
export interface AgentRecord extends AgentActivity, AgentAdminState {
  readonly id: string;
  readonly pid: string;
  /** The info that the agent sent, with its ID set and resources in post-refinement format. */
  readonly info: AgentInfo;
  readonly version: string;
  readonly capabilities: ReadonlySet<string>;
  /** The agent's total resources with checkpointed reservations applied. They carry no allocation role. */
  readonly total: readonly Resource[];
  /** The resources that non-terminal tasks and executors hold. Each entry carries its allocation role. */
  readonly used: readonly Resource[];
  /** The resources in outstanding offers. Each entry carries its allocation role. */
  readonly offered: readonly Resource[];
  readonly registeredAtMs: number;
  readonly reregisteredAtMs?: number;
  /**
   * The agent's resource version (16 bytes). It is sent with every launch, so that the agent can reject a launch that is based on
   * outdated resources.
   */
  readonly resourceVersion?: Uint8Array;
  /** The dynamic reservations and persistent volumes that the agent must checkpoint. They are already included in `total`. */
  readonly checkpointed: readonly Resource[];
  /**
   * The sets of checkpointed resources that the agent may currently have. The master does not know which set applies, because any
   * of its messages to the agent may have been lost. The list holds the set from the agent's last registration and every set that
   * the master has sent since. Absent if the master has sent no set since that registration.
   */
  readonly possible?: readonly (readonly Resource[])[] | undefined;
  /** When the agent's machine will be unavailable, according to the maintenance schedule. */
  readonly unavailability?: Unavailability;
  /** Whether the agent lists its operations in every registration. Mesos agents do so later, in UpdateSlaveMessage. */
  readonly listsOperations?: true | undefined;
  /** Whether the agent's disk is full, according to its last ping response. */
  readonly isDiskFull?: true | undefined;
  /** Whether the machine has little available memory, according to the same response. */
  readonly isShortOfMemory?: true | undefined;
  /** Set while the agent stops its tasks before a reboot or a power-off. */
  readonly isShuttingDown?: true | undefined;
  /** Set if the agent reported in its last registration that it cannot run images. */
  readonly cannotRunImages?: true | undefined;
  /** Set if the agent can load stored images. */
  readonly imagePlatform?: string | undefined;
  /** Set if the agent applies a team's policy to the nested containers of its executors. */
  readonly confinesExecutors?: true | undefined;
  /** When the master reported the agent as missing. Absent while the agent responds. See `agents/probe.ts`. */
  readonly missingSinceMs?: number | undefined;
  /**
   * The provisional ID given to a new agent that registered at the same address while this agent was disconnected. An agent that
   * reregisters with that ID replaces this agent.
   */
  readonly successorId?: string;
}

/** The ping state of an agent. It is kept outside the agent's record because it changes with every ping. */
export interface AgentObserver {
  /** The N of `slave-observer(N)`, the sender of the pings. */
  readonly number: number;
  /** Whether the last ping is still unanswered. */
  waiting: boolean;
  /** The number of consecutive missed pings. */
  missed: number;
  /** The number of probe rounds since the agent last responded. Absent before the first round. */
  silentRounds?: number;
  /** From the last pong. */
  stored?: readonly { readonly role: string; readonly mib: number }[] | undefined;
  /** Set while the agent's address is unknown. Its pings count as missed without being sent, because another agent would get them. */
  hasLeftAddress?: true;
}

/** True when the allocator may offer the agent's resources. */
export function isActive(agent: AgentActivity): boolean {
  return agent.connected && !agent.deactivated;
}

/** An agent in the registry that has not reregistered since this master was elected. */
export interface RecoveredAgent extends AgentAdminState {
  readonly id: string;
  readonly info: AgentInfo;
  /** The agent's machine has yet to run `mesolite join --adopt`. The master waits for it without a timeout. */
  readonly awaitsAdoption?: true;
}

/** An agent that missed its pings or did not reregister in time. It may return. */
export interface UnreachableAgent extends AgentAdminState {
  readonly id: string;
  readonly unreachableSinceMs: number;
}

/** An agent that an operator marked gone. It is not allowed to return. */
export interface GoneAgent {
  readonly id: string;
  readonly goneSinceMs: number;
}

/** The state and reason for a removed agent's tasks, as reported to partition-aware frameworks. */
export interface AgentLoss {
  readonly state: Extract<TaskState, "TASK_UNREACHABLE" | "TASK_GONE" | "TASK_GONE_BY_OPERATOR" | "TASK_LOST">;
  readonly reason: TaskStatus_Reason;
  /** For example, "the agent did not respond to 5 pings". */
  readonly because: string;
}

/** Why an agent is scheduled to be marked unreachable. */
export interface Removal {
  /** "silent": the agent does not respond to pings. "away": it did not reregister after a disconnect or a master failover. */
  readonly kind: "silent" | "away";
  /** For example, "the agent did not respond to 5 pings". */
  readonly because: string;
}

/** The state of --agent_removal_pause_threshold while it keeps the master from marking agents unreachable. */
export interface RemovalPause {
  readonly missing: number;
  /** The number of agents that are registered, or are expected to reregister after a failover. */
  readonly total: number;
  /** When the pause ends. Absent while too many agents are missing. */
  readonly resumesAtMs?: number;
}

/** Converts a drain to its protobuf form. */
export function drainInfo(drain: AgentDrain | undefined): DrainInfo | undefined {
  return drain && { state: drain.state, config: drain.config };
}
