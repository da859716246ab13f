import type { InverseOffer, MasterInfo, Operation, quota, scheduler } from "@mesolite/wire";
import type { AcceptQueue } from "./accept.ts";
import type { AgentObserver, AgentRecord, GoneAgent, RecoveredAgent, Removal, UnreachableAgent } from "./agent.ts";
import { type MasterCounters, newCounters } from "./counters.ts";
import type { ExecutorRecord } from "./executor.ts";
import { defaultMasterFlags, type MasterFlags } from "./flags.ts";
import type { FrameworkTasks } from "./framework-tasks.ts";
import type { CompletedFramework, FrameworkRecord } from "./framework.ts";
import type { Job } from "./job.ts";
import type { InverseAsk, MachineRecord } from "./machine.ts";
import type { OfferRecord, ReturningOffer } from "./offer.ts";
import type { DriverMessages, OpenAuthentication, Throttle } from "./peers.ts";

/** The tasks that a scheduler has asked about, oldest first; those from `next` on are not answered yet. */
export interface Reconciling {
  readonly tasks: readonly scheduler.Call_Reconcile_Task[];
  readonly next: number;
}

/** The time after a start with an empty registry in which agents of other masters may reregister: see `registry/migration-window.ts`. */
interface MigrationWindow {
  readonly masterIds: readonly string[];
  /** Unknown agents that frameworks have asked about, by `<framework ID>/<agent ID>`. */
  readonly awaited: Map<string, { readonly frameworkId: string; readonly agentId: string }>;
}

/**
 * Everything that the master knows. The Maps are owned by the core and change inside `step`; the records in them are immutable
 * and replaced, so that a reader who copies references at one moment has a consistent snapshot.
 */
export interface MasterState {
  masterInfo: MasterInfo;
  flags: MasterFlags;
  /** False until the first event: every other event before it is refused. */
  started: boolean;
  startedAtMs: number;
  electedAtMs: number;

  readonly agents: Map<string, AgentRecord>;
  readonly recoveredAgents: Map<string, RecoveredAgent>;
  /** How many agents the registry had when this master was elected: what the removal limit is a fraction of. */
  recoveredAgentCount: number;
  migration?: MigrationWindow | undefined;
  /** Oldest first. */
  readonly unreachableAgents: Map<string, UnreachableAgent>;
  readonly goneAgents: Map<string, GoneAgent>;
  /** Agents that are being drained and lost their last task in this step: looked at when it is over. */
  readonly perhapsDrained: Set<string>;
  /** Of every agent in `agents`, by its id. */
  readonly observers: Map<string, AgentObserver>;
  /** The connected or disconnected agent that a pid belongs to. */
  readonly agentsByPid: Map<string, string>;

  readonly frameworks: Map<string, FrameworkRecord>;
  /** Oldest first, at most `maxCompletedFrameworks`. */
  readonly completedFrameworks: Map<string, CompletedFramework>;
  /** Completed frameworks of whose agents' books some are not cleared up yet. */
  readonly leavingFrameworks: Set<string>;
  /** The framework whose subscription a stream is. */
  readonly frameworksByStream: Map<string, string>;
  /** The framework whose scheduler driver a pid is. */
  readonly frameworksByPid: Map<string, string>;

  /** By framework id; also of completed frameworks. */
  readonly tasks: Map<string, FrameworkTasks>;
  /** Agent id -> framework id -> ids of active tasks there. */
  readonly tasksByAgent: Map<string, Map<string, Set<string>>>;

  /** Agent id -> framework id -> executor id. */
  readonly executors: Map<string, Map<string, Map<string, ExecutorRecord>>>;

  /** Agent id -> the operation's uuid as text -> what the agent has been told and nobody has acknowledged the end of. */
  readonly operations: Map<string, Map<string, Operation>>;
  /** The same by framework id; without those of operators. */
  readonly operationsByFramework: Map<string, Map<string, Operation>>;
  /** The uuids, as text, of those whose ends frameworks have acknowledged last: agents may still repeat these. Oldest first. */
  readonly acknowledgedOperations: Set<string>;
  /** How many are over, or were lost with their agent, by `<type>/<state>` in lower case. */
  readonly operationEnds: Map<string, number>;

  readonly offers: Map<string, OfferRecord>;
  readonly offersByAgent: Map<string, Set<string>>;
  readonly offersByFramework: Map<string, Set<string>>;
  /** Of `offers` those that nobody can use any more, in the order in which their resources become free. */
  readonly returningOffers: Map<string, ReturningOffer>;
  /** The maintenance schedule, by `machineKey`, in its order. */
  readonly machines: Map<string, MachineRecord>;
  /** Those that are not answered, by their ids. */
  readonly inverseOffers: Map<string, InverseOffer>;
  /** Agent id -> framework id. */
  readonly inverseAsks: Map<string, Map<string, InverseAsk>>;
  /** Long work under way, by `jobKey`, in the order in which it has its turn. */
  readonly jobs: Map<string, Job>;
  /** By framework: its ACCEPT that takes several steps. */
  readonly accepting: Map<string, AcceptQueue>;
  /** By framework: its explicit reconciliations that are not answered yet. */
  readonly reconciling: Map<string, Reconciling>;

  /** By the pid that will register. */
  readonly authenticating: Map<string, OpenAuthentication>;
  /** Pid -> principal, oldest first: who proved that he knows a secret, until his link breaks. */
  readonly authenticated: Map<string, string>;
  /** How many were begun: the number of the last one. */
  authentications: number;

  /** Of scheduler drivers. */
  readonly messagesByPrincipal: Map<string, DriverMessages>;
  /** What scheduler drivers have said too early for --rate_limits. */
  readonly throttles: Map<string, Throttle>;
  /** Agents that are to be declared unreachable, in their order: see --agent_removal_rate_limit. */
  readonly removals: Map<string, Removal>;
  nextRemovalAtMs: number;
  /** Hosts whose agents are offered; absent: all. */
  whitelist?: ReadonlySet<string> | undefined;

  /** Who subscribed to the operator API's events, by the id of the stream, oldest first. */
  readonly subscribers: Set<string>;

  /** Role -> its quota; a role without an entry has no guarantee and no limit. */
  readonly quotas: Map<string, quota.QuotaConfig>;
  /** Role -> weight; 1 without an entry. */
  readonly weights: Map<string, number>;

  readonly counters: MasterCounters;
  /** An allocation run is about to come: what happens until then shares it. */
  allocationScheduled: boolean;
  /** The batch was due while another run was under way. */
  batchWaits: boolean;
  /** The numbers of the next agent, framework, offer and observer of this master. */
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
    subscribers: new Set(),
    quotas: new Map(),
    weights: new Map(),
    counters: newCounters(),
    allocationScheduled: false,
    batchWaits: false,
    next: { agent: 0, framework: 0, offer: 0, observer: 0 },
  };
}
