import { queryOptions } from "@tanstack/react-query";
import { HttpError, getJson } from "../shared/http.ts";
import { type App, appsPath, type Instance } from "./app.ts";
import { askDeployments } from "./deployments.ts";
import type { Draft } from "./form-fields.ts";
import { isLive } from "./live.ts";
import { podAsApp } from "./pods.ts";
import type { PodStatus } from "./pod-status.ts";

export interface QueueItem {
  readonly app?: { readonly id: string } | undefined;
  readonly pod?: { readonly id: string };
  readonly count: number;
  /** Since when it waits for an offer. */
  readonly since?: string;
  readonly delay: { readonly timeLeftSeconds: number; readonly overdue: boolean };
  readonly processedOffersSummary?: { readonly processedOffersCount: number; readonly unusedOffersCount: number };
}

export interface MarathonInfo {
  readonly version: string;
  readonly frameworkId?: string;
  readonly leader?: string;
  readonly marathon_config?: {
    /** Where the leading master's page is; absent while Marathon has no master. */
    readonly mesos_leader_ui_url?: string;
  };
}

/** How often is asked while the event stream is broken; else an event asks. */
const pollMs = 5000;
const whileBroken = (): number | false => (isLive() ? false : pollMs);

export const apps = queryOptions({
  queryKey: ["apps"],
  queryFn: async ({ signal }) => {
    const [{ apps: own }, pods] = await Promise.all([
      getJson<{ apps: App[] }>(appsPath, signal),
      getJson<PodStatus[]>("../v2/pods/::status", signal),
    ]);
    if (pods.length === 0) return own;
    const underWay = await askDeployments(signal);
    return [...own, ...pods.map((pod) => podAsApp(pod, underWay))];
  },
  refetchInterval: whileBroken,
});

export const queue = queryOptions({
  queryKey: ["queue"],
  queryFn: async ({ signal }) =>
    (await getJson<{ queue: QueueItem[] }>("../v2/queue", signal)).queue.map((item) => ({ ...item, app: item.app ?? item.pod })),
  // The end of a delay is no event: who waits for one is asked about again then.
  refetchInterval: ({ state }) => whileBroken() || nextDelayEndMs(state.data),
});

/** false, thus never, when nothing is delayed. */
function nextDelayEndMs(items: readonly QueueItem[] = []): number | false {
  const left = items.map(({ delay }) => delay.timeLeftSeconds).filter((seconds) => seconds > 0);
  return left.length === 0 ? false : Math.max(1, Math.min(...left)) * 1000;
}

/** Every running instance: for a search by host, which the apps themselves don't know. */
export const tasks = queryOptions({
  queryKey: ["tasks"],
  queryFn: async ({ signal }) => (await getJson<{ tasks: Instance[] }>("../v2/tasks", signal)).tasks,
  refetchInterval: whileBroken,
});

export const appQuery = (id: string) =>
  queryOptions({
    queryKey: ["apps", id],
    queryFn: async ({ signal }) => (await getJson<{ app: App }>(`../v2/apps/${id}`, signal)).app,
    refetchInterval: ({ state }) => (isGone(state.error) ? false : whileBroken()),
  });

export const podQuery = (id: string) =>
  queryOptions({
    queryKey: ["apps", id, "pod"],
    queryFn: ({ signal }) => getJson<PodStatus>(`../v2/pods/${id}::status`, signal),
    refetchInterval: () => whileBroken(),
  });

type Named = Pick<App, "id" | "pod">;

/** Where it stands below /v2. */
export function pathOf({ id, pod }: Named): string {
  return `${pod ? "pods" : "apps"}/${id}`;
}

/** Whether a version has ever been healthy. */
export type VersionHealth = "healthy" | "never" | "unknown";

export interface StoredVersion {
  /** The time of the change. */
  readonly version: string;
  readonly health: VersionHealth;
}

/** A leader of an older release returns no history, and a bare list for a pod. */
type VersionsResponse = string[] | { readonly versions: readonly string[]; readonly history?: readonly StoredVersion[] };

/** The stored versions, newest first. */
export async function askVersions(app: Named, signal?: AbortSignal): Promise<readonly StoredVersion[]> {
  const response = await getJson<VersionsResponse>(`../v2/${pathOf(app)}${app.pod ? "::" : "/"}versions?embed=history`, signal);
  const { versions: all, history } = Array.isArray(response) ? { versions: response, history: undefined } : response;
  return history ?? all.map((version) => ({ version, health: "unknown" }));
}

export function askVersion(app: Named, version: string, signal?: AbortSignal): Promise<Draft> {
  return getJson<Draft>(`../v2/${pathOf(app)}${app.pod ? "::" : "/"}versions/${version}`, signal);
}

export const versions = (app: Named) =>
  queryOptions({
    queryKey: ["apps", app.id, "versions"],
    queryFn: ({ signal }) => askVersions(app, signal),
    refetchInterval: whileBroken,
  });

/** What a version was never changes. */
export const versionOf = (app: Named, version: string) =>
  queryOptions({
    queryKey: ["apps", app.id, "versions", version],
    queryFn: ({ signal }) => askVersion(app, version, signal),
    staleTime: "static",
  });

/** There is no such app (any more): nothing to poll for; an event asks again. */
export function isGone(error: Error | null): boolean {
  return error instanceof HttpError && error.status === 404;
}

export const info = queryOptions({
  queryKey: ["info"],
  queryFn: ({ signal }) => getJson<MarathonInfo>("../v2/info", signal),
  refetchInterval: whileBroken,
});
