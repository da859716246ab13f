import type { MasterProblem, PreemptionPrediction } from "@mesolite/api";
import { errorMessage } from "@mesolite/base/error-message";
import { fetchText, clusterUrl } from "@mesolite/net";
import type { DryRun, DryRunResponse, MarathonState, AvailableCapacity, WithoutProblem } from "@mesolite/marathon";
import { Offer } from "@mesolite/wire";
import { inSlices } from "../in-slices.ts";

/** The fields that are read from the master's GET /prospects. */
interface Page extends Omit<AvailableCapacity, "role" | "agents"> {
  readonly agents: readonly (Omit<AvailableCapacity["agents"][number], "offer"> & { readonly offer: unknown })[];
  readonly isPaused: boolean;
  readonly next?: number;
}

const timeoutMs = 5_000;
/** The maximum number of pages to fetch. Each page lists 500 agents. */
const maxPages = 40;
/** The maximum number of roles to query. A limit is needed because a group tree may use thousands of roles. */
const maxRoles = 10;

/**
 * Completes a dry run with the available capacity from the master. Fetches the first page of agents, and the other pages only if
 * some instances do not fit. If some still do not fit, asks the master whom it would preempt for them.
 */
export async function dryRunWithCluster(
  { roles, needsAllAgents, respond }: DryRun,
  { masterUrl, frameworkId }: Pick<MarathonState, "masterUrl" | "frameworkId">,
  authorization?: string,
): Promise<DryRunResponse> {
  if (roles.length === 0) return inSlices(respond([]));
  if (masterUrl === undefined || frameworkId === undefined) return inSlices(respond({ code: "notRegistered" }));
  if (roles.length > maxRoles) return inSlices(respond({ code: "tooManyRoles", roles: roles.length, maxRoles }));
  const endpoint = { url: `${clusterUrl(masterUrl)}/prospects`, authorization };
  const fetchPages = (pages: number): Promise<FetchedCapacity[]> =>
    Promise.all(roles.map((role) => fetchCapacity(endpoint, frameworkId, role, pages)));
  try {
    let capacities = await fetchPages(needsAllAgents ? maxPages : 1);
    let found = await inSlices(respond(capacities));
    if (found.waiting > 0 && capacities.some(({ isComplete }) => !isComplete)) {
      capacities = await fetchPages(maxPages);
      found = await inSlices(respond(capacities));
    }
    if (!found.lookup) return found;
    const { query, appIds } = found.lookup;
    const text = await fetchFromMaster(endpoint, new URLSearchParams({ framework_id: frameworkId }), JSON.stringify(query));
    return await inSlices(respond(capacities, { ...(JSON.parse(text) as PreemptionPrediction), appIds }));
  } catch (error) {
    if (!(error instanceof MasterRequestError)) throw error;
    return inSlices(respond(error.problem));
  }
}

/** Returns the first page of the agents that the master could offer in a role, or undefined if the request fails. */
export async function activeAgents(
  { masterUrl, frameworkId }: Pick<MarathonState, "masterUrl" | "frameworkId">,
  role: string,
  authorization: string | undefined,
): Promise<readonly Offer[] | undefined> {
  if (masterUrl === undefined || frameworkId === undefined) return undefined;
  const endpoint = { url: `${clusterUrl(masterUrl)}/prospects`, authorization };
  const capacity = await fetchCapacity(endpoint, frameworkId, role, 1).catch(() => undefined);
  return capacity?.agents.map(({ offer }) => offer);
}

/** The master did not report the available capacity. */
class MasterRequestError extends Error {
  readonly problem: WithoutProblem<MasterProblem>;

  constructor(problem: WithoutProblem<MasterProblem>) {
    super(problem.code);
    this.problem = problem;
  }
}

type FetchedCapacity = AvailableCapacity & { readonly isComplete: boolean };

interface Endpoint {
  readonly url: string;
  readonly authorization: string | undefined;
}

async function fetchCapacity(endpoint: Endpoint, frameworkId: string, role: string, pages: number): Promise<FetchedCapacity> {
  const agents: AvailableCapacity["agents"][number][] = [];
  const excluded = new Map<string, AvailableCapacity["excluded"][number]>();
  for (let from = 0, count = 1; ; count++) {
    const page = await fetchPage(endpoint, new URLSearchParams({ framework_id: frameworkId, role, from: String(from) }));
    for (const { offer, total, used } of page.agents) agents.push({ offer: Offer.fromJson(offer), total, used });
    for (const one of page.excluded)
      excluded.set(one.kind, { ...one, agents: one.agents + (excluded.get(one.kind)?.agents ?? 0) });
    const { limitLeft, headroomLeft, canPreempt, next } = page;
    if (next === undefined || count === pages)
      return {
        role,
        agents,
        limitLeft,
        headroomLeft,
        canPreempt,
        excluded: [...excluded.values()],
        isComplete: next === undefined,
      };
    from = next;
  }
}

async function fetchPage(endpoint: Endpoint, query: URLSearchParams): Promise<Page> {
  const page = JSON.parse(await fetchFromMaster(endpoint, query)) as Page;
  if (page.isPaused) throw new MasterRequestError({ code: "masterRecovering" });
  return page;
}

/** @param json the body of a POST request */
async function fetchFromMaster({ url, authorization }: Endpoint, query: URLSearchParams, json?: string): Promise<string> {
  const request = fetchText(`${url}?${query}`, { deadlineMs: timeoutMs, authorization, json, isRepeatable: true }).catch(
    (error: unknown) => {
      throw new MasterRequestError({ code: "requestFailed", url, error: errorMessage(error) });
    },
  );
  const { status, text } = await request;
  if (status !== 200) throw new MasterRequestError({ code: "badStatus", url, status, body: text.slice(0, 200) });
  return text;
}
