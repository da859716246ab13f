import type { NoticeList } from "@mesolite/api";
import { type Caller, listNotices, type MarathonState, recentReleases, unsettledApps, viewOf } from "@mesolite/marathon";
import { type HttpRequest, type HttpResponse, jsonResponse } from "@mesolite/net";
import { inSlices } from "../in-slices.ts";

const maxAgents = 100;

export async function noticesRoute(
  state: MarathonState,
  nowMs: number,
  { query }: HttpRequest,
  caller: Caller,
): Promise<HttpResponse> {
  const canView = viewOf(state, caller);
  const appsOn = (agentId: string): string[] =>
    [...new Set(state.instances.onAgent(agentId).map(({ appId }) => appId))].filter(
      (id) => state.root.apps.has(id) && canView(id),
    );
  const agentIds = (query.get("agents") ?? "").split(",", maxAgents).filter(Boolean);
  return jsonResponse({
    ...(await inSlices(listNotices(state, nowMs, canView))),
    unsettled: await inSlices(unsettledApps(state, canView)),
    releases: await inSlices(recentReleases(state, nowMs, canView)),
    leadsMs: nowMs - state.startedAtMs,
    appsByAgent: Object.fromEntries(agentIds.map((id) => [id, appsOn(id)])),
  } satisfies NoticeList);
}
