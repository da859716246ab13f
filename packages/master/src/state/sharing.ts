import type { Quantities } from "@mesolite/resources";

/** The optional parts of a request. */
export interface RequestDetails {
  /** The fixed host ports of each task. */
  readonly ports?: readonly number[] | undefined;
  readonly isLongRunning?: boolean | undefined;
  /** The number of running tasks that the framework will stop once these tasks have started. */
  readonly replaces?: number | undefined;
  readonly version?: string | undefined;
  /** The position in the REQUEST call, which is the order in which the framework uses the offers of a role. */
  readonly position?: number | undefined;
}

/** Tasks of one size that a framework is waiting to launch. Owned by the master and mutated in place. */
export interface WaitingRequest extends RequestDetails {
  /** Identifies the request across the framework's REQUEST calls. */
  readonly key: string;
  readonly frameworkId: string;
  readonly role: string;
  /** The name that the framework gave, or an empty string. */
  readonly name: string;
  /** The scalars of one task. */
  readonly amounts: Quantities;
  readonly isGang: boolean;
  /** Whether the master assumes this demand, because the framework does not send REQUEST. */
  readonly isAssumed: boolean;
  readonly sinceMs: number;
  count: number;
  /** The agents on which the tasks can run. Undefined means any agent. */
  agentIds: ReadonlySet<string> | undefined;
  maxPerAgent: number;
  /** The time of the last launch that needed no preemption, or else `sinceMs`. The preemption delay starts then. */
  progressAtMs: number;
  /** The time of the last launch for a request that is behind this one. */
  overtakenAtMs?: number;
  /** Whether another role has displaced a hold of the request since its last launch. */
  wasDisplaced?: boolean;
  /** When the latest tasks were added to `count`, newest first. Tasks are assumed to launch in the order of their arrival. */
  arrivals: readonly { readonly atMs: number; readonly count: number }[];
  /** The earliest time of the next attempt to find agents. */
  planAtMs: number;
  /** The position in the list of agents at which the next search starts, and how many agents have been searched in vain. */
  cursor: number;
  searched: number;
  /** Why the last attempt found no agents. */
  obstacle: Obstacle | undefined;
  /** The search for a gang's agents, while it continues over several slices of a review. */
  gangSearch?: GangSearch | undefined;
}

/** The progress of a search for a gang's agents. */
export interface GangSearch {
  readonly isPreempting: boolean;
  /** The agents that could make room for a member when they were examined. */
  readonly suitable: ReadonlySet<string>;
  /** The number of agents that have been searched, starting at the request's cursor. */
  readonly searched: number;
  /** The number of agents and tasks that have been examined. */
  readonly work: number;
}

/**
 * Why the master holds nothing for a request.
 * - quotaLimit: the tasks would exceed the role's limit.
 * - headroom: they would take resources that must stay free for the guarantees of other roles.
 * - notItsTurn: others with a lower share go first.
 * - tooManyHolds: holds already keep too much of the cluster idle, or the role saves up on too many agents.
 * - preemptionDelay: --preemption_delay has not elapsed yet.
 * - rateLimit: --preemption_rate_limit delays the preemption.
 * - nothingToFree: not enough tasks are likely to finish or may be preempted.
 */
export type Obstacle =
  | "quotaLimit"
  | "headroom"
  | "notItsTurn"
  | "tooManyHolds"
  | "preemptionDelay"
  | "rateLimit"
  | "nothingToFree";

/** The delay after holds that were in vain. It is kept when the request is canceled, so that resending it does not help. */
export interface RequestBackoff {
  readonly failures: number;
  readonly version?: string | undefined;
  /** Whether a task has crashed after a preemption. Another launch then does not prove that holds are useful. */
  readonly hasCrashed?: boolean | undefined;
  readonly untilMs: number;
  /** The agents of the failed holds. Other agents are preferred. */
  readonly agentIds: ReadonlySet<string>;
}

/** The known demand of one framework. It is discarded when the framework disconnects. */
export interface FrameworkDemand {
  /** The stream ID or driver pid of the subscription. */
  readonly address: string;
  /** Whether the framework has sent REQUEST. If not, the master assumes its demand. */
  isExplicit: boolean;
  requests: readonly WaitingRequest[];
  /** By request key, oldest first. */
  readonly backoffs: Map<string, RequestBackoff>;
  /** By role, the evidence from which demand is assumed. */
  readonly signs: Map<string, DemandSigns>;
}

export interface DemandSigns {
  /** The size of the last task that the framework launched in the role. */
  lastTask?: Quantities | undefined;
  /** The largest offers that the framework has declined since it last launched a task or revived offers. None contains another. */
  declined: readonly { readonly amounts: Quantities; readonly atMs: number }[];
  /** When the framework last accepted an offer and left enough of it for another task. */
  leftoverAtMs?: number | undefined;
  /** Whether the framework has launched more tasks after such an offer. Its leftovers then say nothing about its demand. */
  launchesAfterLeftover: boolean;
  /** The number of tasks that the framework has launched on held resources since it last appeared to have enough. */
  launched: number;
  /** How often the growth of the guessed task size has been halved because no agent could be freed for it. */
  halvings: number;
}

/** Why a role may take resources from others. */
export type Entitlement = "guarantee" | "fairShare";

/** Agents whose freed resources are collected for a request. A gang has one hold; other requests have one for each agent. */
export interface HoldRecord {
  readonly request: WaitingRequest;
  /** The number of tasks by agent ID. */
  readonly tasks: ReadonlyMap<string, number>;
  readonly entitlement: Entitlement;
  /** Whether the hold waits for preempted tasks only. Otherwise it also waits for tasks to finish. */
  readonly isPreempting: boolean;
  /** Whether the hold also waits for room under the role's quota limit. */
  readonly isAtLimit: boolean;
  readonly victims: readonly Preemption[];
  readonly sinceMs: number;
  untilMs: number;
  /** When to check again that the hold can still complete. */
  checkAtMs: number;
  /** Whether the agents have everything that is needed, and the hold only waits for their outstanding offers to return. */
  isClosed: boolean;
  /** The latest result of `streamingTeams`. */
  excluded?: readonly string[];
  /** Set once the resources have been offered. The allocator no longer withholds anything then. */
  offerIds: readonly string[] | undefined;
  /** The number of tasks that have been launched on those offers. */
  launched: number;
}

export interface Preemption {
  readonly atMs: number;
  readonly taskId: string;
  readonly frameworkId: string;
  readonly role: string;
  readonly agentId: string;
  readonly amounts: Quantities;
  readonly beneficiary: { readonly frameworkId: string; readonly role: string; readonly name: string };
  readonly entitlement: Entitlement;
}

/** The tasks of a role that finished recently. They tell batch work, which is worth waiting for, from services. */
export interface Turnover {
  atMs: number;
  /** The longest run time, which decays as shorter tasks finish. */
  longestMs: number;
  /** The CPUs and memory of finished tasks in thousandths, by `<cpus>/<mem>`, oldest first. */
  readonly sizes: Map<string, readonly [cpus: number, mem: number]>;
  /** The frameworks of those tasks, oldest first. */
  readonly frameworkIds: Set<string>;
}

/** The state of saving up and preemption. None of it is stored: frameworks resend their requests to a new leader. */
export interface SharingState {
  /** By framework ID. */
  readonly demands: Map<string, FrameworkDemand>;
  readonly holds: Set<HoldRecord>;
  readonly holdsByAgent: Map<string, HoldRecord>;
  /** The value of --preemptible_roles, once the ACLs have added roles to `flags.preemptibleRoles`. */
  listedRoles?: readonly string[];
  /** The IDs of the tasks that have not terminated, by `gangKeyOf`. */
  readonly gangs: Map<string, Set<string>>;
  /** The latest tasks for which others were preempted, by `<framework ID> <task ID>`, oldest first. */
  readonly beneficiaries: Map<string, Pick<WaitingRequest, "frameworkId" | "key" | "version" | "isLongRunning">>;
  /** By role, least recently updated first. */
  readonly turnover: Map<string, Turnover>;
  /** The latest preemptions, oldest first. */
  readonly preemptions: Preemption[];
  /** The number of tasks that this master has preempted. */
  preemptedTasks: number;
  /** When one role last preempted another, by `rivalsKey`, oldest first. */
  readonly preemptedAtMs: Map<string, number>;
  /** The time at which the rate limit has recovered from all earlier preemptions. */
  rateRecoversAtMs: number;
  /** The time of the next review, if one is scheduled. */
  reviewAtMs: number | undefined;
}

export function newSharingState(): SharingState {
  return {
    demands: new Map(),
    holds: new Set(),
    holdsByAgent: new Map(),
    gangs: new Map(),
    beneficiaries: new Map(),
    turnover: new Map(),
    preemptions: [],
    preemptedTasks: 0,
    preemptedAtMs: new Map(),
    rateRecoversAtMs: 0,
    reviewAtMs: undefined,
  };
}

/** Returns the number of tasks for which the hold still keeps resources. */
export function heldTasks({ tasks, launched }: HoldRecord): number {
  let sum = 0;
  for (const count of tasks.values()) sum += count;
  return Math.max(0, sum - launched);
}

/** Deletes the oldest entries of a map or set until it has at most `limit`. */
export function trimOldest(entries: Map<string, unknown> | Set<string>, limit: number): void {
  for (const key of entries.keys()) {
    if (entries.size <= limit) return;
    entries.delete(key);
  }
}
