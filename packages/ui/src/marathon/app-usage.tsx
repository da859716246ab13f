import type { ReactNode } from "react";
import { UsageHistoryCharts } from "../shared/usage-history/usage-history.tsx";
import { marathon } from "./client.ts";

/** Charts the usage of all instances of an app or pod in the last 24 hours. */
export function AppUsage({ appId }: { appId: string }): ReactNode {
  return <UsageHistoryCharts id={appId} load={(signal) => marathon.usageHistory(appId, { signal })} />;
}
