import { Random } from "@mesolite/base";
import { fromMillis, toMillis } from "@mesolite/resources";
import type { Resource } from "@mesolite/wire";
import { placeOfOffer } from "../matching/constraint-value.ts";
import { EvenChoice } from "../matching/even-choice.ts";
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
import type { Instance } from "../model/instance.ts";
import { isPassing, type Mismatch } from "../model/mismatch.ts";
import { portsOf } from "../runspec/app/app-ports.ts";
import type { App } from "../runspec/app/app.ts";
import { localVolumesOf } from "../runspec/app/resident.ts";
import type { Sliced } from "../slices.ts";
import type { Moment } from "../turn.ts";
import { giveBack, offerOf, type Prospects, type Site, sitesOf, take } from "./available-capacity.ts";
import type { Outcome } from "./placement-result.ts";
import { type Budget, budgetOf, lackOf, spend } from "./quota-budget.ts";

/** Attempts to fit a task into an agent: half a second of work, in slices. What has not been looked at then is not foretold. */
const maxAttempts = 100_000;

/** The agents while a deployment is rehearsed on them. */
export class Stage {
  readonly sites: readonly Site[];
  readonly context: MatchContext;
  /** Grows whenever something becomes free. */
  freed = 0;
  readonly #now: Moment;
  readonly #byAgent: ReadonlyMap<string, Site>;
  readonly #budgets: ReadonlyMap<string, Budget>;
  /** Where the next launch is tried first: mostly the last one fitted there. */
  #next = 0;
  #attempts = 0;

  constructor(now: Moment, prospects: readonly Prospects[]) {
    const { config, homeRegion } = now.state;
    this.#now = now;
    this.context = { config, homeRegion, nowMs: now.nowMs, random: new Random(0) };
    this.sites = sitesOf(prospects);
    this.#byAgent = new Map(this.sites.map((site) => [site.offer.agent_id.value, site]));
    this.#budgets = new Map(prospects.map((of) => [of.role, budgetOf(of)]));
  }

  /** Whether so much was tried that apps were left out. */
  get isExhausted(): boolean {
    return this.#attempts >= maxAttempts;
  }

  hostOf(agentId: string): string {
    return this.#byAgent.get(agentId)?.offer.hostname ?? "";
  }

  /** What the instance's task has goes back to its agent, and to the quota of its role. */
  end(instance: Instance): void {
    this.freed++;
    const app = this.#definitionOf(instance);
    if (!app) return;
    this.#spend(app, -1);
    const site = this.#byAgent.get(instance.agent?.agentId ?? "");
    if (site) giveBack(site, resourcesOf(app, instance));
  }

  /** Starts an instance where its data is. It keeps what its last task had reserved; anything beyond that must be free. */
  resume(outcome: Outcome, instance: Instance): void {
    if (outcome.lack?.kind === "waitsForSecrets") return;
    const { app } = outcome;
    const { state } = this.#now;
    const { agentId = "", host = "" } = instance.agent ?? {};
    const home = { instances: 1, agentId, host, taskId: instance.task?.id ?? "" };
    const site = this.#byAgent.get(agentId);
    if (instance.reservation?.volumes.some(({ uuid }) => state.volumes.missing.has(uuid)))
      return void outcome.atHome.push({ ...home, why: "missing" });
    if (!site) return void outcome.atHome.push({ ...home, why: "notOffered", mismatches: [] });
    // A retained volume has no CPU, memory or ports reserved.
    const former = state.instances.get(instance.id) && (this.#definitionOf(instance) ?? app);
    const offer = offerOf(site, app.role);
    const pool = new OfferPool(offer);
    const free = new Set([unreserved]);
    const paths = instance.reservation?.volumes.map(({ containerPath }) => containerPath) ?? [];
    const added = localVolumesOf(app).filter(
      ({ containerPath, persistent }) => persistent.type === "root" && !paths.includes(containerPath),
    );
    const more = growth(former, { ...app, disk: added.reduce((sum, { persistent }) => sum + persistent.size, app.disk) });
    const ports = former ? undefined : matchPorts(portsOf(app), pool.portRanges(free), this.context.random);
    const others = state.instances.ofApp(app.id).filter(({ id, reservation }) => reservation && id !== instance.id);
    const mismatches: Mismatch[] = [
      ...agentMismatches(app, offer, others, this.context),
      ...more.flatMap(({ name, amount }) =>
        pool.available(name, free) < amount ? shortageOf(name, amount, pool.available(name, free)) : [],
      ),
      ...(ports?.ok === false ? [portShortage(ports)] : []),
    ];
    if (mismatches.length > 0) return void outcome.atHome.push({ ...home, why: "doesNotFit", mismatches });
    take(
      site,
      more.flatMap(({ name, amount }) => pool.take(name, amount, free)),
    );
    outcome.placed.push(instance);
    settle(outcome, agentId);
  }

  /** Launches what can be anywhere: from the agent on that was used last, around all of them, as long as something fits. */
  *launch(outcome: Outcome): Sliced<void> {
    if (outcome.lack?.kind === "waitsForSecrets") return; // Whatever becomes free does not help.
    if (outcome.app.spread) return yield* this.#launchEvenly(outcome, outcome.app.spread);
    for (let misses = 0; misses < this.sites.length && !this.isExhausted && isHomeless(outcome);) {
      const site = this.sites[this.#next % this.sites.length] as Site;
      const launched = yield* this.#launchAt(outcome, site);
      if (outcome.lack) return;
      misses = launched > 0 ? 0 : misses + 1;
      if (isHomeless(outcome)) this.#next++;
    }
  }

  /** One on each agent that matches and has none yet. Those that lack room are left waiting. */
  *cover(outcome: Outcome): Sliced<void> {
    const { app, placed } = outcome;
    const covered = new Set(placed.map(({ agent }) => agent?.agentId));
    let without = 0;
    for (const site of this.sites) {
      if (covered.has(site.offer.agent_id.value)) continue;
      outcome.waiting = 1;
      if (!outcome.lack && (yield* this.#launchAt(outcome, site, 1)) > 0) continue;
      const offer = offerOf(site, app.role);
      const result = matchOffer(app, offer, new OfferPool(offer), placed, this.context);
      if (result.ok || result.mismatches.every(isPassing)) without++;
    }
    outcome.waiting = without;
  }

  /** One after the other, each at the best of all agents. */
  *#launchEvenly(outcome: Outcome, fields: readonly string[]): Sliced<void> {
    const choice = new EvenChoice(fields, outcome.placed, this.sites, ({ offer }) => placeOfOffer(offer));
    yield this.sites.length / 1000;
    while (!this.isExhausted && isHomeless(outcome)) {
      const site = choice.best();
      if (!site) return;
      const launched = yield* this.#launchAt(outcome, site, 1);
      if (outcome.lack) return;
      if (launched > 0) choice.use(site);
      else choice.drop(site);
    }
  }

  /** As many as one offer is used for. */
  *#launchAt(outcome: Outcome, site: Site, most = this.context.config.maxInstancesPerOffer): Sliced<number> {
    const { app, placed } = outcome;
    const offer = offerOf(site, app.role);
    const pool = new OfferPool(offer);
    const agentId = offer.agent_id.value;
    const budget = this.#budgets.get(app.role);
    let launched = 0;
    while (launched < most && isHomeless(outcome)) {
      outcome.lack = budget && lackOf(budget, app);
      if (outcome.lack) break;
      this.#attempts++;
      const result = matchOffer(app, offer, pool, placed, this.context);
      yield 0.1;
      if (!result.ok) break;
      const { resources, executorResources, disks } = result.match;
      take(site, [...resources, ...executorResources, ...disks]);
      this.#spend(app, 1);
      placed.push({ agent: { ...placeOfOffer(offer), agentId } });
      settle(outcome, agentId);
      launched++;
    }
    return launched;
  }

  #spend(app: App, tasks: number): void {
    const budget = this.#budgets.get(app.role);
    if (budget) spend(budget, app, tasks);
  }

  /** What its task was launched from. */
  #definitionOf({ appId, runSpecVersion }: Instance): App | undefined {
    const { root, versions } = this.#now.state;
    return versions.get(appId)?.get(runSpecVersion) ?? root.apps.get(appId);
  }
}

function isHomeless({ waiting, atHome }: Outcome): boolean {
  return waiting > atHome.length;
}

function settle(outcome: Outcome, agentId: string): void {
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

/** Its task's resources, as far as Marathon knows them: whether they are reserved it can only tell where nothing else is accepted. */
function resourcesOf(app: App, { task }: Instance): Resource[] {
  const isReserved = app.acceptedResourceRoles?.includes(unreserved) === false;
  const reservation = isReserved ? { reservations: [{ type: "STATIC" as const, role: app.role }] } : {};
  const range = (task?.hostPorts ?? []).map((port) => ({ begin: port, end: port }));
  const scalars = scalarNames.flatMap((name): Resource[] => {
    const value = wantedAmount(app, name);
    return value > 0 ? [{ name, type: "SCALAR", scalar: { value }, ...reservation }] : [];
  });
  return range.length > 0 ? [...scalars, { name: "ports", type: "RANGES", ranges: { range }, ...reservation }] : scalars;
}
