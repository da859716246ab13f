import type { Cause, WithoutText } from "@mesolite/api";
import { escalatesAtMs } from "../instances/periodic-checks.ts";
import { volumeSupportMismatches } from "../matching/match-offer.ts";
import { type Instance, isScheduled, isUnreachable } from "../model/instance.ts";
import { isForeignAgent } from "../model/mismatch.ts";
import type { App } from "../runspec/app/app.ts";
import type { MarathonState } from "../state/marathon-state.ts";

export type WaitsForData = WithoutText<Extract<Cause, { kind: "waitsForData" }>>;

/** The maximum number of agents to list. The first few are enough for the reader. */
const maxAgents = 10;

/** @param waitsForOffers whether the instances without a task are waiting only for offers */
export function dataCauses(state: MarathonState, app: App, waitsForOffers: boolean, nowMs: number): WaitsForData[] {
  const byAgent = new Map<string, WaitsForData>();
  for (const instance of state.instances.ofApp(app.id)) {
    const why = waitReasonOf(state, app, instance, waitsForOffers, nowMs);
    if (!why) continue;
    const { agentId = "", host = "" } = instance.agent ?? {};
    const key = `${agentId} ${why.why}`;
    const known = byAgent.get(key);
    if (!known && byAgent.size === maxAgents) continue;
    const first = known ?? { kind: "waitsForData", instances: 0, agentId, host, taskId: instance.task?.id ?? "", ...why };
    byAgent.set(key, { ...first, instances: first.instances + 1 });
  }
  return [...byAgent.values()];
}

function waitReasonOf(
  state: MarathonState,
  app: App,
  instance: Instance,
  waitsForOffers: boolean,
  nowMs: number,
): Pick<WaitsForData, "why" | "leftMs" | "mismatches"> | undefined {
  if (!instance.reservation || instance.goal !== "Running") return undefined;
  if (isUnreachable(instance)) {
    const atMs = escalatesAtMs(state, instance);
    return atMs === Number.POSITIVE_INFINITY ? { why: "unreachable" } : { why: "unreachable", leftMs: Math.max(0, atMs - nowMs) };
  }
  if (!waitsForOffers || !isScheduled(instance)) return undefined;
  if (instance.reservation.volumes.some(({ uuid }) => state.volumes.missing.has(uuid))) return { why: "missing" };
  const last = state.queue.get(instance.appId)?.stats.lastOffers.get(instance.agent?.agentId ?? "");
  // An agent that was downgraded to a version without volume support still has the volume on its disk, but does not offer it.
  const unsupported = last ? volumeSupportMismatches(app, last.offer) : [];
  const mismatches =
    unsupported.length > 0 ? unsupported : (last?.mismatches.filter((mismatch) => !isForeignAgent(mismatch)) ?? []);
  return mismatches.length > 0 ? { why: "doesNotFit", mismatches } : { why: "notOffered" };
}
