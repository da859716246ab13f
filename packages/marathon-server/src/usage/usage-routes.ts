/** GET /v2/usage and GET /v2/usage/history, which add up what the agents have measured. */
import { type AgentUsage, sumAmounts, type TaskUsage, type UsageHistory, type UsagePoint, usageStepMs } from "@mesolite/api";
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

/** An agent has 289 points, so this limit only affects an invalid response. */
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
    const refusal = forbidden(state, this.#parts.caller(request), "view_apps", appId);
    if (refusal) return errorResponse(403, "forbidden", refusal.message);
    const authorization = this.#parts.authorization(request);
    const inUse = state.instances.ofApp(appId).flatMap(({ agent }) => agent?.agentId ?? []);
    const agents = [...(await this.#addresses.get(state.masterUrl, authorization, inUse))].map(([id, address]) => ({
      id,
      address,
    }));
    const path = `/monitor/history?${new URLSearchParams({ app_id: appId, framework_id: state.frameworkId ?? "" })}`;
    const sums = new Map<number, UsagePoint>();
    const unavailable = await this.#queries.query(agents, { path, authorization }, (json) => {
      for (const point of (json as UsageHistory).points.slice(-maxPoints)) {
        const { atMs } = point;
        const known = sums.get(atMs);
        if (Number.isInteger(atMs)) sums.set(atMs, { atMs, ...totalsOf(known ? [known, point] : [point]) });
      }
    });
    const points = [...sums.values()].sort((a, b) => a.atMs - b.atMs).slice(-maxPoints);
    return jsonResponse({ stepMs: usageStepMs, untilMs: this.#parts.nowMs(), points, unavailable } satisfies UsageHistory);
  }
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
