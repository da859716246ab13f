/**
 * Plans the moves that balance the cluster, on a model of the agents. A move either spreads its app more evenly, or it keeps the
 * spread and lowers the load of the fuller agent. Every move therefore improves one fixed ordering of placements, and the search
 * ends at a placement for which the next plan is empty.
 */
import { maxMovesPerPlan } from "@mesolite/api";
import { Random } from "@mesolite/base";
import type { Resource } from "@mesolite/wire";
import {
  type AvailableCapacity,
  offerOf,
  release,
  type SimulatedAgent,
  simulatedAgentsOf,
  take,
} from "../dry-run/available-capacity.ts";
import { resourcesOf } from "../dry-run/simulated-cluster.ts";
import { agentOfOffer } from "../instances/provision.ts";
import { type MatchContext, matchOffer, wantedAmount } from "../matching/match-offer.ts";
import { OfferPool } from "../matching/offer-pool.ts";
import type { AgentInfo, Instance } from "../model/instance.ts";
import type { App } from "../runspec/app/app.ts";
import type { Sliced } from "../slices.ts";
import type { ReadContext } from "../turn.ts";
import { AppSpread } from "./app-spread.ts";

/** An app that may move, with its serving instances. */
export interface MovableApp {
  readonly app: App;
  readonly instances: readonly Instance[];
}

export interface PlannedMoves {
  readonly moves: readonly { readonly instance: Instance; readonly from: AgentInfo; readonly to: AgentInfo }[];
  /** The load of each agent before and after the moves, by agent ID. */
  readonly loads: ReadonlyMap<string, { readonly before: number; readonly after: number }>;
  readonly isComplete: boolean;
}

/** An instance moves for load only if the target's load is lower than the source's by this fraction of the source's load. */
const tolerance = 0.1;
/** Absorbs floating-point errors in the comparison of loads. */
const epsilon = 1e-9;
/** The work limit of one plan in the units of `Sliced`, which is a few seconds in total. */
const maxWork = 100_000;
/** The work to compare two agents, and to match one task against an agent. */
const [comparisonWork, matchWork] = [0.005, 0.5];

const loadResources = ["cpus", "mem"] as const;

interface Site {
  readonly agent: AgentInfo;
  readonly capacity: SimulatedAgent;
  /** The allocated amount of each of `loadResources`, including the tasks of other frameworks. */
  used: readonly number[];
  load: number;
  /** The instances that may move. The largest come first, and those that the plan has moved here come last. */
  readonly occupants: Set<Occupant>;
}

/** An instance at its planned location. */
interface Occupant {
  readonly instance: Instance;
  readonly owner: Owner;
  agent: AgentInfo;
  /** Set once the plan has moved the instance. */
  resources?: readonly Resource[];
}

interface Owner {
  readonly app: App;
  /** The amount of each of `loadResources` for one instance. */
  readonly size: readonly number[];
  readonly spread: AppSpread;
  readonly occupants: Occupant[];
}

export function* planMoves(
  now: ReadContext,
  apps: readonly MovableApp[],
  capacities: readonly AvailableCapacity[],
): Sliced<PlannedMoves> {
  const planner = new Planner(now);
  yield* planner.load(apps, capacities);
  const search = planner.search();
  for (let work = 0; work < maxWork && planner.moves.size < maxMovesPerPlan;) {
    const step = search.next();
    if (step.done) return planner.result(true);
    work += step.value;
    yield step.value;
  }
  return planner.result(false);
}

/** Returns the allocated fraction of an agent's CPUs or memory, whichever is higher. */
function loadOf({ total }: SimulatedAgent, used: readonly number[]): number {
  return Math.max(0, ...loadResources.map((name, i) => (total[name] ? (used[i] ?? 0) / total[name] : 0)));
}

function plus(used: readonly number[], size: readonly number[], instances: 1 | -1): number[] {
  return used.map((amount, i) => amount + instances * (size[i] ?? 0));
}

class Planner {
  /** The instances that the plan moves, with their original agents. */
  readonly moves = new Map<Occupant, AgentInfo>();
  readonly #now: ReadContext;
  readonly #context: MatchContext;
  readonly #owners: Owner[] = [];
  readonly #byAgent = new Map<string, Site>();
  readonly #loadsBefore = new Map<string, number>();
  /** Sorted by load, emptiest first. */
  readonly #sites: Site[] = [];

  constructor(now: ReadContext) {
    this.#now = now;
    this.#context = { config: now.state.config, homeRegion: now.state.homeRegion, nowMs: now.nowMs, random: new Random(0) };
  }

  *load(apps: readonly MovableApp[], capacities: readonly AvailableCapacity[]): Sliced<void> {
    const { evacuations, config } = this.#now.state;
    for (const capacity of simulatedAgentsOf(capacities)) {
      const agent = agentOfOffer(capacity.offer);
      if (evacuations.has(agent.agentId)) continue;
      const used = loadResources.map((name) => capacity.used[name] ?? 0);
      const site: Site = { agent, capacity, used, load: loadOf(capacity, used), occupants: new Set() };
      this.#sites.push(site);
      this.#byAgent.set(agent.agentId, site);
      this.#loadsBefore.set(agent.agentId, site.load);
      yield 0.1;
    }
    this.#sortSites();
    for (const { app, instances } of apps.toSorted((a, b) => b.app.cpus - a.app.cpus || b.app.mem - a.app.mem)) {
      const size = loadResources.map((name) => wantedAmount(app, name));
      const owner: Owner = { app, size, spread: new AppSpread(app, config), occupants: [] };
      this.#owners.push(owner);
      for (const instance of instances) {
        if (!instance.agent) continue;
        const occupant = { instance, owner, agent: instance.agent };
        owner.occupants.push(occupant);
        owner.spread.add(occupant.agent, 1);
        this.#byAgent.get(occupant.agent.agentId)?.occupants.add(occupant);
        yield 0.05;
      }
    }
  }

  /** Yields after every move, so that the caller can stop at a limit. */
  *search(): Sliced<void> {
    for (let hasMoved = true; hasMoved;) {
      hasMoved = false;
      for (const owner of this.#owners) while (yield* this.#spreadOne(owner)) hasMoved = true;
      for (const exhausted = new Set<Site>(); ;) {
        const source = this.#sites.findLast((site) => !exhausted.has(site));
        if (!source) break;
        yield exhausted.size * 0.0005;
        if (yield* this.#relieve(source)) hasMoved = true;
        else exhausted.add(source);
      }
    }
  }

  result(isComplete: boolean): PlannedMoves {
    return {
      moves: [...this.moves].map(([{ instance, agent }, from]) => ({ instance, from, to: agent })),
      loads: new Map(
        this.#sites.map(({ agent: { agentId }, load }) => [
          agentId,
          { before: this.#loadsBefore.get(agentId) ?? 0, after: load },
        ]),
      ),
      isComplete,
    };
  }

  /** Moves one instance so that its app is spread more evenly. Returns whether there was such a move. */
  *#spreadOne({ spread, occupants }: Owner): Sliced<boolean> {
    if (!spread.hasGroupOfTwo()) return false;
    const isCrowded = spread.crowdingTest(this.#sites.map(({ agent }) => agent));
    yield (this.#sites.length + occupants.length) * comparisonWork;
    const candidates = new Map<Site, Occupant>();
    for (const occupant of occupants) {
      const site = isCrowded(occupant.agent) ? this.#byAgent.get(occupant.agent.agentId) : undefined;
      if (site && !(candidates.has(site) && this.moves.has(occupant))) candidates.set(site, occupant);
    }
    for (const [source, occupant] of [...candidates].sort(([a], [b]) => spread.compare(b.agent, a.agent) || b.load - a.load)) {
      const targets = this.#sites.filter(({ agent }) => spread.gain(source.agent, agent) > 0);
      yield this.#sites.length * comparisonWork * 2;
      for (const target of targets.sort((a, b) => spread.compare(a.agent, b.agent)))
        if (yield* this.#tryMove(occupant, source, target)) return true;
    }
    return false;
  }

  /** Moves one instance to an agent that is still no fuller than the source afterwards. Returns whether there was such a move. */
  *#relieve(source: Site): Sliced<boolean> {
    const tried = new Set<Owner>();
    for (const occupant of source.occupants) {
      const { owner } = occupant;
      yield comparisonWork;
      if (tried.has(owner)) continue;
      tried.add(owner);
      const remaining = loadOf(source.capacity, plus(source.used, owner.size, -1));
      if (remaining > source.load - epsilon) continue;
      for (const target of this.#sites) {
        if (target.load > Math.min(remaining, source.load * (1 - tolerance)) + epsilon) break;
        yield comparisonWork;
        if (loadOf(target.capacity, plus(target.used, owner.size, 1)) > remaining + epsilon) continue;
        if (owner.spread.gain(source.agent, target.agent) >= 0 && (yield* this.#tryMove(occupant, source, target))) return true;
      }
    }
    return false;
  }

  /** Records the move if the target can run the instance. The check is the one that is applied to offers. */
  *#tryMove(occupant: Occupant, source: Site, target: Site): Sliced<boolean> {
    const { instance, owner } = occupant;
    const { app, size, spread, occupants } = owner;
    const others = app.constraints.length > 0 ? occupants.filter((other) => other !== occupant) : [];
    const offer = offerOf(target.capacity, app.role);
    yield matchWork + others.length * app.constraints.length * comparisonWork;
    const result = matchOffer(app, offer, new OfferPool(offer), others, this.#context);
    if (!result.ok) return false;
    release(source.capacity, occupant.resources ?? resourcesOf(app, instance));
    occupant.resources = [...result.match.resources, ...result.match.executorResources];
    take(target.capacity, occupant.resources);
    for (const [site, instances] of [
      [source, -1],
      [target, 1],
    ] as const) {
      site.used = plus(site.used, size, instances);
      site.load = loadOf(site.capacity, site.used);
      spread.add(site.agent, instances);
    }
    source.occupants.delete(occupant);
    target.occupants.add(occupant);
    occupant.agent = target.agent;
    // An instance that the search moves again goes directly to its last target.
    const from = this.moves.get(occupant) ?? source.agent;
    if (from.agentId === target.agent.agentId) this.moves.delete(occupant);
    else this.moves.set(occupant, from);
    this.#sortSites();
    yield this.#sites.length * comparisonWork;
    return true;
  }

  #sortSites(): void {
    this.#sites.sort((a, b) => a.load - b.load);
  }
}
