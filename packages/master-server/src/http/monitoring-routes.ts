/** The master's endpoints that describe all daemons: the resource usage of the agents, and the targets for Prometheus. */
import { type AgentUsage, type ScrapeTarget, sumAmounts } from "@mesolite/api";
import { arrayParts, textBody } from "@mesolite/http-api";
import { clusterUrl, hasClusterPassword, type HttpRequest, type HttpResponse } from "@mesolite/net";
import { AgentQueries, scrapeTarget, scrapeTargetsResponse, selectedDaemons } from "@mesolite/service";

export interface MonitoringParts {
  /** The registered agents. Each address is a `host:port`. */
  readonly agents: () => readonly { readonly id: string; readonly address: string }[];
  /** The `host:port` of this master. */
  readonly self: () => string;
  /** The `host:port` of each master that takes part in the election. */
  readonly masters: () => readonly string[];
}

export class MonitoringRoutes {
  readonly #parts: MonitoringParts;
  readonly #queries = new AgentQueries();

  constructor(parts: MonitoringParts) {
    this.#parts = parts;
  }

  /** Handles GET /monitor/usage. The agents authorize the caller too. */
  async usage({ headers: { authorization } }: HttpRequest): Promise<HttpResponse> {
    const agents: AgentUsage[] = [];
    const request = { path: "/monitor/usage?tasks=false", authorization };
    const unavailable = await this.#queries.query(this.#parts.agents(), request, (json, agentId) => {
      const { hostname, sampledAtMs, taskCount, total, allocated, used } = json as AgentUsage;
      const amounts = { total: sumAmounts([total]), allocated: sumAmounts([allocated]), used: sumAmounts([used]) };
      agents.push({ agentId, hostname, sampledAtMs, taskCount, ...amounts });
    });
    const totals = { allocated: sumAmounts(agents.map((one) => one.allocated)), used: sumAmounts(agents.map((one) => one.used)) };
    function* parts(): Generator<string> {
      yield `${JSON.stringify({ ...totals, unavailable }).slice(0, -1)},"agents":`;
      yield* arrayParts(agents, (agent) => JSON.stringify(agent));
      yield "}";
    }
    return { status: 200, contentType: "application/json", body: textBody(parts()) };
  }

  /**
   * Handles GET /metrics/targets. In a cluster from `mesolite init`, each agent needs a different password, which service
   * discovery cannot supply. Prometheus then scrapes the agents through this master, which derives the passwords.
   */
  targets({ query, headers }: HttpRequest): HttpResponse {
    const known = ["master", "agent"];
    const daemons = selectedDaemons(query, known) ?? known;
    const self = this.#parts.self();
    const masters = daemons.includes("master") ? new Set([self, ...this.#parts.masters()]) : [];
    const agents = daemons.includes("agent") ? this.#parts.agents() : [];
    const isProxied = hasClusterPassword(headers.authorization);
    function* targets(): Generator<ScrapeTarget> {
      for (const address of masters) yield scrapeTarget("master", `${clusterUrl(address)}/metrics/prometheus`);
      for (const { id, address } of agents) {
        const base = isProxied ? `${clusterUrl(self)}/agents/${id}` : clusterUrl(address);
        yield scrapeTarget("agent", `${base}/metrics/prometheus`, { instance: address, agent_id: id });
      }
    }
    return scrapeTargetsResponse(targets());
  }
}
