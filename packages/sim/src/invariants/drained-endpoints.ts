import { endpointsOf, type MarathonEvent, type MarathonState, type ServiceTable, storeKeys } from "@mesolite/marathon";
import { Violation } from "../violation.ts";

export interface WatcherView {
  readonly id: string;
  readonly table: ServiceTable;
  readonly isSynced: boolean;
  uses(appId: string, endpointId: string): boolean;
}

/** Marathon's timeouts, less an allowance for its clock running fast. The simulated apps have the default `drainSeconds`. */
const drainMs = 29_500;
const reconnectMs = 4_900;
const failoverMs = 9_800;

/** Checks that the leader kills no task that a watcher still uses, and that no endpoint stops serving because of a failover. */
export class DrainedEndpoints {
  readonly #watchers: readonly WatcherView[];
  /** Until when Marathon must wait for each watcher, by ID. */
  readonly #awaitedUntilMs = new Map<string, number>();
  /** When this term first wanted to stop each task. */
  readonly #stoppingSinceMs = new Map<string, number>();
  /** The tasks whose KILL this term has sent or queued. */
  readonly #killed = new Set<string>();
  /** The tasks that have failed a health check, or that a restored backup knows too little about. */
  readonly #exempt = new Set<string>();

  constructor(watchers: readonly WatcherView[]) {
    this.#watchers = watchers;
  }

  restored(): void {
    for (const { table } of this.#watchers)
      for (const { endpoints } of table.rows.values()) for (const id of endpoints.keys()) this.#exempt.add(id);
  }

  stepped(state: MarathonState, event: MarathonEvent, nowMs: number): void {
    this.#trackWatchers(event, nowMs);
    const { kills, health, services } = state;
    for (const { id, appId, task, goal, condition, healthy } of state.instances.all()) {
      if (!task || condition !== "Running") continue;
      if (healthy === false || health.excused.has(id)) this.#exempt.add(task.id);
      if (this.#exempt.has(task.id) || this.#killed.has(task.id)) continue;
      const isKilled = kills.waiting.has(id) || kills.inFlight.has(id);
      const isStopping = isKilled || goal !== "Running" || kills.draining.has(id);
      if (!isStopping) this.#stoppingSinceMs.delete(task.id);
      else if (!this.#stoppingSinceMs.has(task.id)) this.#stoppingSinceMs.set(task.id, nowMs);
      if (isKilled) this.#killed.add(task.id);
      const user = this.#watchers.find((one) => (this.#awaitedUntilMs.get(one.id) ?? 0) > nowMs && one.uses(appId, task.id));
      if (!user) continue;
      if (isKilled && nowMs < (this.#stoppingSinceMs.get(task.id) ?? nowMs) + drainMs)
        throw new Violation("connection draining", `task ${task.id} is killed while watcher ${user.id} still uses it`);
      if (services.published.get(appId)?.endpoints.get(id)?.state === "starting")
        throw new Violation("stable endpoints", `task ${task.id} was serving, and is now published as starting`);
    }
  }

  #trackWatchers(event: MarathonEvent, nowMs: number): void {
    if (event.kind === "watchOpened" && event.watcher) this.#awaitedUntilMs.set(event.watcher.id, Infinity);
    if (event.kind === "watchClosed") this.#awaitedUntilMs.set(event.watcherId, nowMs + reconnectMs);
    if (event.kind !== "started") return;
    for (const collection of [this.#awaitedUntilMs, this.#stoppingSinceMs, this.#killed]) collection.clear();
    for (const { id } of this.#watchers)
      if (event.recovered.has(storeKeys.watcher(id))) this.#awaitedUntilMs.set(id, nowMs + failoverMs);
  }

  /** Checks at quiescence that the updates have brought every watcher to Marathon's current state. */
  checkConverged(state: MarathonState): void {
    const linesOf = (appId: string, endpoints: Iterable<unknown>): string[] => [
      appId,
      ...[...endpoints].map((one) => JSON.stringify(one)),
    ];
    const wanted = [...state.root.apps.values()].flatMap((app) => linesOf(app.id, endpointsOf(state, app)));
    for (const { id, table, isSynced } of this.#watchers) {
      if (!isSynced) throw new Violation("watchers converge", `watcher ${id} is not connected`);
      const known = [...table.rows].flatMap(([appId, { endpoints }]) => linesOf(appId, endpoints.values()));
      const [missing, extra] = [wanted.find((line) => !known.includes(line)), known.find((line) => !wanted.includes(line))];
      if (missing !== undefined) throw new Violation("watchers converge", `watcher ${id} lacks ${missing}`);
      if (extra !== undefined) throw new Violation("watchers converge", `watcher ${id} still has ${extra}`);
      checkAccessRules(state, id, table);
    }
  }
}

/** A watcher has the current allow list of each route, in a form that fails closed. */
function checkAccessRules({ root }: MarathonState, watcherId: string, table: ServiceTable): void {
  for (const { id, expose = [] } of root.apps.values()) {
    for (const route of table.rows.get(id)?.definition.routes ?? []) {
      const entry = [expose].flat().find(({ host, group = "external" }) => host === route.host && route.groups.includes(group));
      if (String(entry?.allow) !== String(route.allow) || (entry?.allow && route.portIndex >= 0))
        throw new Violation("watchers converge", `watcher ${watcherId} has the wrong access rule for ${route.host} of ${id}`);
    }
  }
}
