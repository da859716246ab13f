import { isIPv4 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { err, errorMessage, type NetworkProbe, type NetworkProbeReport, ok, oneLine } from "@mesolite/base";
import { type Caller, errorResponseOf, type MarathonState, viewOf } from "@mesolite/marathon";
import { findSources, parseDestination } from "@mesolite/marathon/connection";
import { agentAuthorization, clusterUrl, fetchText, type HttpRequest, type HttpResponse, jsonResponse } from "@mesolite/net";
import { errorResponse } from "../http/error-response.ts";
import { type ProbingAgents, testConnection } from "./test-connection.ts";

interface ConnectionRouteParts {
  readonly state: () => MarathonState;
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  readonly authorization?: (() => string) | undefined;
}

/** The whole test must fit into the default `--leader_proxy_read_timeout`. */
const totalMs = 9_000;
/** An agent that does not respond in the first round must leave time for the second. */
const probeMs = 6_000;
const lookupMs = 2_000;
/** Each test can start a helper process on three agents. */
const maxTestsPerCaller = 4;
const maxBytes = 64 * 1024;

/** Handles `POST /v2/networks::explain`. */
export function connectionRoute(
  parts: ConnectionRouteParts,
): (request: Pick<HttpRequest, "readBody">, caller: Caller) => Promise<HttpResponse> {
  const running: (string | undefined)[] = [];
  return async (request, caller) => {
    const text = Buffer.from(await request.readBody()).toString();
    let query: { readonly from?: unknown; readonly to?: unknown } | null;
    try {
      query = JSON.parse(text) as typeof query;
    } catch {
      return errorResponse(400, "invalidJson", "Invalid JSON");
    }
    const { from, to } = query ?? {};
    if (typeof from !== "string" || typeof to !== "string")
      return errorResponse(422, "invalidField", 'The body must have the form {"from": "/shop/web", "to": "db:5432"}');
    const destination = parseDestination(to);
    if (!destination.ok) return errorResponse(422, "invalidField", destination.error);
    const state = parts.state();
    const sources = findSources(state, caller, from);
    if (!sources.ok) {
      const { status, ...body } = errorResponseOf(sources.error);
      return jsonResponse(body, status);
    }
    if (running.filter((principal) => principal === caller.principal).length >= maxTestsPerCaller)
      return errorResponse(503, "tooManyRequests", `You are already testing ${maxTestsPerCaller} connections. Retry later`);
    running.push(caller.principal);
    try {
      const test = { state, canView: viewOf(state, caller), destination: destination.value, agents: agentsOf(parts) };
      return jsonResponse(await testConnection(test, sources.value));
    } finally {
      running.splice(running.indexOf(caller.principal), 1);
    }
  };
}

function agentsOf({ state, agentAddress, authorization }: ConnectionRouteParts): ProbingAgents {
  const endMs = performance.now() + totalMs;
  const within = (limitMs: number): number => Math.max(1, Math.min(limitMs, Math.round(endMs - performance.now())));
  const addresses = new Map<string, Promise<string | undefined>>();
  const addressOf = (id: string): Promise<string | undefined> => {
    const address =
      addresses.get(id) ??
      Promise.race([agentAddress(id).catch(() => undefined), sleep(within(lookupMs), undefined, { ref: false })]);
    addresses.set(id, address);
    return address;
  };
  return {
    ipOf: async (id) => (await addressOf(id))?.split(":").find((part) => isIPv4(part)),
    async probe({ agentId, taskId, host }, probe) {
      try {
        const address = await addressOf(agentId);
        if (address === undefined) throw new Error("the master does not report the agent's address");
        const url = `${clusterUrl(address)}/network/probe`;
        const { status, text } = await fetchText(url, {
          json: JSON.stringify({ ...probe, taskId, frameworkId: state().frameworkId ?? "" } satisfies NetworkProbe),
          authorization: agentAuthorization(authorization?.(), url),
          deadlineMs: within(probeMs),
          maxBytes,
          maxRedirects: 0,
        });
        if (status === 404) return err({ reason: "oldAgent", subject: host });
        if (status !== 200) throw new Error(text || `HTTP status ${status}`);
        return ok(JSON.parse(text) as NetworkProbeReport);
      } catch (error) {
        return err({ reason: "agentFailed", subject: host, error: oneLine(errorMessage(error), 200) });
      }
    },
  };
}
