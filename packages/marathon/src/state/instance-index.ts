import { counts, type Instance, isHealthy, isLeaving, isOnItsWay, isScheduled, isUnreachable } from "../model/instance.ts";

/** How many of an app's instances are so. */
export interface Tally {
  /** {@link isScheduled} */
  scheduled: number;
  /** {@link counts} */
  counted: number;
  /** {@link isLeaving} */
  leaving: number;
  /** Counted, and healthy as far as they have shown it. */
  healthy: number;
  /** Counted, running, and not known to be sick. */
  notSick: number;
  /** {@link isOnItsWay} */
  staged: number;
  running: number;
  /** Running, and its checks say so. */
  shownHealthy: number;
  /** Running, and its checks say that it is not healthy. */
  shownSick: number;
  /** {@link isUnreachable} */
  unreachable: number;
}

const nothing: Readonly<Tally> = {
  scheduled: 0,
  counted: 0,
  leaving: 0,
  healthy: 0,
  notSick: 0,
  staged: 0,
  running: 0,
  shownHealthy: 0,
  shownSick: 0,
  unreachable: 0,
};

/** The instances of one app. An app of thousands is compared with what is wanted at every status update: so they are not counted then. */
interface OfApp {
  readonly byId: Map<string, Instance>;
  /** {@link InstanceIndex.unboundOf} */
  readonly unbound: Map<string, Instance>;
  readonly tally: Tally;
}

/** All instances, by id and by app. */
export class InstanceIndex {
  readonly #byId = new Map<string, Instance>();
  /** How many of a role have data on agents that cannot be reached. */
  readonly #awaited = new Map<string, number>();
  readonly #byApp = new Map<string, OfApp>();

  get size(): number {
    return this.#byId.size;
  }

  get(id: string): Instance | undefined {
    return this.#byId.get(id);
  }

  ofApp(appId: string): readonly Instance[] {
    return [...(this.#byApp.get(appId)?.byId.values() ?? [])];
  }

  /** How many of an app are so: looks at all of them. */
  countWhere(appId: string, isSo: (instance: Instance) => boolean): number {
    let count = 0;
    for (const instance of this.#byApp.get(appId)?.byId.values() ?? []) if (isSo(instance)) count++;
    return count;
  }

  countOf(appId: string): number {
    return this.#byApp.get(appId)?.byId.size ?? 0;
  }

  /** Of this moment. Looks at nothing, however many there are. */
  tallyOf(appId: string): Readonly<Tally> {
    return this.#byApp.get(appId)?.tally ?? nothing;
  }

  /** Those that are scheduled, and bound to no agent by their data: who waits longest comes first. */
  unboundOf(appId: string): readonly Instance[] {
    return [...(this.#byApp.get(appId)?.unbound.values() ?? [])];
  }

  all(): IterableIterator<Instance> {
    return this.#byId.values();
  }

  /** Apps that have instances, whether they are still defined or not. */
  appIds(): IterableIterator<string> {
    return this.#byApp.keys();
  }

  set(instance: Instance): void {
    const known = this.#byApp.get(instance.appId);
    const siblings = known ?? { byId: new Map(), unbound: new Map(), tally: { ...nothing } };
    if (!known) this.#byApp.set(instance.appId, siblings);
    const { byId, unbound, tally } = siblings;
    if (isScheduled(instance) && !instance.reservation) unbound.set(instance.id, instance);
    else unbound.delete(instance.id);
    const before = byId.get(instance.id);
    if (before) this.#count(tally, before, -1);
    this.#count(tally, instance, 1);
    byId.set(instance.id, instance);
    this.#byId.set(instance.id, instance);
  }

  delete(id: string): void {
    const instance = this.#byId.get(id);
    const siblings = instance && this.#byApp.get(instance.appId);
    if (!siblings) return;
    this.#byId.delete(id);
    siblings.byId.delete(id);
    siblings.unbound.delete(id);
    this.#count(siblings.tally, instance, -1);
    if (siblings.byId.size === 0) this.#byApp.delete(instance.appId);
  }

  /** Roles of instances with data whose agents cannot be reached. Such an agent may come back as another one, and show their data in an offer. */
  awaitedRoles(): IterableIterator<string> {
    return this.#awaited.keys();
  }

  #count(tally: Tally, instance: Instance, by: 1 | -1): void {
    count(tally, instance, by);
    if (!instance.reservation || !isUnreachable(instance)) return;
    const awaited = (this.#awaited.get(instance.role) ?? 0) + by;
    if (awaited > 0) this.#awaited.set(instance.role, awaited);
    else this.#awaited.delete(instance.role);
  }
}

function count(tally: Tally, instance: Instance, by: 1 | -1): void {
  if (isScheduled(instance)) tally.scheduled += by;
  if (isLeaving(instance)) tally.leaving += by;
  if (isOnItsWay(instance)) tally.staged += by;
  if (isUnreachable(instance)) tally.unreachable += by;
  if (instance.condition === "Running") {
    tally.running += by;
    if (instance.healthy === true) tally.shownHealthy += by;
    if (instance.healthy === false) tally.shownSick += by;
  }
  if (!counts(instance)) return;
  tally.counted += by;
  if (isHealthy(instance, true)) tally.healthy += by;
  if (isHealthy(instance, false)) tally.notSick += by;
}
