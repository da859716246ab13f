/** GET /v2/rebalance/plan. Like a dry run, it changes nothing and uses the capacity that the master reports. */
import { isUnfinishedMove, type Move, type RebalancePlan, type SkippedApp } from "@mesolite/api";
import type { AvailableCapacity } from "../dry-run/available-capacity.ts";
import { budgetOf, quotaShortfall } from "../dry-run/quota-budget.ts";
import { renderMasterProblem } from "../explain/messages.ts";
import type { ApiResponse, Query } from "../messages.ts";
import { type AgentInfo, counts } from "../model/instance.ts";
import { moveReasonTexts, moveText } from "../model/move.ts";
import { accessOf } from "../permissions/permissions.ts";
import { obstacleOf } from "../rebalance/obstacle-of.ts";
import { type MovableApp, planMoves } from "../rebalance/plan-moves.ts";
import { absoluteId, ancestorsOf } from "../runspec/path-id.ts";
import type { Sliced } from "../slices.ts";
import type { ReadContext } from "../turn.ts";
import { type DryRun, withFixedResponse } from "./dry-run.ts";
import type { ApiRequest, Simulate } from "./request.ts";
import { errorResponse, json, refusalResponse } from "./responses.ts";

const maxSkipped = 100;

/** The reasons for which apps cannot move, by app ID. */
type Obstacles = Map<string, SkippedApp["reason"]>;

/** Returns a test for whether an app is selected by the `id` parameters. Without any, all apps are selected. */
export function selectionOf(query: Query): (appId: string) => boolean {
  const ids = new Set((query["id"] ?? ["/"]).map((id) => absoluteId(id)));
  return (appId) => ids.has("/") || ids.has(appId) || ancestorsOf(appId).some((group) => ids.has(group));
}

export const planRebalance: Simulate = (state, _params, request, nowMs) => ({ work: selectApps({ state, nowMs }, request) });

function* selectApps(now: ReadContext, request: ApiRequest): Sliced<DryRun> {
  const { root, instances, moves } = now.state;
  const { canView, canUpdate } = accessOf(now.state, request);
  const isSelected = selectionOf(request.query);
  const unmatched = new Set(request.query["id"]?.map((id) => absoluteId(id)));
  const moving = new Set([...moves.all.values()].filter(isUnfinishedMove).map(({ appId }) => appId));
  const movable: MovableApp[] = [];
  const obstacles: Obstacles = new Map();
  for (const app of root.apps.values()) {
    yield 0.2 + instances.countOf(app.id) * 0.02;
    if (!isSelected(app.id) || !canView(app.id)) continue;
    if (unmatched.size > 0) for (const id of [app.id, ...ancestorsOf(app.id)]) unmatched.delete(id);
    if (instances.countOf(app.id) === 0) continue;
    const obstacle = !canUpdate(app.id) ? "forbidden" : moving.has(app.id) ? "moving" : obstacleOf(now, app);
    if (obstacle) obstacles.set(app.id, obstacle);
    else movable.push({ app, instances: instances.ofApp(app.id).filter(counts) });
  }
  const missing = [...unmatched].find((id) => id !== "/" && !(root.groups.has(id) && canView(id)));
  if (missing !== undefined) {
    const message = `No app, pod or group has the ID '${missing}'`;
    return withFixedResponse(refusalResponse({ kind: "notFound", message }));
  }
  return {
    roles: [...new Set(movable.map(({ app }) => app.role))],
    needsAllAgents: true,
    *respond(capacities) {
      if (!("code" in capacities)) return { ...(yield* planResponse(now, movable, new Map(obstacles), capacities)), waiting: 0 };
      const message = `Cannot plan the moves: ${renderMasterProblem(capacities).problem}`;
      const isTooLarge = capacities.code === "tooManyRoles";
      const response = isTooLarge
        ? errorResponse(422, "invalidParameter", `${message}. Rebalance one group at a time`)
        : errorResponse(503, "unavailable", message);
      return { ...response, waiting: 0 };
    },
  };
}

function* planResponse(
  now: ReadContext,
  apps: readonly MovableApp[],
  obstacles: Obstacles,
  capacities: readonly AvailableCapacity[],
): Sliced<ApiResponse> {
  const budgets = new Map(capacities.map((capacity) => [capacity.role, budgetOf(capacity)]));
  for (const { app } of apps) {
    const budget = budgets.get(app.role);
    if (budget && quotaShortfall(budget, app)) obstacles.set(app.id, "quota");
    yield 0.1;
  }
  const { moves, loads, isComplete } = yield* planMoves(
    now,
    apps.filter(({ app }) => !obstacles.has(app.id)),
    capacities,
  );
  const nameOf = ({ agentId, host }: AgentInfo): Move["to"] => ({ agentId, host });
  const agents = new Map(moves.flatMap(({ from, to }) => [from, to]).map((agent) => [agent.agentId, nameOf(agent)]));
  const rounded = (load = 0): number => Math.round(load * 1000) / 1000;
  const planned = { status: "planned", text: moveText({ status: "planned" }) } as const;
  return json<RebalancePlan>({
    moves: moves.map(({ instance: { appId, id }, from, to }) => ({
      appId,
      instanceId: id,
      from: nameOf(from),
      to: nameOf(to),
      ...planned,
    })),
    agents: [...agents.values()]
      .map((agent) => ({
        ...agent,
        before: rounded(loads.get(agent.agentId)?.before),
        after: rounded(loads.get(agent.agentId)?.after),
      }))
      .sort((a, b) => (`${a.host} ${a.agentId}` < `${b.host} ${b.agentId}` ? -1 : 1)),
    skipped: [...obstacles]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .slice(0, maxSkipped)
      .map(([appId, reason]) => ({ appId, reason, text: moveReasonTexts[reason] })),
    skippedCount: obstacles.size,
    isComplete,
  });
}
