import type {
  AgentAttribute,
  Offer as OfferJson,
  OfferedValue,
  OffersSummary,
  Queue,
  QueueItem,
  UnusedOffer as UnusedOfferJson,
} from "@mesolite/api";
import type { Attribute, Offer, Resource } from "@mesolite/wire";
import { lastOffersFunnel, rejectFunnel } from "../launch-queue/reject-summary.ts";
import { reservedRole } from "../matching/offer-pool.ts";
import type { Mismatch, MismatchReason } from "../model/mismatch.ts";
import { readableBy } from "../permissions/hidden-values.ts";
import { forbidden, viewOf } from "../permissions/permissions.ts";
import type { App } from "../runspec/app/app.ts";
import { appToJson } from "../runspec/app/app-json.ts";
import { podToJson } from "../runspec/definition-json.ts";
import { podOf } from "../runspec/pod/pod.ts";
import { absoluteId } from "../runspec/path-id.ts";
import { timestampOf } from "../runspec/timestamp.ts";
import { delayLeftMs, resetDelay } from "../scaling/launch-backoff.ts";
import { shownApp } from "../state/coverage.ts";
import type { MarathonState } from "../state/marathon-state.ts";
import type { OfferStats, UnusedOffer } from "../state/offer-stats.ts";
import type { QueueEntry } from "../state/queue-entry.ts";
import { json, refusalResponse } from "./responses.ts";
import type { Read, Write } from "./request.ts";

export const listQueue: Read = (state, _params, request, nowMs) => {
  const withOffers = request.query["embed"]?.includes("lastUnusedOffers") ?? false;
  const canView = viewOf(state, request);
  const entries = queued(state).filter(([entry]) => canView(entry.appId));
  const readable = readableBy(state, request);
  return json<Queue>({
    queue: entries.map(([entry, app]) => queueItem(entry, shownApp(state, readable(app)), withOffers, nowMs)),
  });
};

function queued(state: MarathonState): [QueueEntry, App][] {
  return [...state.queue.values()].flatMap((entry): [QueueEntry, App][] => {
    const app = state.root.apps.get(entry.appId);
    return app && entry.scheduled > 0 ? [[entry, app]] : [];
  });
}

function queueItem(entry: QueueEntry, app: App, withOffers: boolean, nowMs: number): QueueItem {
  const leftMs = delayLeftMs(entry, app, nowMs);
  const { stats } = entry;
  const pod = podOf(app);
  return {
    count: entry.scheduled,
    role: app.role,
    delay: { timeLeftSeconds: Math.ceil(leftMs / 1000), overdue: leftMs === 0 },
    since: timestampOf(entry.sinceMs),
    processedOffersSummary: offersSummary(stats),
    lastUnusedOffers: withOffers ? [...stats.lastOffers.values()].map(unusedOfferJson) : undefined,
    app: pod ? undefined : appToJson(app),
    pod: pod && podToJson(pod),
  };
}

export function offersSummary(stats: OfferStats): OffersSummary {
  return {
    processedOffersCount: stats.processed,
    unusedOffersCount: stats.unused,
    lastUnusedOfferAt: stats.lastUnusedAtMs === undefined ? undefined : timestampOf(stats.lastUnusedAtMs),
    lastUsedOfferAt: stats.lastUsedAtMs === undefined ? undefined : timestampOf(stats.lastUsedAtMs),
    rejectSummaryLastOffers: lastOffersFunnel(stats),
    rejectSummaryLaunchAttempt: rejectFunnel(stats.processed, stats.declined),
  };
}

function unusedOfferJson({ offer, mismatches, atMs }: UnusedOffer): UnusedOfferJson {
  return { offer: offerJson(offer), reason: reasonsOf(mismatches), timestamp: timestampOf(atMs) };
}

/**
 * Returns the distinct reasons why an offer did not match. As in Marathon, missing ports are reported only if the offer has no
 * other problem, apart from a role mismatch.
 */
function reasonsOf(mismatches: readonly Mismatch[]): MismatchReason[] {
  const reasons = [...new Set(mismatches.map(({ reason }) => reason))];
  const arePortsChecked = reasons.every((reason) => reason === "InsufficientPorts" || reason === "UnfulfilledRole");
  return arePortsChecked ? reasons : reasons.filter((reason) => reason !== "InsufficientPorts");
}

function offerJson(offer: Offer): OfferJson {
  return {
    id: offer.id.value,
    hostname: offer.hostname,
    agentId: offer.agent_id.value,
    resources: (offer.resources ?? []).map((resource: Resource) => ({
      name: resource.name,
      role: reservedRole(resource),
      ...valueJson(resource),
    })),
    attributes: (offer.attributes ?? []).map(attributeJson),
  };
}

export function attributeJson(attribute: Attribute): AgentAttribute {
  return { name: attribute.name, text: attribute.text?.value, ...valueJson(attribute) };
}

function valueJson(value: Pick<Attribute, "scalar" | "ranges" | "set">): OfferedValue {
  return { scalar: value.scalar?.value, ranges: value.ranges?.range, set: value.set?.item };
}

export const resetQueueDelay: Write = (turn, [path = ""], request) => {
  const id = absoluteId(path);
  const refusal = forbidden(turn.state, request, "update_apps", id);
  if (refusal) return refusalResponse(refusal);
  if (!turn.state.queue.get(id)?.scheduled)
    return refusalResponse({ kind: "notFound", message: `Application ${id} not found in tasks queue.` });
  resetDelay(turn, id);
  return { status: 204 };
};
