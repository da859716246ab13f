import type { InverseOffer, MasterInfo, Operation, quota, scheduler } from "@mesolite/wire";
import type { AcceptQueue } from "./accept.ts";
import type { Adoption } from "./adoption.ts";
import type { AgentObserver, AgentRecord, GoneAgent, RecoveredAgent, Removal, RemovalPause, UnreachableAgent } from "./agent.ts";
import type { AdaptiveTimeout } from "./core-flags.ts";
import { type MasterCounters, newCounters } from "./counters.ts";
import type { ExecutorRecord } from "./executor.ts";
import { defaultMasterFlags, type MasterFlags } from "./flags.ts";
import type { FrameworkTasks } from "./framework-tasks.ts";
import type { CompletedFramework, FrameworkRecord } from "./framework.ts";
import type { Job } from "./job.ts";
import type { InverseOfferState, MachineRecord } from "./machine.ts";
import type { OfferRecord, ReturningOffer } from "./offer.ts";
import type { DriverMessages, OpenAuthentication, Throttle } from "./peers.ts";
import { newSharingState, type SharingState } from "./sharing.ts";
import { newUsageState, type UsageState } from "./usage.ts";

/**
 * The tasks that a scheduler asked to reconcile, oldest first. `next` is the index of the first task whose status has not been
 * sent yet.
 */
export interface Reconciling {
  readonly tasks: scheduler.Call_Reconcile_Task[];
  readonly next: number;
}

/**
 * The state of the waiting period that follows a start with an empty registry. The master may have replaced other masters, and
 * the wait gives their agents time to reregister. See `registry/migration-window.ts`.
 */
interface MigrationWindow {
  readonly masterIds: readonly string[];
  /** Unknown agents that frameworks have asked about, by `<framework ID>/<agent ID>`. */
  readonly awaited: Map<string, { readonly frameworkId: string; readonly agentId: string }>;
}

/**
 * The master's entire state. The core owns the Maps and mutates them inside `step`. The records in the Maps are immutable and are
 * replaced when they change, so copying the references gives a consistent snapshot.
 */
export interface MasterState {
  masterInfo: MasterInfo;
  flags: MasterFlags;
  /** False until the `started` event. Any other event before it is rejected. */
  started: boolean;
  startedAtMs: number;
  electedAtMs: number;

  readonly agents: Map<string, AgentRecord>;
  readonly recoveredAgents: Map<string, RecoveredAgent>;
  /** After a restore or adoption: the IDs of the tasks that were reconciled while their agent was absent, by agent and framework. */
  reconciledEarly?: { count: number; readonly byAgent: Map<string, Map<string, Set<string>>> };
  /** The number of agents in the registry at the election. The removal limit is a fraction of this. */
  recoveredAgentCount: number;
  /** Present with --adaptive_timeouts. The `timeouts` do not expire before `endsAtMs`. */
  failover?: { readonly timeouts: readonly AdaptiveTimeout[]; endsAtMs: number };
  adoption?: Adoption;
  migration?: MigrationWindow | undefined;
  /** Oldest first. */
  readonly unreachableAgents: Map<string, UnreachableAgent>;
  readonly goneAgents: Map<string, GoneAgent>;
  /** Draining agents that may have become empty during the current event. They are checked once the event has been handled. */
  readonly perhapsDrained: Set<string>;
  /** The ping state of every agent in `agents`, by agent ID. */
  readonly observers: Map<string, AgentObserver>;
  /** The measured disk usage of the roles that have a disk limit. */
  readonly storedMiB: Map<string, number>;
  /** Pid -> agent ID, for connected and disconnected agents. */
  readonly agentsByPid: Map<string, string>;

  readonly frameworks: Map<string, FrameworkRecord>;
  /** Oldest first, at most `maxCompletedFrameworks`. */
  readonly completedFrameworks: Map<string, CompletedFramework>;
  /** Completed frameworks whose cleanup is still in progress. */
  readonly leavingFrameworks: Set<string>;
  /** Stream ID -> framework ID. */
  readonly frameworksByStream: Map<string, string>;
  /** Scheduler driver pid -> framework ID. */
  readonly frameworksByPid: Map<string, string>;
  /** The IDs of the tasks that have registered a framework. Absent until there is one. */
  schedulerTasks?: Set<string>;

  /** By framework ID, including completed frameworks. */
  readonly tasks: Map<string, FrameworkTasks>;
  /** Agent id -> framework id -> ids of active tasks there. */
  readonly tasksByAgent: Map<string, Map<string, Set<string>>>;

  /** Agent id -> framework id -> executor id. */
  readonly executors: Map<string, Map<string, Map<string, ExecutorRecord>>>;

  /**
   * Agent ID -> hex UUID -> operation. An operation is kept from the time it is sent until its terminal status is acknowledged.
   */
  readonly operations: Map<string, Map<string, Operation>>;
  /** The entries of `operations`, indexed by framework ID. Operations that operators requested are excluded. */
  readonly operationsByFramework: Map<string, Map<string, Operation>>;
  /**
   * The hex UUIDs of recently acknowledged terminal operations, oldest first. They are kept because agents may still resend
   * status updates for these operations.
   */
  readonly acknowledgedOperations: Set<string>;
  /** The number of operations that terminated or were lost with their agent, by `<type>/<state>` in lower case. */
  readonly operationEnds: Map<string, number>;

  readonly offers: Map<string, OfferRecord>;
  readonly offersByAgent: Map<string, Set<string>>;
  readonly offersByFramework: Map<string, Set<string>>;
  /** The subset of `offers` that can no longer be accepted and is queued for recovery, in queue order. */
  readonly returningOffers: Map<string, ReturningOffer>;
  /** The maintenance schedule by `machineKey`, in schedule order. */
  readonly machines: Map<string, MachineRecord>;
  /** Outstanding inverse offers by ID. */
  readonly inverseOffers: Map<string, InverseOffer>;
  /** Agent ID -> framework ID -> inverse offer state. */
  readonly inverseAsks: Map<string, Map<string, InverseOfferState>>;
  /** The queue of long-running jobs, by `jobKey`. */
  readonly jobs: Map<string, Job>;
  /** Framework ID -> its large ACCEPT that is still in progress. */
  readonly accepting: Map<string, AcceptQueue>;
  /** Framework ID -> its pending explicit reconciliations. */
  readonly reconciling: Map<string, Reconciling>;

  /** Authentication exchanges in progress, by the pid that will register. */
  readonly authenticating: Map<string, OpenAuthentication>;
  /** Pid -> authenticated principal, oldest first. An entry lasts until the link to the pid breaks. */
  readonly authenticated: Map<string, string>;
  /** The number of authentication exchanges started so far. It is also the sequence number of the latest exchange. */
  authentications: number;

  /** Message counts of scheduler drivers. */
  readonly messagesByPrincipal: Map<string, DriverMessages>;
  /** Driver messages that are throttled by --rate_limits. */
  readonly throttles: Map<string, Throttle>;
  /** The queue of agents to be marked unreachable; see --agent_removal_rate_limit. */
  readonly removals: Map<string, Removal>;
  nextRemovalAtMs: number;
  removalPause?: RemovalPause | undefined;
  /** The removals of these agents stay scheduled for as long as they are listed. */
  restartingAgents?: readonly string[];
  /** The hosts whose agents are offered. If absent, all agents are. */
  whitelist?: ReadonlySet<string> | undefined;

  /** The principals of operator API subscribers by stream ID, oldest first. */
  readonly subscribers: Map<string, string | undefined>;

  /** Role -> its quota; a role without an entry has no guarantee and no limit. */
  readonly quotas: Map<string, quota.QuotaConfig>;
  /** Role -> weight; 1 without an entry. */
  readonly weights: Map<string, number>;

  readonly sharing: SharingState;
  readonly usage: UsageState;

  readonly counters: MasterCounters;
  /** Whether an urgent allocation run is scheduled. That run covers all changes that happen before it starts. */
  allocationScheduled: boolean;
  /** Whether the periodic allocation run became due while another run was in progress. */
  batchWaits: boolean;
  /** The sequence numbers for this master's next agent, framework, offer and observer. */
  readonly next: { agent: number; framework: number; offer: number; observer: number };
}

export function newMasterState(): MasterState {
  return {
    masterInfo: { id: "", ip: 0, port: 5050 },
    flags: defaultMasterFlags,
    started: false,
    startedAtMs: 0,
    electedAtMs: 0,
    agents: new Map(),
    recoveredAgents: new Map(),
    recoveredAgentCount: 0,
    unreachableAgents: new Map(),
    goneAgents: new Map(),
    perhapsDrained: new Set(),
    observers: new Map(),
    storedMiB: new Map(),
    agentsByPid: new Map(),
    frameworks: new Map(),
    completedFrameworks: new Map(),
    leavingFrameworks: new Set(),
    frameworksByStream: new Map(),
    frameworksByPid: new Map(),
    tasks: new Map(),
    tasksByAgent: new Map(),
    executors: new Map(),
    operations: new Map(),
    operationsByFramework: new Map(),
    acknowledgedOperations: new Set(),
    operationEnds: new Map(),
    offers: new Map(),
    offersByAgent: new Map(),
    offersByFramework: new Map(),
    returningOffers: new Map(),
    machines: new Map(),
    inverseOffers: new Map(),
    inverseAsks: new Map(),
    jobs: new Map(),
    accepting: new Map(),
    reconciling: new Map(),
    authenticating: new Map(),
    authenticated: new Map(),
    authentications: 0,
    messagesByPrincipal: new Map(),
    throttles: new Map(),
    removals: new Map(),
    nextRemovalAtMs: 0,
    subscribers: new Map(),
    quotas: new Map(),
    weights: new Map(),
    sharing: newSharingState(),
    usage: newUsageState(),
    counters: newCounters(),
    allocationScheduled: false,
    batchWaits: false,
    next: { agent: 0, framework: 0, offer: 0, observer: 0 },
  };
}
