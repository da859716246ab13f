import { coverageCause } from "../every-agent/coverage-causes.ts";
import type { CauseData } from "../explain/causes.ts";
import { type AgentMisfit, inOrder, misfitOf } from "../explain/diagnose.ts";
import { matchOffer, scalarNames, wantedAmount } from "../matching/match-offer.ts";
import { OfferPool } from "../matching/offer-pool.ts";
import { isPassing } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import type { Sliced } from "../slices.ts";
import { offerOf, type Site } from "./available-capacity.ts";
import type { Outcome } from "./placement-result.ts";
import type { Stage } from "./simulated-cluster.ts";

/** Why instances of an app find no place: as `explain` says it of those that wait already. */
export interface Obstacles {
  readonly causes: readonly CauseData[];
  /** Agents that lack something. What comes nearest to fitting comes first. */
  readonly agents: readonly AgentMisfit[];
}

/** Agents that are looked at closely; as many as `explain` knows. */
const maxAgents = 32;

export function* obstaclesOf(stage: Stage, outcome: Outcome): Sliced<Obstacles> {
  const { app, placed, waiting, atHome, lack } = outcome;
  const isNowhere = app.onEveryAgent && placed.length + waiting === 0;
  const data = atHome.map((home) => ({ kind: "waitsForData" as const, ...home }));
  if (lack) return { causes: [...data, lack], agents: [] };
  if (waiting === atHome.length && !isNowhere) return { causes: data, agents: [] };
  if (stage.sites.length === 0) return { causes: [...data, { kind: "noOffers", role: app.role }], agents: [] };
  const agents: AgentMisfit[] = [];
  const covered = new Set(app.onEveryAgent ? placed.map(({ agent }) => agent?.agentId) : []);
  for (const site of nearest(stage, app, covered)) {
    const offer = offerOf(site, app.role);
    const result = matchOffer(app, offer, new OfferPool(offer), placed, stage.context);
    agents.push(misfitOf(app, offer, result.ok ? [] : result.mismatches, placed, stage.context));
    yield 1;
  }
  const why: CauseData = isNowhere
    ? { kind: "noAgentMatches" }
    : app.onEveryAgent
      ? withoutInstance(outcome, agents)
      : { kind: "offersDoNotFit" };
  return { causes: [...data, why], agents: inOrder(app, agents, placed) };
}

function withoutInstance({ placed, waiting }: Outcome, agents: readonly AgentMisfit[]): CauseData {
  const lacking = agents.filter(({ mismatches }) => mismatches.length > 0 && mismatches.every(isPassing));
  return coverageCause(placed.length + waiting, waiting, lacking);
}

/** By what is free there alone: constraints and ports are looked at later. */
function nearest({ sites }: Stage, app: App, covered: ReadonlySet<string | undefined>): readonly Site[] {
  const wanted = scalarNames.map((name) => [name, wantedAmount(app, name)] as const).filter(([, amount]) => amount > 0);
  const lacking = ({ left }: Site): number =>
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
