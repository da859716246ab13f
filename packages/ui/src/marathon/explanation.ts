import type { Advice, Cause, Explanation } from "@mesolite/api";
import { queryOptions } from "@tanstack/react-query";
import { agentOffersText, offerChangeTexts, roleOffersText } from "../shared/diagnosis/offer-text.ts";
import { marathon } from "./client.ts";
import type { QueueItem } from "./api.ts";
import { countUnconfirmed } from "./app-state.ts";
import type { App } from "./app.ts";
import { fitChangeText, masterProblemText, mismatchText } from "./diagnosis/text.ts";

export type ChangeAdvice = Extract<Advice, { kind: "change" }>;

/** What prevents a launch on one agent, and what would fix it. */
export interface Obstacle {
  readonly agentId: string;
  readonly host: string;
  readonly problems: readonly string[];
  readonly remedies: readonly string[];
}

/** No event reports changes to offers, so the explanation is polled. */
const pollMs = 3000;

/**
 * Fetched only while the app is not in its desired state. The query key is nested under the app's, so the app's events trigger a
 * refetch.
 */
export const explanation = (id: string, isWanted: boolean) =>
  queryOptions({
    queryKey: ["apps", id, "explain"],
    queryFn: ({ signal }) => marathon.apps.explain(id, { signal }),
    refetchInterval: pollMs,
    enabled: isWanted,
  });

export function isUnfinished(app: App, queued: QueueItem | undefined): boolean {
  const isNowhere = app.onEveryAgent === true && app.instances === 0;
  const isShort = app.tasksRunning < app.instances || isNowhere || countUnconfirmed(app) > 0;
  const isDeploying = app.rollout === undefined ? app.deployments.length > 0 : app.rollout !== "none";
  return queued !== undefined || isDeploying || app.restarts?.isCrashing === true || app.tasksUnhealthy > 0 || isShort;
}

/**
 * The causes to display, root cause first. The "offers do not fit" cause is omitted if the funnel chart already shows the
 * mismatches for each rule.
 */
export function mainCauses({ causes, agents }: Explanation): readonly Cause[] {
  return causes.filter(({ kind }) => kind !== "nothingToLaunch" && !(kind === "offersDoNotFit" && agents.length > 0));
}

/**
 * Lists the agents whose offers did not fit, followed by the agents that the master did not offer. An agent is omitted if the
 * master did not offer it because Marathon had declined it earlier.
 */
export function obstacles({ agents, master, waitsForOffers }: Explanation): Obstacle[] {
  const misfits = agents.map(({ agentId, host, mismatches, changes }) => ({
    agentId,
    host,
    problems: mismatches.map(mismatchText),
    remedies: changes.map(fitChangeText),
  }));
  const offered = new Set(misfits.map(({ agentId }) => agentId));
  const withheld = (waitsForOffers !== false && master !== undefined && "agents" in master ? master.agents : [])
    .filter(({ agentId, reason }) => !offered.has(agentId) && reason.kind !== "wouldBeOffered")
    .map((agent) => ({
      agentId: agent.agentId,
      host: agent.hostname,
      problems: [agentOffersText(agent)],
      remedies: offerChangeTexts(agent),
    }));
  return [...misfits, ...withheld];
}

/**
 * Returns the master's reason for sending no offers, if one reason applies to all agents. If the master could not be queried,
 * returns that error instead.
 */
export function masterNote({ master, agents, waitsForOffers }: Explanation): string | undefined {
  if (master === undefined || waitsForOffers === false) return undefined;
  if ("problem" in master) return masterProblemText(master.problem, master);
  return master.agents.length === 0 && agents.length === 0 ? roleOffersText(master) : undefined;
}
