import type { VolumeResponse } from "@mesolite/api";
import { queryOptions } from "@tanstack/react-query";
import { marathon } from "../client.ts";
import { isGone } from "../api.ts";

/** Volumes are polled, because Marathon sends no events for them. */
const pollMs = 5000;

/** @param app limits the list to one app, pod or group */
export const volumes = (app: string | undefined) =>
  queryOptions({
    queryKey: ["volumes", app],
    queryFn: ({ signal }) => marathon.volumes.list({ app, signal }),
    refetchInterval: ({ state }) => (isGone(state.error) ? false : pollMs),
  });

/** Returns the current state of a volume, or fails with the error that deleting it would cause. */
export const deletionDryRun = (id: string) =>
  queryOptions({
    queryKey: ["volumeDeletion", id],
    queryFn: async () => ((await marathon.volumes.remove(id, { dryRun: true })).body as VolumeResponse).volume,
    gcTime: 0,
  });

export const deleteVolume = (id: string): Promise<unknown> => marathon.volumes.remove(id);
