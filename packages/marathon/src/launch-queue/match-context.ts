import type { Offer } from "@mesolite/wire";
import { agentOfOffer } from "../instances/provision.ts";
import { minPollIntervalMs } from "../instances/volume-records.ts";
import type { MatchContext, NewVolume } from "../matching/match-offer.ts";
import { suitsSidecars } from "../matching/sidecar-placement.ts";
import { volumeObstacle } from "../matching/volume-obstacle.ts";
import { isForeignAgent, type Mismatch } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import { hasNamedVolumes, volumeNamesOf } from "../runspec/app/named-mounts.ts";
import { mayBeOutdated } from "../state/newer-copies.ts";
import { type OfferStats, recordUnused } from "../state/offer-stats.ts";
import type { Turn } from "../turn.ts";
import { offeredVolume } from "../volumes/named-launch.ts";
import { pollWithin } from "../volumes/track-named.ts";
import { type MatchRound, type OfferUse, useOf } from "./use-offer.ts";

/** How long a first launch waits for an agent that has room for all users of its volumes. A REVIVE may be delayed by 5 seconds. */
const choiceWindowMs = 8_000;

/** Returns the context for matches that are followed by a launch. */
export function matchContextOf(turn: Turn, round: MatchRound): MatchContext {
  const { config, random, homeRegion } = turn.state;
  const namedVolumes: MatchContext["namedVolumes"] = (spec, offer) =>
    volumesToCreate(turn, round, spec, useOf(turn, round, offer));
  const allows: MatchContext["allows"] = (spec, offer) =>
    (!spec.sidecar && !turn.state.root.tally.sidecars.has(spec.id)) ||
    suitsSidecars(turn.state, round.volumes, spec, agentOfOffer(offer));
  return { config, random, homeRegion, nowMs: turn.nowMs, hostData: turn.state, namedVolumes, allows };
}

function volumesToCreate(turn: Turn, round: MatchRound, spec: App, use: OfferUse): readonly NewVolume[] | undefined {
  const { state, nowMs } = turn;
  const created = round.volumes.onOffer(spec, use.offer);
  if (!created || volumeObstacle(state, spec)) return undefined;
  const records = volumeNamesOf(spec).flatMap((name) => state.volumes.named.get(name) ?? []);
  if (!records.every((record) => offeredVolume(use, record))) {
    pollWithin(turn, minPollIntervalMs); // The poll shows whether the agent still has the volume.
    return undefined;
  }
  if (records.some(({ appId, volumes }) => mayBeOutdated(state, appId, volumes))) {
    if (!state.volumes.hasPolled) state.revive.due.add(spec.role);
    return undefined;
  }
  if (created.length === 0) return created;
  const isChoosing = nowMs < (state.queue.get(spec.id)?.sinceMs ?? nowMs) + choiceWindowMs;
  if (state.volumes.hasPolled && !(isChoosing && round.volumes.isTooSmall(spec, use.pool))) return created;
  state.revive.due.add(spec.role); // This offer may turn out to be the best one.
  return undefined;
}

/** Records an unused offer, unless named volumes or an owner rule it out. Such an offer says nothing about what the app lacks. */
export function recordMismatch(stats: OfferStats, spec: App, offer: Offer, mismatches: readonly Mismatch[], nowMs: number): void {
  if (!(hasNamedVolumes(spec) || spec.sidecar) || !mismatches.some(isForeignAgent)) recordUnused(stats, offer, mismatches, nowMs);
}
