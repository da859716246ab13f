/**
 * Launches gangs. A gang is matched against all queued offers together, and is launched only if all its tasks fit. Marathon never
 * keeps offers for a gang. It relies on the master to send the offers of several agents in one event.
 */
import type { Resource } from "@mesolite/wire";
import { agentOfOffer } from "../instances/provision.ts";
import { type Match, matchOffer } from "../matching/match-offer.ts";
import { unreserved } from "../matching/offer-pool.ts";
import type { PlacedInstance } from "../matching/placed-instances.ts";
import type { Gang } from "../matching/rank-info.ts";
import { joinedNetworks } from "../permissions/joined-networks.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes } from "../runspec/app/named-mounts.ts";
import { queueEntry } from "../scaling/launch-backoff.ts";
import { launchTokensLeft } from "../state/launch-limits.ts";
import { recordPartlyFitting, recordUsed } from "../state/offer-stats.ts";
import type { Turn } from "../turn.ts";
import { matchContextOf, recordMismatch } from "./match-context.ts";
import { keyOf, launch, type MatchRound, moveToEnd, type OfferUse, scheduledOf, useOf } from "./use-offer.ts";

/** The number of gangs at the head of a role's queue that are matched against offers. Each costs one attempt per offer. */
const maxGangs = 100;

/**
 * Lets the candidates that are ahead of a gang use an offer first.
 * @returns whether one of them still wants the rest of the offer
 */
export type MatchEarlier = (use: OfferUse, gangId: string) => boolean;

interface Plan {
  /** One entry for each rank that fits, in rank order. */
  readonly members: readonly { readonly use: OfferUse; readonly match: Match }[];
  /** Returns the planned resources to their offers. */
  readonly cancel: () => void;
}

export function launchGangs(turn: Turn, round: MatchRound, maxAttempts: number, matchEarlier: MatchEarlier): void {
  const { jobs, matchProgress } = turn.state;
  if (jobs.runs.size === 0) return;
  const gangs = round.candidates.flatMap((id) => jobs.runs.get(id) ?? []).filter(({ run }) => run.job.gang);
  const counts = new Map<string, number>();
  for (const { spec } of gangs) {
    const ahead = counts.get(spec.role) ?? 0;
    if (ahead === maxGangs) continue;
    counts.set(spec.role, ahead + 1);
    if (round.attempts > maxAttempts) return;
    if (launchTokensLeft(turn.state, spec.role) <= 0 || matchProgress.isFinished(keyOf(spec))) continue;
    launchGang(turn, round, spec, matchEarlier);
    matchProgress.finish(keyOf(spec));
  }
}

/** A gang ignores `--max_instances_per_offer`, and may take more launch tokens than are left. Otherwise it could never start. */
function launchGang(turn: Turn, round: MatchRound, spec: App, matchEarlier: MatchEarlier): void {
  const { state, nowMs } = turn;
  const scheduled = scheduledOf(turn, round, spec);
  const offers = [...state.offers.values()].filter((offer) => (offer.allocation_info?.role ?? spec.role) === spec.role);
  if (offers.length === 0 || scheduled.length < spec.instances) return;
  const uses = offers.map((offer) => useOf(turn, round, offer));
  const { stats } = queueEntry(turn, spec.id);
  const plan = planBehindEarlier(turn, round, spec, uses, matchEarlier);
  if (plan.members.length < spec.instances) {
    plan.cancel();
    stats.gangFit = plan.members.length;
    // These offers are now declined with a filter. A master that does not act on REQUEST would never offer them together with
    // the resources that become free later, unless a REVIVE clears the filters.
    if (plan.members.length > 0) state.revive.due.add(spec.role);
    return;
  }
  const { gang, port } = arrange(turn, spec, plan);
  for (const [rank, instance] of scheduled.splice(0).entries()) {
    const member = plan.members[rank];
    if (!member) continue;
    const match = rank === 0 ? { ...member.match, resources: [...member.match.resources, ...port] } : member.match;
    launch(turn, round, spec, member.use, { instance, pool: member.use.pool }, match, gang);
    recordUsed(stats, member.use.offer.agent_id.value, nowMs);
  }
  moveToEnd(turn, round, spec, [spec]);
}

/** The default of PyTorch. */
const defaultPort = 29_500;

/** The addresses on a network are not known yet, so the members get DNS names. Those are new in each attempt, because of caches. */
function arrange({ state: { config, random } }: Turn, spec: App, { members }: Plan): { gang: Gang; port: readonly Resource[] } {
  const hosts = members.map(({ use }) => use.offer.hostname);
  if (joinedNetworks(config, spec).length > 0) {
    const attempt = random.uuid().slice(-12);
    const taskNames = hosts.map((_, rank) => `rank${rank}-${attempt}`);
    const framework = config.frameworkName.toLowerCase().replace(/[._]/g, "-");
    const addresses = taskNames.map((name) => `${name}.${framework}.containerip.dcos.thisdcos.directory`);
    return { gang: { hosts, addresses, taskNames, port: defaultPort }, port: [] };
  }
  const [pool, roles] = [members[0]?.use.pool, new Set([unreserved, spec.role])];
  const free = pool?.portRanges(roles).at(-1)?.end;
  const addresses = members.map(({ use: { offer } }) => offer.url?.address.ip ?? offer.hostname);
  const port = pool && free !== undefined ? pool.takePorts([free], roles) : [];
  return { gang: { hosts, addresses, taskNames: undefined, port: free ?? defaultPort }, port };
}

/** The number of plans after which a gang waits for the next offers, if earlier work keeps taking the offers that it plans for. */
const maxPlans = 3;

function planBehindEarlier(
  turn: Turn,
  round: MatchRound,
  spec: App,
  uses: readonly OfferUse[],
  matchEarlier: MatchEarlier,
): Plan {
  const [matched, wanted] = [new Set<OfferUse>(), new Set<OfferUse>()];
  for (let plans = 1; ; plans++) {
    const plan = planGang(
      turn,
      round,
      spec,
      uses.filter((use) => !wanted.has(use)),
    );
    const unmatched = new Set(plan.members.map(({ use }) => use).filter((use) => !matched.has(use)));
    if (plan.members.length < spec.instances || unmatched.size === 0 || round.candidates[0] === spec.id) return plan;
    plan.cancel();
    // Report the plan as one task short, so that Marathon asks for the offers again.
    if (plans === maxPlans) return { members: plan.members.slice(1), cancel: () => {} };
    for (const use of unmatched) {
      matched.add(use);
      if (matchEarlier(use, spec.id)) wanted.add(use);
    }
  }
}

function planGang(turn: Turn, round: MatchRound, spec: App, uses: readonly OfferUse[]): Plan {
  if (!hasNamedVolumes(spec)) return fillOffers(turn, round, spec, uses);
  // All users of a named volume run on one agent.
  let members: Plan["members"] = [];
  for (const use of uses) {
    const plan = fillOffers(turn, round, spec, [use]);
    if (plan.members.length === spec.instances) return plan;
    plan.cancel();
    if (plan.members.length > members.length) members = plan.members;
  }
  return { members, cancel: () => {} };
}

/** Fills one offer after the other, so that the gang uses few agents. */
function fillOffers(turn: Turn, round: MatchRound, spec: App, uses: readonly OfferUse[]): Plan {
  const first = matchContextOf(turn, round);
  const later = { ...first, namedVolumes: () => [] }; // The first member creates the named volumes.
  const { stats } = queueEntry(turn, spec.id);
  const members: Plan["members"][number][] = [];
  const placed: PlacedInstance[] = [];
  const checkpoints: (() => void)[] = [];
  for (const use of uses) {
    if (members.length === spec.instances) break;
    const { offer, pool } = use;
    checkpoints.push(pool.checkpoint());
    for (let fitted = 0; members.length < spec.instances; fitted++) {
      round.attempts++;
      const result = matchOffer(spec, offer, pool, placed, members.length === 0 ? first : later);
      if (!result.ok) {
        if (fitted === 0) recordMismatch(stats, spec, offer, result.mismatches, turn.nowMs);
        else recordPartlyFitting(stats, offer);
        break;
      }
      members.push({ use, match: result.match });
      placed.push({ agent: agentOfOffer(offer) });
    }
  }
  return { members, cancel: () => checkpoints.forEach((restore) => restore()) };
}
