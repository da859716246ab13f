import { coverageCause } from "../every-agent/coverage-causes.ts";
import type { CauseData } from "../explain/causes.ts";
import { type AgentMismatch, rankAgents, agentMismatchOf } from "../explain/diagnose.ts";
import { matchOffer, scalarNames, wantedAmount } from "../matching/match-offer.ts";
import { OfferPool } from "../matching/offer-pool.ts";
import { isTransient } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import type { Sliced } from "../slices.ts";
import { offerOf, type SimulatedAgent } from "./available-capacity.ts";
import type { PlacementResult } from "./placement-result.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

/** Why instances of an app could not be placed, in the form that `explain` uses for instances that are already waiting. */
export interface Obstacles {
  readonly causes: readonly CauseData[];
  /** The agents that do not match, closest match first. */
  readonly agents: readonly AgentMismatch[];
}

/** The maximum number of agents to analyze in detail. `explain` has the same limit. */
const maxAgents = 32;

export function* obstaclesOf(cluster: SimulatedCluster, outcome: PlacementResult): Sliced<Obstacles> {
  const { app, placed, waiting, atHome, lack } = outcome;
  const matchesNoAgent = app.onEveryAgent && placed.length + waiting === 0;
  const data = atHome.map((home) => ({ kind: "waitsForData" as const, ...home }));
  if (lack) return { causes: [...data, lack], agents: [] };
  if (waiting === atHome.length && !matchesNoAgent) return { causes: data, agents: [] };
  const { sites, causes: ofVolumes } = cluster.sitesFor(app);
  if (sites.length === 0) return { causes: [...data, { kind: "noOffers", role: app.role }, ...ofVolumes], agents: [] };
  const agents: AgentMismatch[] = [];
  const covered = new Set(app.onEveryAgent ? placed.map(({ agent }) => agent?.agentId) : []);
  for (const site of nearest(sites, app, covered)) {
    const offer = offerOf(site, app.role);
    const result = matchOffer(app, offer, new OfferPool(offer), placed, cluster.context);
    agents.push(agentMismatchOf(app, offer, result.ok ? [] : result.mismatches, placed, cluster.context));
    yield 1;
  }
  const why: CauseData = matchesNoAgent
    ? { kind: "noAgentMatches" }
    : app.onEveryAgent
      ? withoutInstance(outcome, agents)
      : { kind: "offersDoNotFit" };
  return { causes: [...data, why, ...ofVolumes], agents: rankAgents(app, agents, placed) };
}

function withoutInstance({ placed, waiting }: PlacementResult, agents: readonly AgentMismatch[]): CauseData {
  const lacking = agents.filter(({ mismatches }) => mismatches.length > 0 && mismatches.every(isTransient));
  return coverageCause(placed.length + waiting, waiting, lacking);
}

/** Ranks agents by free resources only. Constraints and ports are checked later. */
function nearest(
  sites: readonly SimulatedAgent[],
  app: App,
  covered: ReadonlySet<string | undefined>,
): readonly SimulatedAgent[] {
  const wanted = scalarNames.map((name) => [name, wantedAmount(app, name)] as const).filter(([, amount]) => amount > 0);
  const lacking = ({ left }: SimulatedAgent): number =>
    wanted.reduce((part, [name, amount]) => {
      const free = left.reduce((sum, one) => (one.name === name ? sum + (one.scalar?.value ?? 0) : sum), 0);
      return part + Math.max(0, amount - free) / amount;
    }, 0);
  const open = covered.size === 0 ? sites : sites.filter(({ offer }) => !covered.has(offer.agent_id.value));
  const keyed = open.map((site) => ({ site, part: lacking(site) }));
  return keyed
    .sort((a, b) => a.part - b.part)
    .slice(0, maxAgents)
    .map(({ site }) => site);
}
