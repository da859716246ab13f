import type * as api from "@mesolite/api";
import { appStateEmbeds as embed } from "@mesolite/api";
import { statusOf } from "../shared/http.ts";
import { queryOptions } from "@tanstack/react-query";
import { marathon } from "./client.ts";
import type { App } from "./app.ts";
import { fetchDeployments } from "./deployments.ts";
import type { Draft } from "./form-fields.ts";
import { isLive } from "./live.ts";
import { podAsApp } from "./pods.ts";

/** An entry in the launch queue. The `queue` query sets `app` for pods as well as for apps. */
export interface QueueItem extends Pick<api.QueueItem, "count" | "since" | "delay" | "processedOffersSummary"> {
  readonly app?: Pick<api.App, "id"> | undefined;
  readonly pod?: Pick<api.PodDefinition, "id"> | undefined;
}

/** An app as the API returns it. The app endpoints always embed the task counts and the deployments. */
type AppWithCounts = api.App &
  Required<Pick<api.App, "tasksStaged" | "tasksRunning" | "tasksHealthy" | "tasksUnhealthy" | "deployments">>;

/** The poll interval while the event stream is disconnected. While the stream is connected, events trigger refetches instead. */
const pollMs = 5000;
const pollWhileDisconnected = (): number | false => (isLive() ? false : pollMs);

/** No event reports that a crash loop is over or that an update has paused, so apps for which this may happen are polled. */
function pollForSilentChanges(all: readonly (Pick<App, "restarts" | "rollout"> | undefined)[]): number | false {
  return all.some((app) => app?.restarts?.isCrashing === true || app?.rollout === "active") ? 2 * pollMs : false;
}

export const apps = queryOptions({
  queryKey: ["apps"],
  queryFn: async ({ signal }): Promise<readonly App[]> => {
    const [own, pods] = await Promise.all([
      marathon.apps.list({ embed, signal }) as Promise<readonly AppWithCounts[]>,
      marathon.pods.statuses({ embed, signal }),
    ]);
    if (pods.length === 0) return own;
    const inProgress = await fetchDeployments(signal);
    return [...own, ...pods.map((pod) => podAsApp(pod, inProgress))];
  },
  refetchInterval: ({ state }) => pollWhileDisconnected() || pollForSilentChanges(state.data ?? []),
});

export const projects = queryOptions({
  queryKey: ["projects"],
  queryFn: ({ signal }) => marathon.projects.list({ signal }),
  refetchInterval: pollWhileDisconnected,
});

export const queue = queryOptions({
  queryKey: ["queue"],
  queryFn: async ({ signal }) =>
    (await marathon.queue.list({ signal })).map((item): QueueItem => ({ ...item, app: item.app ?? item.pod })),
  // No event reports the end of a launch backoff, so refetch when the next one expires.
  refetchInterval: ({ state }) => pollWhileDisconnected() || nextDelayEndMs(state.data),
});

/** Returns false, which disables polling, if no app is delayed. */
function nextDelayEndMs(items: readonly QueueItem[] = []): number | false {
  const left = items.map(({ delay }) => delay.timeLeftSeconds).filter((seconds) => seconds > 0);
  return left.length === 0 ? false : Math.max(1, Math.min(...left)) * 1000;
}

/** Fetches all running instances. Searching by host needs them, because the app list contains no host names. */
export const tasks = queryOptions({
  queryKey: ["tasks"],
  queryFn: ({ signal }) => marathon.tasks.list({ signal }),
  refetchInterval: pollWhileDisconnected,
});

export const appQuery = (id: string) =>
  queryOptions({
    queryKey: ["apps", id],
    queryFn: ({ signal }): Promise<App> => marathon.apps.get(id, { embed, signal }) as Promise<AppWithCounts>,
    refetchInterval: ({ state }) => (isGone(state.error) ? false : pollWhileDisconnected() || pollForSilentChanges([state.data])),
  });

export const podQuery = (id: string) =>
  queryOptions({
    queryKey: ["apps", id, "pod"],
    queryFn: ({ signal }) => marathon.pods.status(id, { embed, signal }),
    refetchInterval: ({ state }) => pollWhileDisconnected() || pollForSilentChanges([state.data]),
  });

type Named = Pick<App, "id" | "pod">;

/** Returns the API path of an app or pod, relative to /v2. */
export function pathOf({ id, pod }: Named): string {
  return `${pod ? "pods" : "apps"}/${id}`;
}

/** Whether a version has ever been healthy. */
export type VersionHealth = StoredVersion["health"];
export type StoredVersion = Pick<api.VersionRecord, "version" | "health" | "principal">;

/** The stored versions, newest first. */
export async function fetchVersions(app: Named, signal?: AbortSignal): Promise<readonly StoredVersion[]> {
  const client = app.pod ? marathon.pods : marathon.apps;
  return (await client.versions(app.id, { embed: ["history"], signal })).history ?? [];
}

export function fetchVersion(app: Named, version: string, signal?: AbortSignal): Promise<Draft> {
  return (app.pod ? marathon.pods : marathon.apps).version(app.id, version, { signal });
}

export const versions = (app: Named) =>
  queryOptions({
    queryKey: ["apps", app.id, "versions"],
    queryFn: ({ signal }) => fetchVersions(app, signal),
    refetchInterval: pollWhileDisconnected,
  });

/** A stored version is immutable, so it is never refetched. */
export const versionOf = (app: Named, version: string) =>
  queryOptions({
    queryKey: ["apps", app.id, "versions", version],
    queryFn: ({ signal }) => fetchVersion(app, version, signal),
    staleTime: "static",
  });

/** Whether the error means that the app does not exist. In that case polling stops, and only an event triggers a refetch. */
export function isGone(error: Error | null): boolean {
  return statusOf(error) === 404;
}

export const info = queryOptions({
  queryKey: ["info"],
  queryFn: ({ signal }) => marathon.info({ signal }),
  refetchInterval: pollWhileDisconnected,
});
