/** GET /v2/usage and GET /v2/usage/history, which add up what the agents have measured. */
import {
  type AgentUsage,
  sumAmounts,
  type TaskUsage,
  type TrafficPoint,
  type UsageHistory,
  usagePeriods,
  type UsagePoint,
} from "@mesolite/api";
import { arrayParts, textBody } from "@mesolite/http-api";
import { type Caller, forbidden, type MarathonState, viewOf } from "@mesolite/marathon";
import { type HttpRequest, type HttpResponse, jsonResponse } from "@mesolite/net";
import { AgentQueries } from "@mesolite/service";
import { errorResponse } from "../http/error-response.ts";
import { AgentAddresses } from "./agent-addresses.ts";

export interface UsageRouteParts {
  readonly state: () => MarathonState;
  readonly nowMs: () => number;
  readonly caller: (request: HttpRequest) => Caller;
  /** Returns the credentials for the master and the agents. */
  readonly authorization: (request: HttpRequest) => string | undefined;
}

/** An agent has at most 361 points, so this limit only affects an invalid response. */
const maxPoints = 1_000;

export class UsageRoutes {
  readonly #parts: UsageRouteParts;
  readonly #queries = new AgentQueries();
  readonly #addresses = new AgentAddresses();

  constructor(parts: UsageRouteParts) {
    this.#parts = parts;
  }

  async current(request: HttpRequest): Promise<HttpResponse> {
    const state = this.#parts.state();
    const selected = idIn(request) ?? "/";
    const prefix = selected === "/" ? "/" : `${selected}/`;
    const canView = viewOf(state, this.#parts.caller(request));
    const isListed = (id: string): boolean => (id === selected || id.startsWith(prefix)) && canView(id);
    const agentIds = new Set<string>();
    for (const { appId, agent, condition } of state.instances.all())
      if (agent && condition !== "Scheduled" && !agentIds.has(agent.agentId) && isListed(appId)) agentIds.add(agent.agentId);
    const authorization = this.#parts.authorization(request);
    const addresses = agentIds.size === 0 ? undefined : await this.#addresses.get(state.masterUrl, authorization, agentIds);
    const agents = [...agentIds].map((id) => ({ id, address: addresses?.get(id) }));
    const byApp = new Map<string, TaskUsage[]>();
    const unavailable = await this.#queries.query(agents, { path: "/monitor/usage", authorization }, (json) => {
      for (const task of (json as AgentUsage).tasks ?? []) {
        const { appId, frameworkId, allocated, used } = task;
        if (appId === undefined || frameworkId !== state.frameworkId || !isListed(appId)) continue;
        const checked = { ...task, allocated: sumAmounts([allocated]), used: sumAmounts([used]) };
        if (!byApp.get(appId)?.push(checked)) byApp.set(appId, [checked]);
      }
    });
    function* parts(): Generator<string> {
      const tasks = [...byApp.values()].flat();
      yield `${JSON.stringify({ ...totalsOf(tasks), unavailable }).slice(0, -1)},"apps":`;
      yield* arrayParts(byApp, ([id, own]) => JSON.stringify({ id, taskCount: own.length, ...totalsOf(own) }));
      if (request.query.get("tasks") === "true") {
        yield ',"tasks":';
        yield* arrayParts(tasks, (task) => JSON.stringify(task));
      }
      yield "}";
    }
    return { status: 200, contentType: "application/json", body: textBody(parts()) };
  }

  /** Queries all agents, because the app may have run on agents that no longer have any of its tasks. */
  async history(request: HttpRequest): Promise<HttpResponse> {
    const state = this.#parts.state();
    const appId = idIn(request);
    if (appId === undefined) return errorResponse(400, "badRequest", "The parameter appId is missing: add ?appId=/my/app");
    const period = request.query.get("period") ?? "day";
    if (period !== "day" && period !== "month") return errorResponse(400, "badRequest", "period must be day or month");
    const { stepMs } = usagePeriods[period];
    const refusal = forbidden(state, this.#parts.caller(request), "view_apps", appId);
    if (refusal) return errorResponse(403, "forbidden", refusal.message);
    const authorization = this.#parts.authorization(request);
    const inUse = state.instances.ofApp(appId).flatMap(({ agent }) => agent?.agentId ?? []);
    const agents = [...(await this.#addresses.get(state.masterUrl, authorization, inUse))].map(([id, address]) => ({
      id,
      address,
    }));
    const path = `/monitor/history?${new URLSearchParams({ app_id: appId, framework_id: state.frameworkId ?? "", period })}`;
    const [sums, counts] = [new Map<number, UsagePoint>(), new Map<number, TrafficPoint>()];
    const unavailable = await this.#queries.query(agents, { path, authorization }, (json) => {
      const history = json as UsageHistory;
      if (history.stepMs !== stepMs) throw new Error("the agent keeps only 24 hours; upgrade it");
      for (const point of history.traffic?.slice(-maxPoints) ?? [])
        counts.set(point.atMs, trafficSum(point, counts.get(point.atMs)));
      for (const point of history.points.slice(-maxPoints)) {
        const { atMs } = point;
        const known = sums.get(atMs);
        if (Number.isInteger(atMs)) sums.set(atMs, { atMs, ...totalsOf(known ? [known, point] : [point]) });
      }
    });
    const [points, traffic] = [inOrder(sums), counts.size > 0 ? inOrder(counts) : undefined];
    return jsonResponse({ stepMs, untilMs: this.#parts.nowMs(), points, traffic, unavailable } satisfies UsageHistory);
  }
}

function inOrder<Point extends { readonly atMs: number }>(points: ReadonlyMap<number, Point>): readonly Point[] {
  return [...points.values()].sort((a, b) => a.atMs - b.atMs).slice(-maxPoints);
}

function trafficSum(point: TrafficPoint, other: TrafficPoint | undefined): TrafficPoint {
  const sum = (name: keyof TrafficPoint): number => point[name] + (other?.[name] ?? 0);
  return { atMs: point.atMs, requests: sum("requests"), errors: sum("errors"), timed: sum("timed"), seconds: sum("seconds") };
}

type Amounts = Pick<TaskUsage, "allocated" | "used">;

function totalsOf(all: readonly Amounts[]): Amounts {
  return { allocated: sumAmounts(all.map(({ allocated }) => allocated)), used: sumAmounts(all.map(({ used }) => used)) };
}

/** Returns the parameter `appId` as an absolute ID. */
function idIn({ query }: HttpRequest): string | undefined {
  const id = query.get("appId");
  return id ? `/${id.split("/").filter(Boolean).join("/")}` : undefined;
}
