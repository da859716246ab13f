import {
  counts,
  hasLiveTask,
  type Instance,
  isHealthy,
  isStopping,
  isLaunching,
  isScheduled,
  isUnreachable,
} from "../model/instance.ts";

/** Counts of an app's instances by state. */
export interface Tally {
  /** {@link isScheduled} */
  scheduled: number;
  /** {@link counts} */
  counted: number;
  /** {@link isStopping} */
  leaving: number;
  /** Instances that are included in `counted`, running, and reported healthy. */
  healthy: number;
  /** Instances that are included in `counted`, running, and not reported unhealthy. */
  notUnhealthy: number;
  /** {@link isLaunching} */
  staged: number;
  running: number;
  /** Running and reported healthy. */
  shownHealthy: number;
  /** Running and reported unhealthy. */
  shownUnhealthy: number;
  /** {@link isUnreachable} */
  unreachable: number;
  /** Instances that have a reservation. */
  reserved: number;
}

const emptyTally: Readonly<Tally> = {
  scheduled: 0,
  counted: 0,
  leaving: 0,
  healthy: 0,
  notUnhealthy: 0,
  staged: 0,
  running: 0,
  shownHealthy: 0,
  shownUnhealthy: 0,
  unreachable: 0,
  reserved: 0,
};

/**
 * The instances of one app. The tally is maintained incrementally, because it is read on every status update and an app may have
 * thousands of instances.
 */
interface AppInstances {
  readonly byId: Map<string, Instance>;
  /** {@link InstanceIndex.unboundOf} */
  readonly unbound: Map<string, Instance>;
  readonly tally: Tally;
  /** {@link InstanceIndex.countsByAgent}, by configuration version. Kept only while instances are waiting for an offer. */
  byAgent: Map<string, Map<string, number>> | undefined;
}

/** All instances. The indexes let periodic work visit only the instances that concern it, even among a million. */
export class InstanceIndex {
  readonly #byId = new Map<string, Instance>();
  /** For each role, the number of unreachable instances with persistent volumes. */
  readonly #awaited = new Map<string, number>();
  readonly #byApp = new Map<string, AppInstances>();
  readonly #byAgent = new Map<string, Map<string, Instance>>();
  #missingAgentIds: ReadonlySet<string> = new Set();
  /** {@link unconfirmedCountOf}, by app ID. */
  readonly #unconfirmed = new Map<string, number>();
  readonly #launching = new Map<string, Instance>();
  readonly #unreachable = new Map<string, Instance>();
  readonly #reserved = new Map<string, Instance>();

  /** The number of agents that have an instance. */
  get agentCount(): number {
    return this.#byAgent.size;
  }

  get size(): number {
    return this.#byId.size;
  }

  get(id: string): Instance | undefined {
    return this.#byId.get(id);
  }

  ofApp(appId: string): readonly Instance[] {
    return [...(this.#byApp.get(appId)?.byId.values() ?? [])];
  }

  /** Counts an app's matching instances in linear time. */
  countWhere(appId: string, predicate: (instance: Instance) => boolean): number {
    let count = 0;
    for (const instance of this.#byApp.get(appId)?.byId.values() ?? []) if (predicate(instance)) count++;
    return count;
  }

  countOf(appId: string): number {
    return this.#byApp.get(appId)?.byId.size ?? 0;
  }

  /** Returns an app's current counts in constant time. */
  tallyOf(appId: string): Readonly<Tally> {
    return this.#byApp.get(appId)?.tally ?? emptyTally;
  }

  /** Returns the scheduled instances that have no reservation and can therefore run on any agent, longest waiting first. */
  unboundOf(appId: string): readonly Instance[] {
    return [...(this.#byApp.get(appId)?.unbound.values() ?? [])];
  }

  /**
   * Returns the number of instances of one configuration on each agent, without those that are being stopped. Only the first call
   * during a scale-up takes linear time.
   */
  countsByAgent(appId: string, configVersion: string): ReadonlyMap<string, number> {
    const siblings = this.#byApp.get(appId);
    if (siblings && !siblings.byAgent) {
      siblings.byAgent = new Map();
      for (const instance of siblings.byId.values()) countOnAgent(siblings, instance, 1);
    }
    return siblings?.byAgent?.get(configVersion) ?? new Map();
  }

  all(): IterableIterator<Instance> {
    return this.#byId.values();
  }

  /** Returns the instances whose task or reservation is or was on this agent. */
  onAgent(agentId: string): readonly Instance[] {
    return [...(this.#byAgent.get(agentId)?.values() ?? [])];
  }

  /** Returns the number of an app's instances that Marathon believes to be on a missing agent. */
  unconfirmedCountOf(appId: string): number {
    return this.#unconfirmed.get(appId) ?? 0;
  }

  /** Visits only the instances on the agents that have become missing or have returned. */
  setMissingAgents(agentIds: ReadonlySet<string>): void {
    const before = this.#missingAgentIds;
    this.#missingAgentIds = agentIds;
    for (const agentId of new Set([...before, ...agentIds])) {
      if (before.has(agentId) === agentIds.has(agentId)) continue;
      const by = agentIds.has(agentId) ? 1 : -1;
      for (const instance of this.#byAgent.get(agentId)?.values() ?? []) this.#countUnconfirmed(instance, by);
    }
  }

  /** {@link isLaunching} */
  launching(): readonly Instance[] {
    return [...this.#launching.values()];
  }

  /** Returns the instances whose task was last reported as unreachable, even if Marathon has since given up on that task. */
  lastSeenUnreachable(): readonly Instance[] {
    return [...this.#unreachable.values()];
  }

  withReservation(): IterableIterator<Instance> {
    return this.#reserved.values();
  }

  /** Returns the IDs of all apps that have instances, including apps that are no longer defined. */
  appIds(): IterableIterator<string> {
    return this.#byApp.keys();
  }

  set(instance: Instance): void {
    const known = this.#byApp.get(instance.appId);
    const siblings = known ?? { byId: new Map(), unbound: new Map(), tally: { ...emptyTally }, byAgent: undefined };
    if (!known) this.#byApp.set(instance.appId, siblings);
    const { byId, unbound } = siblings;
    includeIf(isScheduled(instance) && !instance.reservation, unbound, instance);
    includeIf(isLaunching(instance), this.#launching, instance);
    includeIf(instance.task?.unreachableSinceMs !== undefined, this.#unreachable, instance);
    includeIf(instance.reservation !== undefined, this.#reserved, instance);
    const before = byId.get(instance.id);
    this.#move(before, instance);
    if (before) this.#count(siblings, before, -1);
    this.#count(siblings, instance, 1);
    if (unbound.size === 0) siblings.byAgent = undefined;
    byId.set(instance.id, instance);
    this.#byId.set(instance.id, instance);
  }

  delete(id: string): void {
    const instance = this.#byId.get(id);
    const siblings = instance && this.#byApp.get(instance.appId);
    if (!siblings) return;
    for (const index of [this.#byId, this.#launching, this.#unreachable, this.#reserved, siblings.byId, siblings.unbound])
      index.delete(id);
    this.#move(instance, undefined);
    this.#count(siblings, instance, -1);
    if (siblings.byId.size === 0) this.#byApp.delete(instance.appId);
  }

  /**
   * Returns the roles of unreachable instances with persistent volumes. The agent of such an instance may come back under a new
   * ID, and its volumes are then offered to that role.
   */
  awaitedRoles(): IterableIterator<string> {
    return this.#awaited.keys();
  }

  #move(before: Instance | undefined, after: Instance | undefined): void {
    if (before?.agent && before.agent.agentId !== after?.agent?.agentId) {
      const others = this.#byAgent.get(before.agent.agentId);
      if (others?.delete(before.id) && others.size === 0) this.#byAgent.delete(before.agent.agentId);
    }
    if (!after?.agent) return;
    const { agentId } = after.agent;
    if (!this.#byAgent.get(agentId)?.set(after.id, after)) this.#byAgent.set(agentId, new Map([[after.id, after]]));
  }

  #countUnconfirmed(instance: Instance, by: 1 | -1): void {
    if (hasLiveTask(instance) && !isUnreachable(instance)) addCount(this.#unconfirmed, instance.appId, by);
  }

  #count(siblings: AppInstances, instance: Instance, by: 1 | -1): void {
    count(siblings.tally, instance, by);
    if (instance.reservation) siblings.tally.reserved += by;
    countOnAgent(siblings, instance, by);
    if (instance.agent && this.#missingAgentIds.has(instance.agent.agentId)) this.#countUnconfirmed(instance, by);
    if (instance.reservation && isUnreachable(instance)) addCount(this.#awaited, instance.role, by);
  }
}

/** A count of 0 is not stored. */
function addCount(byKey: Map<string, number>, key: string, by: 1 | -1): void {
  const sum = (byKey.get(key) ?? 0) + by;
  if (sum > 0) byKey.set(key, sum);
  else byKey.delete(key);
}

function includeIf(isIncluded: boolean, index: Map<string, Instance>, instance: Instance): void {
  if (isIncluded) index.set(instance.id, instance);
  else index.delete(instance.id);
}

function countOnAgent({ byAgent }: AppInstances, instance: Instance, by: 1 | -1): void {
  const { agent, configVersion, reservation } = instance;
  if (!byAgent || !agent || !counts(instance) || !(reservation || hasLiveTask(instance))) return;
  const sizes = byAgent.get(configVersion) ?? new Map<string, number>();
  addCount(sizes, agent.agentId, by);
  if (sizes.size > 0) byAgent.set(configVersion, sizes);
  else byAgent.delete(configVersion);
}

function count(tally: Tally, instance: Instance, by: 1 | -1): void {
  if (isScheduled(instance)) tally.scheduled += by;
  if (isStopping(instance)) tally.leaving += by;
  if (isLaunching(instance)) tally.staged += by;
  if (isUnreachable(instance)) tally.unreachable += by;
  if (instance.condition === "Running") {
    tally.running += by;
    if (instance.healthy === true) tally.shownHealthy += by;
    if (instance.healthy === false) tally.shownUnhealthy += by;
  }
  if (!counts(instance)) return;
  tally.counted += by;
  if (isHealthy(instance, true)) tally.healthy += by;
  if (isHealthy(instance, false)) tally.notUnhealthy += by;
}
