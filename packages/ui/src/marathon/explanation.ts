import { queryOptions } from "@tanstack/react-query";
import { getJson } from "../shared/http.ts";
import type { QueueItem } from "./api.ts";
import type { App, Definition } from "./app.ts";

interface Worded {
  readonly text: string;
}

export interface Cause extends Worded {
  readonly kind: string;
  /** For `waitsForData`: why the data is unavailable, on which agent, and for how many instances. */
  readonly why?: string;
  readonly host?: string;
  readonly instances?: number;
  /** Secrets that it waits for: those that nobody has set, and those that Marathon's key does not open. */
  readonly missing?: readonly string[];
  readonly closed?: readonly string[];
  /** How the stderr of the task that it is about ends. */
  readonly stderr?: { readonly lines?: readonly string[] };
}

/** Whether instances wait for a volume that their agent does not have. */
export function isMissingData({ kind, why }: Cause): boolean {
  return kind === "waitsForData" && why === "missing";
}

/** An agent that offered, and why that did not do. */
export interface Misfit {
  readonly agentId: string;
  readonly host: string;
  readonly mismatches: readonly Worded[];
  readonly changes: readonly Worded[];
}

/** A change of the app that is enough by itself. */
export interface Advice {
  readonly kind: "change";
  /** What to send: only the fields that change. */
  readonly patch: Partial<Definition>;
  /** Where one more instance fits then. */
  readonly host: string;
}

/** One rule, with how many agents came to it and how many it stopped. */
export interface FunnelStep {
  readonly reason: string;
  readonly declined: number;
  readonly processed: number;
}

/** The parts of GET /v2/apps/{id}/explain that the page shows: reasons and remedies come with their sentences. */
export interface Explanation {
  readonly wanted: number;
  readonly running: number;
  readonly scheduled: number;
  readonly causes: readonly Cause[];
  /** The last offer of each agent. */
  readonly lastOffers: readonly FunnelStep[];
  /** Offers that did not fit, the nearest first. */
  readonly agents: readonly Misfit[];
  /** What can be done, the smallest first. */
  readonly help?: readonly (
    | Advice
    | { readonly kind: "mend"; readonly text: string }
    | { readonly kind: "wait" | "free" | "quota" | "addAgent" }
  )[];
  /** Why agents were not offered at all, or why that is not known. */
  /** If false, `master` is not a reason why the app does not run. */
  readonly waitsForOffers?: boolean;
  readonly master?: MasterReasons | { readonly problem: string };
}

interface MasterReasons {
  readonly text: string;
  readonly agents: readonly {
    readonly agentId: string;
    readonly hostname: string;
    readonly reason: { readonly kind: string };
    readonly text: string;
    readonly changeTexts: readonly string[];
  }[];
}

/** One agent: what is in the way there, and what would help. */
export interface Obstacle {
  readonly agentId: string;
  readonly host: string;
  readonly problems: readonly string[];
  readonly remedies: readonly string[];
}

/** Offers come and go without an event that tells of them. */
const pollMs = 3000;

/** Asked only while something is unfinished; below the key of the app, so that its events ask again. */
export const explanation = (id: string, isWanted: boolean) =>
  queryOptions({
    queryKey: ["apps", id, "explain"],
    queryFn: ({ signal }) => getJson<Explanation>(`../v2/apps/${id}/explain`, signal),
    refetchInterval: pollMs,
    enabled: isWanted,
  });

export function isUnfinished(app: App, queued: QueueItem | undefined): boolean {
  const isNowhere = app.onEveryAgent === true && app.instances === 0;
  const isShort = app.tasksRunning < app.instances || isNowhere;
  return queued !== undefined || app.deployments.length > 0 || app.tasksUnhealthy > 0 || isShort;
}

/** The first is what the rest comes from. That offers don't fit is told by the funnel, rule by rule. */
export function mainCauses({ causes, agents }: Explanation): readonly Cause[] {
  return causes.filter(({ kind }) => kind !== "nothingToLaunch" && !(kind === "offersDoNotFit" && agents.length > 0));
}

/** Offers that did not fit, then agents that were not offered for another reason than that they were declined. */
export function obstacles({ agents, master, waitsForOffers }: Explanation): Obstacle[] {
  const misfits = agents.map(({ agentId, host, mismatches, changes }) => ({
    agentId,
    host,
    problems: mismatches.map(({ text }) => text),
    remedies: changes.map(({ text }) => text),
  }));
  const offered = new Set(misfits.map(({ agentId }) => agentId));
  const withheld = (waitsForOffers !== false && master !== undefined && "agents" in master ? master.agents : [])
    .filter(({ agentId, reason }) => !offered.has(agentId) && reason.kind !== "wouldBeOffered")
    .map(({ agentId, hostname, text, changeTexts }) => ({ agentId, host: hostname, problems: [text], remedies: changeTexts }));
  return [...misfits, ...withheld];
}

/** What is true of all agents, or keeps the page from knowing. */
export function masterNote({ master, agents, waitsForOffers }: Explanation): string | undefined {
  if (master === undefined || waitsForOffers === false) return undefined;
  if ("problem" in master) return master.problem;
  return master.agents.length === 0 && agents.length === 0 ? master.text : undefined;
}
