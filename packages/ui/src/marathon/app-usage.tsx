import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { type Mark, UsageHistoryCharts } from "../shared/usage-history/usage-history.tsx";
import { marathon } from "./client.ts";

/** Charts the usage and the traffic of an app or pod, with its releases and crashes. */
export function AppUsage({ appId }: { appId: string }): ReactNode {
  const { data: marks } = useQuery({
    queryKey: ["apps", appId, "marks"],
    queryFn: async ({ signal }) => {
      const { entries } = await marathon.history({ app: appId, kind: ["change", "failure"], limit: 1_000, signal });
      return entries.map(({ kind, timestamp }): Mark => ({
        kind: kind === "change" ? "release" : "crash",
        atMs: Date.parse(timestamp),
      }));
    },
  });
  return (
    <UsageHistoryCharts id={appId} marks={marks} load={(signal, period) => marathon.usageHistory(appId, { signal, period })} />
  );
}
