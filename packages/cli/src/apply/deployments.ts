import { ask, known } from "../cluster/request.ts";

/** A deployment in progress. Apache Marathon returns only the fields up to `currentActions`. */
export interface Deployment {
  readonly id: string;
  readonly affectedApps: readonly string[];
  readonly affectedPods?: readonly string[];
  readonly currentActions: readonly { readonly app?: string; readonly pod?: string }[];
  /** All unfinished apps of the current step wait for a promotion. */
  readonly isPaused?: boolean;
  readonly promotesItself?: boolean;
  /** Absent in older releases of Mesolite. */
  readonly pausedApps?: readonly string[];
  /** The unfinished actions of the current step. */
  readonly waitsFor?: readonly { readonly app: string }[];
}

export async function listDeployments(marathon: string): Promise<readonly Deployment[]> {
  return (await known<readonly Deployment[]>(`${marathon}/v2/deployments?embed=waitsFor`, "--marathon")) ?? [];
}

export function affectedBy({ affectedApps, affectedPods = [] }: Deployment): readonly string[] {
  return [...affectedApps, ...affectedPods];
}

/** The apps that a deployment is waiting for. */
export function unfinishedIn({ waitsFor, currentActions }: Deployment): readonly string[] {
  return waitsFor?.map(({ app }) => app) ?? currentActions.map(({ pod = "", app = pod }) => app);
}

interface RecentEvent {
  readonly eventType: string;
  readonly id?: string;
  readonly reason?: string;
}

/** Returns why a recent deployment failed. Returns undefined if it did not, or if Marathon does not show its recent events. */
export async function failureOf(marathon: string, deploymentId: string | undefined): Promise<string | undefined> {
  const events = await ask<readonly RecentEvent[]>(`${marathon}/v2/events/recent`, "--marathon");
  if (events.kind !== "found") return undefined;
  return events.answer.find(({ eventType, id }) => eventType === "deployment_failed" && id === deploymentId)?.reason;
}
