import type { Amounts, PredictedLaunch } from "@mesolite/api";
import { Random } from "@mesolite/base";
import { fromMillis, toMillis } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import { type NamedVolumeCause, volumePlacementCauses } from "../explain/named-causes.ts";
import { instanceAmounts } from "../matching/agent-capacity.ts";
import { placeOfOffer } from "../matching/constraint-value.ts";
import { EvenChoice, freeShareOf, spreadsByDefault } from "../matching/even-choice.ts";
import {
  agentMismatches,
  matchOffer,
  portShortage,
  type MatchContext,
  scalarNames,
  shortageOf,
  wantedAmount,
} from "../matching/match-offer.ts";
import { OfferPool, unreserved } from "../matching/offer-pool.ts";
import { matchPorts } from "../matching/port-match.ts";
import { lastingObstacle } from "../matching/volume-obstacle.ts";
import { VolumePlacement } from "../matching/volume-placement.ts";
import type { Instance } from "../model/instance.ts";
import { isForeignRoles, isShortage, isTransient, type Mismatch } from "../model/mismatch.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { localVolumesOf, reservedMiB } from "../runspec/app/resident.ts";
import type { Root } from "../runspec/root.ts";
import type { Sliced } from "../slices.ts";
import { maxInstancesPerOffer } from "../state/launch-limits.ts";
import type { ReadContext } from "../turn.ts";
import { mountedVolumes } from "../volumes/mounted-volumes.ts";
import { sizeAtLaunch } from "../volumes/volume-sizes.ts";
import { release, offerOf, type AvailableCapacity, type SimulatedAgent, simulatedAgentsOf, take } from "./available-capacity.ts";
import { newLedger, record } from "./ledger.ts";
import type { PlacementResult } from "./placement-result.ts";
import { type Budget, budgetOf, quotaShortfall, spend, spendAmounts } from "./quota-budget.ts";

/**
 * The maximum number of attempts to fit a task on an agent during one simulation. This many attempts take about half a second in
 * total. Once the limit is reached, the simulation predicts no placement for the remaining instances.
 */
const maxAttempts = 100_000;

/** The state of the agents during a simulated deployment. */
export class SimulatedCluster {
  readonly sites: readonly SimulatedAgent[];
  readonly context: MatchContext;
  /** Incremented whenever resources are released. */
  freed = 0;
  readonly ledger = newLedger();
  readonly #volumes: VolumePlacement;
  readonly #now: ReadContext;
  readonly #byAgent: ReadonlyMap<string, SimulatedAgent>;
  readonly #budgets: ReadonlyMap<string, Budget>;
  /** The index of the agent to try first for the next launch. Usually the previous launch succeeded there. */
  #next = 0;
  #attempts = 0;

  /** @param root the definitions after the change */
  constructor(now: ReadContext, capacities: readonly AvailableCapacity[], root: Root = now.state.root) {
    const { config, homeRegion } = now.state;
    this.#now = now;
    this.#volumes = new VolumePlacement({ ...now.state, root });
    this.context = {
      config,
      homeRegion,
      nowMs: now.nowMs,
      random: new Random(0),
      hostData: now.state,
      namedVolumes: this.#volumes.onOffer,
    };
    this.sites = simulatedAgentsOf(capacities).filter(({ offer }) => !now.state.evacuations.has(offer.agent_id.value));
    this.#byAgent = new Map(this.sites.map((site) => [site.offer.agent_id.value, site]));
    this.#budgets = new Map(capacities.map((of) => [of.role, budgetOf(of)]));
  }

  /** Whether the attempt limit was reached, so that some apps were skipped. */
  get isExhausted(): boolean {
    return this.#attempts >= maxAttempts;
  }

  /** Returns the agents that an app's named volumes allow, and the reason. */
  sitesFor(app: App): { readonly sites: readonly SimulatedAgent[]; readonly causes: readonly NamedVolumeCause[] } {
    const causes = volumePlacementCauses(this.#now.state, app);
    return {
      sites: causes.length > 0 ? this.sites.filter(({ offer }) => this.#volumes.onOffer(app, offer)) : this.sites,
      causes,
    };
  }

  hostOf(agentId: string): string {
    return this.#byAgent.get(agentId)?.offer.hostname ?? "";
  }

  /** Stops an instance, returning its task's resources to its agent and to the quota of its role. */
  end(instance: Instance): void {
    this.freed++;
    const app = this.#definitionOf(instance);
    if (!app) return;
    this.#spend(app, instance.agent?.agentId ?? "", -1);
    if (instance.task) this.ledger.stoppedTaskIds.push(instance.task.id);
    const site = this.#byAgent.get(instance.agent?.agentId ?? "");
    if (site) release(site, resourcesOf(app, instance));
  }

  /**
   * Starts an instance on the agent that has its volumes. The instance keeps the resources that were reserved for its last task.
   * Any additional resources must be free on that agent.
   */
  resume(outcome: PlacementResult, instance: Instance): void {
    if (outcome.lack?.kind === "waitsForSecrets") return;
    const { app } = outcome;
    const { state } = this.#now;
    const { agentId = "", host = "" } = instance.agent ?? {};
    const home = { instances: 1, agentId, host, taskId: instance.task?.id ?? "" };
    const site = this.#byAgent.get(agentId);
    const mounted = mountedVolumes(state, app, [instance]).filter((one) => one.app);
    if (mounted.some(({ isLost }) => isLost)) return void outcome.atHome.push({ ...home, why: "missing" });
    if (!site) return void outcome.atHome.push({ ...home, why: "notOffered", mismatches: [] });
    // An instance that is rebuilt from retained volumes has no CPU, memory or ports reserved, so `former` is undefined for it.
    const former = state.instances.get(instance.id) && (this.#definitionOf(instance) ?? app);
    const offer = offerOf(site, app.role);
    const pool = new OfferPool(offer);
    const free = new Set([unreserved]);
    const onRootDisk = localVolumesOf(app).filter(({ persistent }) => persistent.type === "root");
    const disk = onRootDisk.reduce((sum, { containerPath, persistent }) => {
      const old = mounted.find(({ volume }) => volume.containerPath === containerPath);
      return sum + (old ? sizeAtLaunch(state.volumes, old.volume, old.wantedMiB, app) - old.sizeMiB : reservedMiB(persistent));
    }, app.disk);
    const more = growth(former, { ...app, disk });
    const ownPorts = former ? (instance.task?.hostPorts ?? []).map((port) => ({ begin: port, end: port })) : [];
    const ports = matchPorts(portsOf(app), [...ownPorts, ...pool.portRanges(free)], this.context.random);
    const others = state.instances.ofApp(app.id).filter(({ id, reservation }) => reservation && id !== instance.id);
    const mismatches: Mismatch[] = [
      ...agentMismatches(app, offer, others, this.context),
      ...more.flatMap(({ name, amount }) =>
        pool.available(name, free) < amount ? shortageOf(name, amount, pool.available(name, free)) : [],
      ),
      ...(ports.ok ? [] : [portShortage(ports)]),
    ];
    if (mismatches.length > 0) return void outcome.atHome.push({ ...home, why: "doesNotFit", mismatches });
    const budget = this.#budgets.get(app.role);
    const overQuota = budget && spendAmounts(budget, more);
    if (overQuota) {
      outcome.lack = overQuota;
      return void outcome.atHome.push({ ...home, why: "notOffered", mismatches: [] });
    }
    take(
      site,
      pool.takePorts(
        portsOf(app).flatMap(({ hostPort }) => hostPort || []),
        free,
      ),
    );
    take(
      site,
      more.flatMap(({ name, amount }) => pool.take(name, amount, free)),
    );
    outcome.placed.push(instance);
    recordPlacement(outcome, agentId);
  }

  /**
   * Launches the instances that may run on any agent. It cycles through the agents, starting at the last one used, until nothing
   * more fits.
   */
  *launch(outcome: PlacementResult): Sliced<void> {
    if (outcome.lack?.kind === "waitsForSecrets") return; // Free resources do not help while a secret is missing.
    if (hasNamedVolumes(outcome.app)) return yield* this.#launchWithVolumes(outcome);
    if (outcome.app.spread?.length) return yield* this.#launchEvenly(outcome, outcome.app.spread);
    if (outcome.app.instances > 1 && spreadsByDefault(outcome.app, this.context.config))
      return yield* this.#launchByLevel(outcome);
    for (let misses = 0; misses < this.sites.length && !this.isExhausted && hasUnplaced(outcome);) {
      const site = this.sites[this.#next % this.sites.length] as SimulatedAgent;
      const launched = yield* this.#launchAt(outcome, site);
      if (outcome.lack) return;
      misses = launched > 0 ? 0 : misses + 1;
      if (hasUnplaced(outcome)) this.#next++;
    }
  }

  /**
   * Launches one instance on each matching agent that has none yet. If a matching agent does not have enough capacity, its
   * instance is counted as waiting.
   * @param homes the stopped instances that have volumes
   */
  *cover(outcome: PlacementResult, homes: readonly Instance[]): Sliced<void> {
    const homeOn = new Map(homes.map((home) => [home.agent?.agentId, home]));
    const { app, placed } = outcome;
    const covered = new Set(placed.map(({ agent }) => agent?.agentId));
    let without = 0;
    for (const site of this.sites) {
      if (covered.has(site.offer.agent_id.value)) continue;
      outcome.waiting = 1;
      const home = homeOn.get(site.offer.agent_id.value);
      if (home) {
        this.resume(outcome, home);
        outcome.atHome.length = 0; // The match below decides whether the agent needs an instance.
        yield 0.1;
      } else if (!outcome.lack) yield* this.#launchAt(outcome, site, 1);
      if (outcome.waiting === 0) continue;
      const offer = offerOf(site, app.role);
      const result = matchOffer(app, offer, new OfferPool(offer), placed, this.context);
      if (result.ok || result.mismatches.every(isTransient)) without++;
    }
    outcome.waiting = without;
  }

  /** Whether the next instance could run on the agent if other tasks gave way. Preemption does not free a specific port. */
  lacksOnlyResources({ app, placed }: PlacementResult, site: SimulatedAgent): boolean {
    const offer = offerOf(site, app.role);
    if (app.onEveryAgent && placed.some(({ agent }) => agent?.agentId === offer.agent_id.value)) return false;
    const result = matchOffer(app, offer, new OfferPool(offer), placed, this.context);
    const isCurable = (mismatch: Mismatch): boolean =>
      "missing" in mismatch ? mismatch.missing.length === 0 : isShortage(mismatch) || isForeignRoles(mismatch);
    return result.ok || result.mismatches.every(isCurable);
  }

  /**
   * Places the waiting instances where the master would make room for them. The master has checked the resources and the quota.
   * @param launches the master's prediction for the app. The entries are removed as they are used.
   * @returns whether an instance was placed
   */
  *preemptFor(outcome: PlacementResult, launches: PredictedLaunch[] = []): Sliced<boolean> {
    const { app, waiting } = outcome;
    for (let launch; hasUnplaced(outcome) && (launch = launches.shift());) {
      const { agentId, victims } = launch;
      const site = this.#byAgent.get(agentId);
      yield 0.1;
      if (!site || !this.lacksOnlyResources(outcome, site)) continue;
      for (const { amounts } of victims) release(site, scalarsOf(amounts));
      const pool = new OfferPool(offerOf(site, app.role));
      const free = new Set([unreserved]);
      for (const name of scalarNames)
        take(site, pool.take(name, Math.min(wantedAmount(app, name), pool.available(name, free)), free));
      this.#spend(app, agentId, 1);
      outcome.placed.push({ agent: { ...placeOfOffer(site.offer), agentId } });
      for (const { name } of this.#volumes.newVolumes(app)) this.#volumes.planned.set(name, agentId);
      outcome.preempting.push(launch);
      recordPlacement(outcome, agentId);
    }
    return outcome.waiting < waiting;
  }

  /** The first launch prefers an agent that has room for all users of the volumes. */
  *#launchWithVolumes(outcome: PlacementResult): Sliced<void> {
    const { app } = outcome;
    const obstacle = lastingObstacle(this.#now.state, app);
    outcome.lack = obstacle && { kind: "namedVolume", ...obstacle };
    for (const isChoosing of [true, false]) {
      for (const site of this.sitesFor(app).sites) {
        if (outcome.lack || this.isExhausted || !hasUnplaced(outcome)) return;
        yield 0.1;
        if (isChoosing && this.#volumes.isTooSmall(app, new OfferPool(offerOf(site, app.role)))) continue;
        if ((yield* this.#launchAt(outcome, site, Infinity)) > 0) return;
      }
    }
  }

  /** Default spreading: each pass fills the agents up to a level, which starts at the free share. */
  *#launchByLevel(outcome: PlacementResult): Sliced<void> {
    const sizes = new Map<string | undefined, number>();
    for (const { agent } of outcome.placed) sizes.set(agent?.agentId, (sizes.get(agent?.agentId) ?? 0) + 1);
    const open = new Set(this.sites);
    for (let level = freeShareOf(outcome.app); open.size > 0; level++) {
      yield open.size / 1000;
      for (const site of open) {
        if (this.isExhausted || outcome.lack || !hasUnplaced(outcome)) return;
        const size = sizes.get(site.offer.agent_id.value) ?? 0;
        if (size >= level) continue;
        const launched = yield* this.#launchAt(outcome, site, Math.min(level - size, maxInstancesPerOffer(this.#now.state)));
        sizes.set(site.offer.agent_id.value, size + launched);
        if (launched === 0) open.delete(site);
      }
    }
  }

  /** Launches instances one at a time, each on the agent that gives the most even spread. */
  *#launchEvenly(outcome: PlacementResult, fields: readonly string[]): Sliced<void> {
    const choice = new EvenChoice(fields, outcome.placed, this.sites, ({ offer }) => placeOfOffer(offer));
    yield this.sites.length / 1000;
    while (!this.isExhausted && hasUnplaced(outcome)) {
      const site = choice.best();
      if (!site) return;
      const launched = yield* this.#launchAt(outcome, site, 1);
      if (outcome.lack) return;
      if (launched > 0) choice.use(site);
      else choice.drop(site);
    }
  }

  /** Launches instances on one agent, up to the maximum number of instances per offer. */
  *#launchAt(
    outcome: PlacementResult,
    site: SimulatedAgent,
    maxLaunches = maxInstancesPerOffer(this.#now.state),
  ): Sliced<number> {
    const { app, placed } = outcome;
    const offer = offerOf(site, app.role);
    const pool = new OfferPool(offer);
    const agentId = offer.agent_id.value;
    const budget = this.#budgets.get(app.role);
    let launched = 0;
    while (launched < maxLaunches && hasUnplaced(outcome)) {
      const volumesMiB = this.#volumes.newVolumes(app).reduce((sum, volume) => sum + reservedMiB(volume), 0);
      const charged = volumesMiB > 0 ? { ...app, disk: app.disk + volumesMiB } : app;
      outcome.lack = budget && quotaShortfall(budget, charged);
      if (outcome.lack) break;
      this.#attempts++;
      const result = matchOffer(app, offer, pool, placed, this.context);
      yield 0.1;
      if (!result.ok) break;
      const { resources, executorResources, disks, namedDisks } = result.match;
      // A migration has returned its resources when the apps that depend on it start.
      const isLasting = app.lifecycle !== "once";
      take(site, [...(isLasting ? [...resources, ...executorResources] : []), ...disks, ...(namedDisks?.values() ?? [])]);
      for (const name of namedDisks?.keys() ?? []) this.#volumes.planned.set(name, agentId);
      this.#spend(charged, agentId, 1);
      if (!isLasting) this.#spend(app, agentId, -1);
      placed.push({ agent: { ...placeOfOffer(offer), agentId } });
      recordPlacement(outcome, agentId);
      launched++;
    }
    return launched;
  }

  #spend(app: App, agentId: string, tasks: number): void {
    record(this.ledger, agentId, app.role, instanceAmounts(app), tasks);
    const budget = this.#budgets.get(app.role);
    if (budget) spend(budget, app, tasks);
  }

  /** Returns the definition that the instance's task was launched from. */
  #definitionOf({ appId, runSpecVersion }: Instance): App | undefined {
    const { root, versions } = this.#now.state;
    return versions.get(appId)?.get(runSpecVersion) ?? root.apps.get(appId);
  }
}

function scalarsOf(amounts: Amounts): Resource[] {
  return Object.entries(amounts).map(([name, value]) => ({ name, type: "SCALAR", scalar: { value } }));
}

function hasUnplaced({ waiting, atHome }: PlacementResult): boolean {
  return waiting > atHome.length;
}

function recordPlacement(outcome: PlacementResult, agentId: string): void {
  outcome.placement.set(agentId, (outcome.placement.get(agentId) ?? 0) + 1);
  outcome.waiting--;
}

function growth(from: App | undefined, to: App): { readonly name: (typeof scalarNames)[number]; readonly amount: number }[] {
  return scalarNames
    .map((name) => ({
      name,
      amount: fromMillis(toMillis(wantedAmount(to, name)) - toMillis(from ? wantedAmount(from, name) : 0)),
    }))
    .filter(({ amount }) => amount > 0);
}

/**
 * Estimates the resources of an instance's task. Marathon does not know whether a task uses reserved or unreserved resources. It
 * assumes unreserved ones, unless the app does not accept them.
 */
export function resourcesOf(app: App, { task }: Instance): Resource[] {
  const isReserved = app.acceptedResourceRoles?.includes(unreserved) === false;
  const reservation = isReserved ? { reservations: [{ type: "STATIC" as const, role: app.role }] } : {};
  const range = (task?.hostPorts ?? []).map((port) => ({ begin: port, end: port }));
  const scalars = scalarNames.flatMap((name): Resource[] => {
    const value = wantedAmount(app, name);
    return value > 0 ? [{ name, type: "SCALAR", scalar: { value }, ...reservation }] : [];
  });
  return range.length > 0 ? [...scalars, { name: "ports", type: "RANGES", ranges: { range }, ...reservation }] : scalars;
}
