import type { Volume } from "@mesolite/api";
import { queryOptions } from "@tanstack/react-query";
import { getJson, sendJson } from "../../shared/http.ts";
import { isGone } from "../api.ts";

/** Marathon sends no events for volumes. */
const pollMs = 5000;

/** @param app limits the list to one app, pod or group */
export const volumes = (app: string | undefined) =>
  queryOptions({
    queryKey: ["volumes", app],
    queryFn: async ({ signal }) => {
      const query = app === undefined ? "" : `?app=${encodeURIComponent(app)}`;
      return (await getJson<{ readonly volumes: readonly Volume[] }>(`../v2/volumes${query}`, signal)).volumes;
    },
    refetchInterval: ({ state }) => (isGone(state.error) ? false : pollMs),
  });

const pathOf = (id: string): string => `../v2/volumes/${encodeURIComponent(id)}`;

/** Returns the current state of a volume, or fails with the error that deleting it would cause. */
export const deletionDryRun = (id: string) =>
  queryOptions({
    queryKey: ["volumeDeletion", id],
    queryFn: async () => ((await sendJson("DELETE", `${pathOf(id)}?dryRun=true`)) as { readonly volume: Volume }).volume,
    gcTime: 0,
  });

export const deleteVolume = (id: string): Promise<unknown> => sendJson("DELETE", pathOf(id));
