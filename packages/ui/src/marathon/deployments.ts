import { queryOptions } from "@tanstack/react-query";
import { getJson } from "../shared/http.ts";
import { isLive } from "./live.ts";

interface Action {
  readonly action: string;
  readonly app: string;
}

export interface Deployment {
  readonly id: string;
  /** When it began. */
  readonly version: string;
  readonly affectedApps: readonly string[];
  readonly steps: readonly { readonly actions: readonly Action[] }[];
  readonly currentActions: readonly Action[];
  /** Counted from one. */
  readonly currentStep: number;
  readonly totalSteps: number;
  /** The apps whose canaries wait for a promotion. */
  readonly pausedApps?: readonly string[];
  readonly isRollback?: boolean;
}

const pollMs = 5000;

type WireAction = Partial<Action> & { readonly action: string; readonly pod?: string };

interface WireDeployment extends Omit<Deployment, "steps" | "currentActions"> {
  readonly affectedPods: readonly string[];
  readonly steps: readonly { readonly actions: readonly WireAction[] }[];
  readonly currentActions: readonly WireAction[];
}

/** Pods stand among the apps. */
export async function askDeployments(signal: AbortSignal): Promise<Deployment[]> {
  const found = await getJson<WireDeployment[]>("../v2/deployments?embed=waitsFor", signal);
  const named = ({ action, app, pod }: WireAction): Action => ({ action, app: app ?? pod ?? "" });
  return found.map(({ affectedApps, affectedPods, steps, currentActions, ...rest }) => ({
    ...rest,
    affectedApps: [...affectedApps, ...affectedPods],
    steps: steps.map(({ actions }) => ({ actions: actions.map(named) })),
    currentActions: currentActions.map(named),
  }));
}

export const deployments = queryOptions({
  queryKey: ["deployments"],
  queryFn: ({ signal }) => askDeployments(signal),
  refetchInterval: () => (isLive() ? false : pollMs),
});

/** No event reports that an app has paused, so views that offer a promotion poll at this interval while a deployment is in progress. */
const pausePollMs = 3000;

export const polledDeployments = queryOptions({
  ...deployments,
  refetchInterval: ({ state }) => (isLive() && state.data?.length === 0 ? false : pausePollMs),
});
