import type * as api from "@mesolite/api";
import { queryOptions } from "@tanstack/react-query";
import { marathon } from "./client.ts";
import { isLive } from "./live.ts";

interface Action {
  readonly action: string;
  readonly app: string;
}

/** A deployment as the UI uses it. Unlike in the API, pods and apps are listed together. */
export interface Deployment extends Omit<api.Deployment, "affectedPods" | "steps" | "currentActions"> {
  readonly steps: readonly { readonly actions: readonly Action[] }[];
  readonly currentActions: readonly Action[];
}

const pollMs = 5000;

/** Fetches the deployments and converts them, so that pods and apps are listed together. */
export async function fetchDeployments(signal: AbortSignal): Promise<Deployment[]> {
  const found = await marathon.deployments.list({ embed: ["waitsFor"], signal });
  const named = ({ action, app, pod }: api.DeploymentAction): Action => ({ action, app: app ?? pod ?? "" });
  return found.map(({ affectedApps, affectedPods, steps, currentActions, ...rest }) => ({
    ...rest,
    affectedApps: [...affectedApps, ...affectedPods],
    steps: steps.map(({ actions }) => ({ actions: actions.map(named) })),
    currentActions: currentActions.map(named),
  }));
}

export const deployments = queryOptions({
  queryKey: ["deployments"],
  queryFn: ({ signal }) => fetchDeployments(signal),
  refetchInterval: () => (isLive() ? false : pollMs),
});

/**
 * The interval at which views with a promote button poll the deployments while any is in progress. Polling is needed because no
 * event reports that an app has paused.
 */
const pausePollMs = 3000;

export const polledDeployments = queryOptions({
  ...deployments,
  refetchInterval: ({ state }) => (isLive() && state.data?.length === 0 ? false : pausePollMs),
});
