import type { VolumeResponse } from "@mesolite/api";
import { queryOptions } from "@tanstack/react-query";
import { marathon } from "../client.ts";

/** Volumes are polled, because Marathon sends no events for them. */
const pollMs = 5000;

/** @param app limits the list to one app, pod or group */
export const volumes = (app: string | undefined) =>
  queryOptions({
    queryKey: ["volumes", app],
    queryFn: ({ signal }) => marathon.volumes.list({ app, all: true, signal }),
    refetchInterval: pollMs,
  });

/**
 * Runs a volume deletion as a dry run. The query returns the volume's current state, or fails with the error that a real deletion
 * would return.
 */
export const deletionDryRun = (id: string) =>
  queryOptions({
    queryKey: ["volumeDeletion", id],
    queryFn: async () => ((await marathon.volumes.remove(id, { dryRun: true })).body as VolumeResponse).volume,
    gcTime: 0,
  });

export const deleteVolume = (id: string): Promise<unknown> => marathon.volumes.remove(id);
