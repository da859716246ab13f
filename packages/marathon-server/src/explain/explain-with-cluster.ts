import type { AgentStatus, OfferExplanation } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import type { ApiResponse, ClusterFacts, FactQuery, PendingExplanation } from "@mesolite/marathon";
import { fetchText, clusterUrl } from "@mesolite/net";
import { readStderrTail } from "./stderr-tail.ts";

export interface Cluster {
  readonly masterUrl: string | undefined;
  /** Resolves to the `host:port` of an agent. */
  readonly agentAddress: (agentId: string) => Promise<string | undefined>;
  /** The `Authorization` header for the master and the agents. */
  readonly authorization?: string | undefined;
}

const timeoutMs = 5_000;

/** Fetches the facts that an explanation needs from the master and the agents. A failed request does not fail the explanation. */
export async function explainWithCluster({ query, respond }: PendingExplanation, cluster: Cluster): Promise<ApiResponse> {
  const { frameworkId, agentIds, tasks } = query;
  const readStderr = (framework: string) =>
    tasks.map(async ({ taskId, agentId }) => {
      const stderr = await readStderrTail(() => cluster.agentAddress(agentId), framework, taskId, cluster.authorization);
      return [taskId, stderr] as const;
    });
  const [master, agents, stderr] = await Promise.all([
    fetchOffers(query, cluster),
    Promise.all(agentIds.map(async (agentId) => [agentId, await fetchAgentStatus(agentId, query, cluster)] as const)),
    Promise.all(frameworkId === undefined ? [] : readStderr(frameworkId)),
  ]);
  return respond({ master, agents: new Map(agents), stderr: new Map(stderr) });
}

async function fetchOffers(
  { frameworkId, role, offers: task }: FactQuery,
  { masterUrl, authorization }: Cluster,
): Promise<ClusterFacts["master"]> {
  if (!task) return undefined;
  if (masterUrl === undefined || frameworkId === undefined) return { code: "notRegistered" };
  const needs = Object.entries(task.needs).map(([name, amount]): [string, string] => [name, String(amount)]);
  const query = new URLSearchParams([
    ["framework_id", frameworkId],
    ["role", role],
    ["request", task.request],
    ...needs,
    ["agents", task.agentIds.join(",")],
  ]);
  const url = `${clusterUrl(masterUrl)}/explain`;
  try {
    const { status, text } = await fetchText(`${url}?${query}`, { deadlineMs: timeoutMs, authorization });
    if (status !== 200) return { code: "badStatus", url, status, body: text.slice(0, 200) };
    const { frameworks, room, sharing, atMs } = JSON.parse(text) as OfferExplanation;
    const offers = frameworks[0]?.roles[0];
    return offers ? { offers, capacity: room, sharing: sharing?.[0], atMs } : { code: "frameworkMissing", url };
  } catch (error) {
    return { code: "requestFailed", url, error: errorMessage(error) };
  }
}

async function fetchAgentStatus(
  agentId: string,
  { frameworkId = "", role }: FactQuery,
  { masterUrl, authorization }: Cluster,
): Promise<AgentStatus | undefined> {
  if (masterUrl === undefined) return undefined;
  const query = new URLSearchParams({ framework_id: frameworkId, role, agent_id: agentId });
  try {
    const url = `${clusterUrl(masterUrl)}/explain?${query}`;
    const { status, text, headers } = await fetchText(url, { deadlineMs: timeoutMs, authorization });
    if (status === 404) return lostAgentStates.get(headers["mesolite-error-code"]);
    const offers = status === 200 ? (JSON.parse(text) as OfferExplanation).frameworks[0]?.roles[0]?.agents[0] : undefined;
    return offers && { kind: "registered", offers };
  } catch {
    return undefined;
  }
}

/** The states of an agent that the master has lost, by the error code of its response. */
const lostAgentStates = new Map<unknown, AgentStatus>([
  ["agentUnreachable", { kind: "unreachable" }],
  ["agentRecovered", { kind: "recovered" }],
  ["agentGone", { kind: "gone" }],
]);
