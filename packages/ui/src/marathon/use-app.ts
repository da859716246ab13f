import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { appQuery, apps, isGone, podQuery } from "./api.ts";
import type { App } from "./app.ts";
import { deployments } from "./deployments.ts";
import { podAsApp } from "./pods.ts";

export interface AppQueryResult {
  /** Undefined until Marathon responds. */
  readonly data: App | undefined;
  readonly error: Error | null;
  readonly dataUpdatedAt: number;
}

/** Fetches the app or pod with the given id. */
export function useApp(appId: string): AppQueryResult {
  // The ID may belong to an app or a pod. If the app list is loaded, look the ID up there. Otherwise request it as an app first,
  // and as a pod if no such app exists.
  const isListed = useQuery(apps).data?.some(({ id, pod }) => id === appId && pod !== undefined) === true;
  const app = useQuery({ ...appQuery(appId), enabled: !isListed });
  const isPod = isListed || isGone(app.error);
  const pod = useQuery({ ...podQuery(appId), enabled: isPod });
  const inProgress = useQuery(deployments).data;
  const data = useMemo(() => pod.data && podAsApp(pod.data, inProgress ?? []), [pod.data, inProgress]);
  return isPod ? { data, error: pod.error, dataUpdatedAt: pod.dataUpdatedAt } : app;
}
